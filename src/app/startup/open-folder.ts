import { accessSync, constants, mkdirSync } from 'node:fs';
import { UsageError } from '../../util/usage-error.js';

/** Creates the directory of an option and checks that it is writable. Throws UsageError. */
export function openFolder(option: string, path: string): void {
  try {
    mkdirSync(path, { recursive: true });
    accessSync(path, constants.W_OK);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    throw new UsageError(
      `${option} ${path} ${REASONS[code] ?? `can't be written to (${code})`}; use a directory that this user can write to`,
    );
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EEXIST: 'is a file',
  ENOTDIR: 'has a parent that is a file',
  ENOENT: 'cannot be created',
};
