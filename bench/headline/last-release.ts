import { join } from 'node:path';
import { buildRelease, PROGRAM } from '../../test/e2e/setup/released.js';

/** What the headline timings are compared with. Their bounds are relative to it, so change both together. */
export const LAST_RELEASE = { version: '0.4.0', commit: '4fff9293' } as const;

/** The first call on a machine downloads the release's packages. */
export function lastReleaseProgram(): string {
  return join(buildRelease(LAST_RELEASE.commit), PROGRAM);
}
