import { join } from 'node:path';
import { buildRelease, LATEST_RELEASE, PROGRAM } from '../../test/e2e/setup/released.js';

/** What reviews and the installed chart are compared with. */
export const LAST_RELEASE = { version: '0.7.0', commit: LATEST_RELEASE } as const;

/** The first call on a machine downloads the release's packages. */
export function lastReleaseCheckout(): string {
  return buildRelease(LAST_RELEASE.commit);
}

export function lastReleaseProgram(): string {
  return join(lastReleaseCheckout(), PROGRAM);
}
