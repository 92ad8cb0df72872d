import { execFileSync } from 'node:child_process';
import { writeTree } from '../input/repository.js';

/** Runs git without the user's settings, and returns its output. */
export function git(cwd: string, ...args: string[]): string {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1', GIT_CONFIG_GLOBAL: '/dev/null' };
  const settings = ['user.name=Test', 'user.email=test@example.com', 'gc.auto=0'].flatMap((one) => ['-c', one]);
  return execFileSync('git', [...settings, ...args], { cwd, env, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** Writes the files, commits the working tree, and returns the commit. */
export function commit(root: string, files: Readonly<Record<string, string>> = {}): string {
  git(writeTree(root, files), 'add', '--all');
  git(root, 'commit', '--quiet', '--allow-empty', '--message=Change');
  return git(root, 'rev-parse', 'HEAD');
}

/** Makes an existing directory a repository with one commit on `main`. */
export function repository(root: string, files: Readonly<Record<string, string>>): string {
  git(root, 'init', '--quiet', '--initial-branch=main');
  commit(root, files);
  return root;
}
