import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';

/** Release 0.3.0, which is also the tag of its image. */
export const RELEASE = 'f4339e16';

/** Unpacks the chart of the release below the directory, and returns its path. */
export function releasedChart(directory: string): string {
  const input = execFileSync('git', ['archive', RELEASE, 'deploy/chart'], { cwd: PROJECT_ROOT, maxBuffer: Infinity });
  execFileSync('tar', ['-x'], { cwd: directory, input });
  return join(directory, 'deploy/chart');
}
