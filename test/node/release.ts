import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { LATEST_RELEASE, RELEASE_0_3, RELEASE_0_5 } from '../e2e/setup/released.js';
import { PROJECT_ROOT } from '../support/project.js';

/** By scenario, the commit that it starts from, which is also the tag of its image. */
export const UPGRADES = {
  'upgrade-from-0.3': RELEASE_0_3,
  /** The last commit whose proxies read only Secrets. */
  'upgrade-to-stream': '4fff9293',
  'upgrade-from-0.5': RELEASE_0_5,
  upgrade: LATEST_RELEASE,
};

/** Unpacks the chart of a commit below the directory, and returns its path. */
export function releasedChart(directory: string, commit: string): string {
  const input = execFileSync('git', ['archive', `--prefix=${commit}/`, commit, 'deploy/chart'], {
    cwd: PROJECT_ROOT,
    maxBuffer: Infinity,
  });
  execFileSync('tar', ['-x'], { cwd: directory, input });
  return join(directory, commit, 'deploy/chart');
}
