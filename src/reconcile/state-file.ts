import {
  closeSync,
  fchmodSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { Logger } from 'pino';
import { systemErrorCode } from '../util/system-error.js';

/**
 * Returns the stored JSON value, or undefined. Never throws, because lost state must not prevent a start: a file that is not
 * JSON is renamed to `<file>.corrupt` with a warning. The warning omits the content, which may come from Secrets.
 * @param unreadable The result for a file that exists but cannot be read.
 */
export function readState(file: string, log?: Logger, unreadable?: unknown): unknown {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const reason = systemErrorCode(error);
    if (reason === 'ENOENT') return undefined;
    log?.warn({ file, reason }, 'State file cannot be read: starting without it');
    return unreadable;
  }
  try {
    return JSON.parse(text) as unknown;
  } catch {
    log?.warn({ file, movedTo: renameCorrupt(file) }, 'State file is not JSON: starting without it');
    return undefined;
  }
}

/** Returns the new path. If renaming fails, the next write replaces the file. */
function renameCorrupt(file: string): string | undefined {
  const target = `${file}.corrupt`;
  try {
    renameSync(file, target);
    return target;
  } catch {
    return undefined;
  }
}

/**
 * Replaces the file atomically and durably (6 ms for 3 MB), with mode 0600. On failure, logs a warning, keeps the old file and
 * returns false.
 */
export function writeState(file: string, state: unknown, log?: Logger): boolean {
  const next = `${file}.tmp`;
  try {
    mkdirSync(dirname(file), { recursive: true });
    rmSync(next, { force: true });
    writeNew(next, JSON.stringify(state));
    renameSync(next, file);
    syncDirectory(dirname(file));
    return true;
  } catch (error) {
    const effect = 'a restart loads the last saved state';
    log?.warn({ file, reason: systemErrorCode(error), effect }, 'State file cannot be written');
    removeQuietly(next);
    return false;
  }
}

function writeNew(path: string, text: string): void {
  withOpened(openSync(path, 'wx', 0o600), (descriptor) => {
    fchmodSync(descriptor, 0o600);
    writeFileSync(descriptor, text, 'utf8');
    fsyncSync(descriptor);
  });
}

/** A renamed file survives a power loss only once its directory is on the disk. */
function syncDirectory(directory: string): void {
  withOpened(openSync(directory, 'r'), fsyncSync);
}

function withOpened(descriptor: number, use: (descriptor: number) => void): void {
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function removeQuietly(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The next write removes it.
  }
}
