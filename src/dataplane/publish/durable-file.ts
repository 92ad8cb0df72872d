import type { Stats } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

export interface NewFileOptions {
  readonly mode: number;
  /** Wait until the content is on the disk, so that a name given to it later never stands for less after a power loss. */
  readonly durable: boolean;
}

/**
 * Writes a file that must not exist yet, its text in blocks. Nobody but us can read it before it has its mode, whatever the
 * umask.
 */
export async function writeNewFile(
  path: string,
  blocks: readonly string[],
  { mode, durable }: NewFileOptions,
): Promise<Stats> {
  const handle = await open(path, 'wx', 0o600);
  try {
    await writeAll(handle, blocks);
    await handle.chmod(mode);
    if (durable) await handle.sync();
    return await handle.stat();
  } finally {
    await handle.close();
  }
}

async function writeAll(handle: FileHandle, blocks: readonly string[]): Promise<void> {
  const parts = blocks.map((block) => Buffer.from(block, 'utf8'));
  const { bytesWritten } = await handle.writev(parts);
  const bytes = parts.reduce((sum, part) => sum + part.length, 0);
  // The system may take less than all of it, when the disk is full for one: it says why when it is given the rest.
  if (bytesWritten < bytes) await handle.writeFile(Buffer.concat(parts).subarray(bytesWritten));
}

/** Makes the names in a directory (created, renamed, removed) survive a power loss. */
export async function syncDirectory(path: string): Promise<void> {
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
