/** @import { RouteBackend } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { objectKey, warn } from './instance.js';
import { MAX_SERVERS } from './servers.js';
import { upstreamOf } from './upstream.js';

/**
 * The backends of an HTTPRoute. One without `upstream` redirects, or answers 403 or 500.
 * @param {Instance} instance
 */
export function routeBackendsOf(instance) {
  /** @type {RouteBackend[]} */
  const planned = instance.shared.select('routes', 'plan', objectKey(instance))?.backends ?? [];
  const backends = planned.map(({ name, service, policy = {} }) => {
    if (!service || policy.redirect) return { name, policy };
    const target = { name, namespace: service.namespace, service: service.name, port: service.port };
    return { name, policy, upstream: upstreamOf(instance, target, {}) };
  });

  // Failing here would let one route block changes to the Gateway or ReferenceGrant of another team.
  const upstreams = backends.flatMap(({ upstream }) => upstream ?? []);
  if (upstreams.reduce((total, { servers }) => total + servers.length, 0) > MAX_SERVERS) {
    const share = Math.floor(MAX_SERVERS / upstreams.length);
    for (const upstream of upstreams) upstream.servers = upstream.servers.slice(0, share);
    warn(instance, 'TooManyEndpoints', `over ${MAX_SERVERS} endpoints, each backend uses ${share}; split the route`);
  }
  return backends;
}
