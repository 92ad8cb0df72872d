import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { LATEST_RELEASE } from '../e2e/setup/released.js';
import { PROJECT_ROOT } from '../support/project.js';

/** The commit is also the tag of its image. */
export const RELEASE = LATEST_RELEASE;

/** Unpacks the chart of the release below the directory, and returns its path. */
export function releasedChart(directory: string): string {
  const input = execFileSync('git', ['archive', RELEASE, 'deploy/chart'], { cwd: PROJECT_ROOT, maxBuffer: Infinity });
  execFileSync('tar', ['-x'], { cwd: directory, input });
  return join(directory, 'deploy/chart');
}
