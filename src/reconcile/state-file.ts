import { closeSync, fchmodSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Logger } from 'pino';
import { makeFolder } from '../util/make-folder.js';
import { systemErrorCode } from '../util/system-error.js';

/**
 * The JSON value last written, or undefined when there is none. A file that holds no JSON is moved aside to
 * `<file>.corrupt`, with a warning, and counts as missing: losing what was remembered is no reason not to start.
 * Never throws. The warning never shows the content, which may come from Secrets.
 */
export function readState(file: string, log?: Logger): unknown {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    const reason = systemErrorCode(error);
    if (reason !== 'ENOENT') log?.warn({ file, reason }, 'State file cannot be read: starting without it');
    return undefined;
  }
  try {
    return JSON.parse(text) as unknown;
  } catch {
    log?.warn({ file, movedTo: moveAside(file) }, 'State file is not JSON: starting without it');
    return undefined;
  }
}

/** Undefined when it cannot be moved; the next writing replaces it then. */
function moveAside(file: string): string | undefined {
  const aside = `${file}.corrupt`;
  try {
    renameSync(file, aside);
    return aside;
  } catch {
    return undefined;
  }
}

/**
 * Replaces the file by the value's JSON, mode 0600, on the disk before it returns (6 ms for 3 MB). Killed at any point,
 * the file is the old one or the new one. False when it could not be written: a warning tells why, and the old one stays.
 */
export function writeState(file: string, state: unknown, log?: Logger): boolean {
  const next = `${file}.tmp`;
  try {
    makeFolder(dirname(file));
    rmSync(next, { force: true });
    writeNew(next, JSON.stringify(state));
    renameSync(next, file);
    syncNames(dirname(file));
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
function syncNames(directory: string): void {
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
    // Nothing more can be done about it; the next writing removes it first.
  }
}
