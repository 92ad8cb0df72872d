import { spawn } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

let parent: string | undefined;

/** A new private directory. It is removed at the latest when the process ends or is killed. */
export function temporaryDirectory(): string {
  const base = realpathSync(tmpdir());
  // TMPDIR can change in a process that runs several commands.
  if (parent === undefined || dirname(parent) !== base) {
    if (parent === undefined) process.once('exit', () => parent && removeDirectory(parent));
    parent = mkdtempSync(join(base, 'rendergate-build-'));
    removeWhenKilled(parent);
  }
  return mkdtempSync(`${parent}/`);
}

/** A signal handler would not run before all builds have ended, so a shell waits for this process to close a pipe. */
function removeWhenKilled(directory: string): void {
  const args = ['-c', 'read -r line; rm -rf "$0"', directory];
  const shell = spawn('/bin/sh', args, { cwd: '/', detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  shell.on('error', () => undefined).unref();
  (shell.stdin as Socket).unref();
}

export function removeDirectory(directory: string): void {
  rmSync(directory, { recursive: true, force: true });
}

/** Makes the paths in a text relative to their temporary directory, such as the root of an exported revision. */
export function withoutTemporaryPaths(text: string): string {
  if (parent === undefined) return text;
  return text.replaceAll(parent, '\0').replace(/\0\/\w{6}(\/?)/g, (_match, slash) => (slash === '' ? '.' : ''));
}
