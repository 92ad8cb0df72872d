import { join } from 'node:path';
import { buildRelease, PROGRAM } from '../../test/e2e/setup/released.js';

/** What reviews and the installed chart are compared with. Their bounds are relative to it, so change them together. */
export const LAST_RELEASE = { version: '0.6.0', commit: '53800272' } as const;

/** The first call on a machine downloads the release's packages. */
export function lastReleaseCheckout(): string {
  return buildRelease(LAST_RELEASE.commit);
}

export function lastReleaseProgram(): string {
  return join(lastReleaseCheckout(), PROGRAM);
}
