import { closeSync, fchmodSync, fstatSync, fsync, openSync, statfsSync, type Stats, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { inSlices, SMALL_FILE_LENGTH } from '../../util/in-slices.js';
import { inPool } from '../../util/pool.js';

/** Node runs file operations on four threads. Twice as many requests keep them busy. */
const CONCURRENT_SYNCS = 8;
/** Linux's number for the file system of a Pod's memory volume. */
const TMPFS = 0x01021994;

const PART_LENGTH = 32 * 1024;

const flush = promisify(fsync);

/** Writes a file that must not exist yet. It is private until it has its mode, whatever the umask. */
export async function writeNewFile(path: string, text: string, mode: number): Promise<Stats> {
  const descriptor = openSync(path, 'wx', 0o600);
  try {
    if (text.length > SMALL_FILE_LENGTH) await inSlices(partsOf(text), (part) => writeFileSync(descriptor, part));
    else writeFileSync(descriptor, text);
    const stats = fstatSync(descriptor);
    if ((stats.mode & 0o777) === mode) return stats;
    fchmodSync(descriptor, mode);
    return fstatSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Encoding megabytes at once needs new memory, which costs more than the write. Parts end with a line, so no character is cut. */
function partsOf(text: string): readonly string[] {
  const parts: string[] = [];
  for (let start = 0; start < text.length;) {
    const newline = text.indexOf('\n', start + PART_LENGTH);
    const end = newline === -1 ? text.length : newline + 1;
    parts.push(text.slice(start, end));
    start = end;
  }
  return parts;
}

/**
 * Makes the content of files, and the names in directories, survive a power loss. All paths are on one file system.
 * Syncing them together flushes their shared metadata once.
 */
export async function syncToDisk(paths: readonly [string, ...string[]]): Promise<void> {
  if (statfsSync(paths[0]).type !== TMPFS) await inPool(paths, CONCURRENT_SYNCS, syncOne);
}

async function syncOne(path: string): Promise<void> {
  const descriptor = openSync(path, 'r');
  try {
    await flush(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
