import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { LATEST_RELEASE } from '../e2e/setup/released.js';
import { PROJECT_ROOT } from '../support/project.js';

/** The commit is also the tag of its image. */
export const RELEASE = LATEST_RELEASE;

/** The last commit whose proxies read only Secrets. */
export const BEFORE_STREAM = '4fff9293';

/** Unpacks the chart of a commit below the directory, and returns its path. */
export function releasedChart(directory: string, commit: string): string {
  const input = execFileSync('git', ['archive', `--prefix=${commit}/`, commit, 'deploy/chart'], {
    cwd: PROJECT_ROOT,
    maxBuffer: Infinity,
  });
  execFileSync('tar', ['-x'], { cwd: directory, input });
  return join(directory, commit, 'deploy/chart');
}
