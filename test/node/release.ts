import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';

/** Unpacks the chart of a commit below the directory, and returns its path. */
export function releasedChart(directory: string, commit: string): string {
  const input = execFileSync('git', ['archive', `--prefix=${commit}/`, commit, 'deploy/chart'], {
    cwd: PROJECT_ROOT,
    maxBuffer: Infinity,
  });
  execFileSync('tar', ['-x'], { cwd: directory, input });
  return join(directory, commit, 'deploy/chart');
}
