import type { Shared } from '../../common/cells.js';
import { cellsOfClass } from '../../common/extra-classes.js';
import type { ExtraContext } from '../../common/settings.js';

/** What the HTTPS port of one address does. With neither, nothing listens on it. */
export function tlsAt(
  shared: Shared,
  { extraClass, defaultCertificate }: ExtraContext,
): Record<'hasDefault' | 'terminatesTls' | 'passesTls', boolean> {
  const { count } = cellsOfClass(shared, extraClass);
  const hasDefault = Boolean(defaultCertificate) && count('certificates', 'default') > 0;
  return {
    hasDefault,
    terminatesTls: hasDefault || count('routing', 'certificate') > 0 || count('host-certificates', 'served') > 0,
    passesTls: count('passthrough', 'passthrough-host') > 0,
  };
}
