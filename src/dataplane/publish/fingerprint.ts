import { lstatSync, type Stats } from 'node:fs';

/** Detects changes to a file, or to the entries of a directory. It omits ctime, which each hard link changes. */
export function fingerprintOf({ ino, size, mtimeMs, mode }: Stats): string {
  return `${ino} ${size} ${mtimeMs} ${mode}`;
}

export function hasFingerprint(path: string, fingerprint: string): boolean {
  try {
    return fingerprintOf(lstatSync(path)) === fingerprint;
  } catch {
    return false;
  }
}
