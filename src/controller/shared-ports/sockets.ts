// Which port of the shared Gateway gets a request.
import { type SafeText, text } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import { SHARED_PORTS, sharedGatewayOf } from '../features/shared-gateway/settings.js';
import { socketName } from '../gateway/listeners/listeners.js';

/** Follows a host or a wildcard in the Gateway's maps, if a route names it on port 443. */
export const HTTPS_MARK = `/${SHARED_PORTS.https}`;

export function sharedSocket(extraContext: ExtraContext, scheme: keyof typeof SHARED_PORTS): string {
  return socketName(sharedGatewayOf(extraContext) ?? { namespace: '', name: '' }, SHARED_PORTS[scheme]);
}

/** The sample with the name of a request's socket. */
export function sharedSocketOf(extraContext: ExtraContext, isHttps: SafeText): SafeText {
  return text`${isHttps},iif(${sharedSocket(extraContext, 'https')},${sharedSocket(extraContext, 'http')})`;
}

/** The key of a host in the maps that all shared Gateways have in common. No request has a host with a capital letter. */
export function classMark({ extraClass }: ExtraContext): string {
  return extraClass === undefined ? '' : `/Class/${extraClass}`;
}

/** The sample with the key of a request's host. */
export function hostKeyOf(extraContext: ExtraContext, mark = ''): SafeText {
  const suffix = classMark(extraContext) + mark;
  return suffix === '' ? text`var(txn.host)` : text`var(txn.host),concat(${suffix})`;
}
