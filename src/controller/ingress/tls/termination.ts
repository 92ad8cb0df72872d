import type { Shared } from '../../common/cells.js';
import { cellsOfClass } from '../../common/extra-classes.js';
import type { ExtraContext } from '../../common/settings.js';

/** What the HTTPS port of one address does. Nothing listens on it unless it terminates or passes TLS. */
export function tlsAt(
  shared: Shared,
  { extraClass, defaultCertificate }: ExtraContext,
): Record<'hasDefault' | 'terminatesTls' | 'passesTls', boolean> {
  const cells = cellsOfClass(shared, extraClass);
  const hasDefault = Boolean(defaultCertificate) && cells.count('certificates', 'default') > 0;
  return {
    hasDefault,
    terminatesTls:
      hasDefault || cells.count('routing', 'certificate') > 0 || cells.count('host-certificates', 'served') > 0,
    passesTls: cells.count('passthrough', 'passthrough-host') > 0,
  };
}
