import { watch } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import { messageOf } from '../util/system-error.js';

export interface WatchedFiles<T> {
  readonly files: readonly string[];
  /** Throws if the content is invalid. */
  readonly load: () => T;
  /** Puts a new value into use, or throws if that is not possible. */
  readonly onChange: (next: T) => void;
  /** The value in use, so that a change before the watch starts is not missed. */
  readonly served?: T | undefined;
  /** The subject of the log messages, such as `TLS certificate`. */
  readonly what: string;
  readonly log: Logger;
  readonly rereadMs?: number | undefined;
}

export interface FileWatch {
  close(): void;
}

/** Polling catches missed file system events. controller-runtime's certwatcher uses the same interval. */
const REREAD_MS = 10_000;
/** One replacement causes several events, and a read between them could see a partial update. */
const SETTLE_MS = 50;

/**
 * Calls `onChange` with each new valid value. It watches the directories, because a mounted Secret is replaced by
 * swapping a symlink, and also polls. After a bad read, or if `onChange` throws, the last good value stays in use. Each
 * problem is logged once.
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

function createReread<T>({ files, load, onChange, served, what, log }: WatchedFiles<T>): () => void {
  let current = served;
  let known: string | undefined;
  return () => {
    try {
      const next = load();
      if (!isDeepStrictEqual(next, current)) {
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

/** Polling covers a directory that cannot be watched, because it is missing or inotify is exhausted. */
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
