/** @import { Policy } from './httproute-policy-types.js' */
/** @import { Instance } from './types.js' */
import { objectKey } from './instance.js';
import { limitServers } from './servers.js';
import { upstreamOf } from './upstream.js';

/**
 * The backends of an HTTPRoute. One without `upstream` redirects or answers 500.
 * @param {Instance} instance
 */
export function routeBackendsOf(instance) {
  /** @type {{ name: string, service?: { namespace: string, name: string, port: number }, policy?: Policy }[]} */
  const backends = instance.shared.select('routes', 'plan', objectKey(instance))?.backends ?? [];
  let total = 0;
  return backends.map(({ name, service, policy = {} }) => {
    if (!service || policy.redirect) return { name, policy };
    const target = { name, namespace: service.namespace, service: service.name, port: service.port };
    const upstream = upstreamOf(instance, target, {});
    total += upstream.servers.length;
    limitServers(total, 'HTTPRoute');
    return { name, policy, upstream };
  });
}
