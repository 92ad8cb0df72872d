// Why a client that verifies certificates refuses the one that it gets.
import type { CertificateFault } from '../protocol/traffic.js';
import { sharingOf } from './handoffs.js';
import { singleLabelPatternsOf } from './hosts.js';
import type { Listener, Route, Router } from './router.js';

/** Undefined also without a certificate. A wildcard has other names only if no host below it is covered. */
export function certificateFaultOf(router: Router, entryPoint: string, host: string): CertificateFault | undefined {
  const [{ names, outOfDate } = {}] = router.certificates(entryPoint, host);
  const covers = (name: string): boolean => host.startsWith('*') || singleLabelPatternsOf(host).includes(name);
  if (names?.some(covers) === false) return { type: 'other-names' };
  return outOfDate && { type: 'out-of-date', ...outOfDate };
}

/** Every host can get the default certificate. One that does not ask for TLS loses nothing if that has other names. */
export function routeFaultOf(
  router: Router,
  { record }: Route,
  listener: Listener | undefined,
  host: string,
): CertificateFault | undefined {
  const { entryPoint } = record;
  const scheme = listener?.record.scheme;
  if (scheme === 'http') return undefined;
  const [served] = router.certificates(entryPoint, host);
  const isDefault = served?.host === '*' && (scheme === undefined || sharingOf(router.index, entryPoint) !== undefined);
  const needsTls = record.needsTls === true && host === record.host;
  if (served === undefined) return needsTls ? { type: 'missing' } : undefined;
  const fault = certificateFaultOf(router, entryPoint, host);
  if (needsTls || (scheme === 'https' && !isDefault)) return fault;
  return fault?.type === 'out-of-date' && host !== '*' ? fault : undefined;
}
