import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { closeAfterFile } from './cleanup.js';

export interface Scratch {
  readonly path: string;
  /** Makes a folder below (mode 0755 unless told) and gives its path. */
  folder(name: string, mode?: number): string;
  remove(): void;
}

/**
 * A temporary directory that other users may enter: a checker runs as somebody else where the tests run as root. The
 * name is short, because Unix socket paths below it end after 107 bytes. Jest removes it after the test file.
 */
export function makeScratch(prefix = 'rg-'): Scratch {
  const path = mkdtempSync(join(tmpdir(), prefix));
  chmodSync(path, 0o755);
  return {
    path,
    folder: (name, mode = 0o755) => makeFolder(join(path, name), mode),
    remove: closeAfterFile(() => removeDirectory(path)),
  };
}

/**
 * A write that began before its owner was stopped can add a file during the removal. The `maxRetries` option of
 * `rmSync` does not help, because it does not list the directory again.
 */
export function removeDirectory(path: string, attempts = 10): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch (error) {
    if (attempts === 1 || (error as NodeJS.ErrnoException).code !== 'ENOTEMPTY') throw error;
    removeDirectory(path, attempts - 1);
  }
}

function makeFolder(path: string, mode: number): string {
  mkdirSync(path, { recursive: true });
  chmodSync(path, mode);
  return path;
}
