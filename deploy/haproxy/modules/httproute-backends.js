/** @import { RouteBackend } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { objectKey } from './instance.js';
import { serverBudget } from './server-budget.js';
import { upstreamOf } from './upstream.js';

/**
 * The backends of an HTTPRoute. One without `upstream` redirects, or answers 403 or 500.
 * @param {Instance} instance
 */
export function routeBackendsOf(instance) {
  /** @type {RouteBackend[]} */
  const planned = instance.shared.select('routes', 'plan', objectKey(instance))?.backends ?? [];
  const budget = serverBudget(instance);
  const backends = planned.map(({ name, service, policy = {} }) => {
    if (!service || policy.redirect) return { name, policy };
    const target = { name, namespace: service.namespace, service: service.name, port: service.port };
    const upstream = upstreamOf(budget.reader(), target, {});
    budget.add(upstream);
    return { name, policy, upstream };
  });
  budget.finish();
  return backends;
}
