import { closeSync, fchmodSync, fstatSync, fsync, openSync, type Stats, writeFile, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { SMALL_FILE_LENGTH } from '../../util/in-slices.js';

const writeLarge = promisify(writeFile);
const flush = promisify(fsync);

/** Writes a file that must not exist yet. It is private until it has its mode, whatever the umask. */
export async function writeNewFile(path: string, text: string, mode: number): Promise<Stats> {
  const descriptor = openSync(path, 'wx', 0o600);
  try {
    if (text.length > SMALL_FILE_LENGTH) await writeLarge(descriptor, text);
    else writeFileSync(descriptor, text);
    fchmodSync(descriptor, mode);
    return fstatSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Makes the names in a directory (created, renamed, removed) survive a power loss. */
export function syncDirectory(path: string): Promise<void> {
  return syncFile(path);
}

export async function syncFile(path: string): Promise<void> {
  const descriptor = openSync(path, 'r');
  try {
    await flush(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
