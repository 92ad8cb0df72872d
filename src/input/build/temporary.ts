import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

let parent: string | undefined;

/** A new private directory. It is removed at the latest when the process ends or is interrupted. */
export function temporaryDirectory(): string {
  if (parent === undefined) {
    const created = (parent = realpathSync(mkdtempSync(join(tmpdir(), 'rendergate-build-'))));
    process.once('exit', () => removeDirectory(created));
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.once(signal, () => {
        removeDirectory(created);
        if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
      });
  }
  return mkdtempSync(`${parent}/`);
}

export function removeDirectory(directory: string): void {
  rmSync(directory, { recursive: true, force: true });
}

/** Makes the paths in a text relative to their temporary directory, such as the root of an exported revision. */
export function withoutTemporaryPaths(text: string): string {
  if (parent === undefined) return text;
  return text.replaceAll(parent, '\0').replace(/\0\/\w{6}(\/?)/g, (_match, slash) => (slash === '' ? '.' : ''));
}
