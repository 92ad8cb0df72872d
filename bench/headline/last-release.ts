import { join } from 'node:path';
import { buildRelease, PROGRAM } from '../../test/e2e/setup/released.js';

/** What reviews are compared with. Their bounds are relative to it, so change both together. */
export const LAST_RELEASE = { version: '0.4.0', commit: '4fff9293' } as const;

/** The same for the installed chart. */
export const CHART_RELEASE = { version: '0.5.0', commit: '9df4003e' } as const;

/** The first call on a machine downloads the release's packages. */
export function lastReleaseProgram(): string {
  return join(buildRelease(LAST_RELEASE.commit), PROGRAM);
}

export function chartReleaseCheckout(): string {
  return buildRelease(CHART_RELEASE.commit);
}
