import { watch } from 'node:fs';
import { dirname } from 'node:path';
import type { Logger } from 'pino';
import { messageOf } from '../util/system-error.js';

export interface WatchedFiles<T> {
  readonly files: readonly string[];
  /** Throws while what the files hold can't be used. */
  readonly load: () => T;
  readonly isSame: (one: T, other: T) => boolean;
  /** Takes a new value into use; throws for one that can't be. */
  readonly onChange: (next: T) => void;
  /** The value in use, so that a change between loading and watching is not missed; by default what the files hold now. */
  readonly served?: T | undefined;
  /** `TLS certificate`: begins the log's lines. */
  readonly what: string;
  readonly log: Logger;
  readonly rereadMs?: number | undefined;
}

export interface FileWatch {
  close(): void;
}

/** Whatever the file system did not tell us is seen after this, milliseconds (controller-runtime's certwatcher: 10 s). */
const REREAD_MS = 10_000;
/** One replacement makes several events; a read between them would only find halves. */
const SETTLE_MS = 50;

/**
 * Calls `onChange` with each new usable value. It watches the folders, since a mounted Secret is replaced by swapping a
 * symlink in them, and reads again every 10 s. After a bad read, or if `onChange` throws, the last good value stays in
 * use; each problem is logged once.
 */
export function watchFiles<T>(options: WatchedFiles<T>): FileWatch {
  return rereadFiles({ ...options, reread: createReread(options) });
}

/** Calls `reread`, which must not throw, when one of the files may have changed. */
export function rereadFiles({
  files,
  reread,
  log,
  rereadMs = REREAD_MS,
}: Pick<WatchedFiles<unknown>, 'files' | 'log' | 'rereadMs'> & { readonly reread: () => void }): FileWatch {
  let settling: NodeJS.Timeout | undefined;
  const soon = (): void => {
    clearTimeout(settling);
    settling = setTimeout(reread, SETTLE_MS).unref();
  };
  const folders = [...new Set(files.map((file) => dirname(file)))];
  const closers = folders.map((folder) => watchFolder(folder, soon, log));
  const timer = setInterval(reread, rereadMs).unref();
  return {
    close() {
      clearInterval(timer);
      clearTimeout(settling);
      for (const close of closers) close();
    },
  };
}

function createReread<T>({ files, load, isSame, onChange, served, what, log }: WatchedFiles<T>): () => void {
  let current = served ?? loadOrUndefined(load);
  let known: string | undefined;
  return () => {
    try {
      const next = load();
      if (current === undefined || !isSame(next, current)) {
        onChange(next);
        current = next;
        log.info({ file: files[0] }, `${what} reloaded`);
      }
      known = undefined;
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== known) log.warn({ reason }, `${what} not reloaded: the last good one stays in use`);
      known = reason;
    }
  };
}

function loadOrUndefined<T>(load: () => T): T | undefined {
  try {
    return load();
  } catch {
    return undefined;
  }
}

/** A folder that can't be watched (missing, removed, no inotify left) is covered by the timed re-read. */
function watchFolder(folder: string, onEvent: () => void, log: Logger): () => void {
  const onFailure = (error: unknown): void =>
    log.debug({ folder, err: error }, 'cannot watch the directory; polling instead');
  try {
    const watcher = watch(folder, { persistent: false }, onEvent);
    watcher.on('error', onFailure);
    return () => watcher.close();
  } catch (error) {
    onFailure(error);
    return () => undefined;
  }
}
