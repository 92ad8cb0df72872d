/** @import { Instance } from './types.js' */
import { fail } from 'rendergate';
import { readAnnotations } from './annotations.js';
import { canariesOf, hasCanary } from './canary.js';
import { planOf } from './claims.js';
import { clientAuthRules } from './client-auth.js';
import { hostRedirects } from './host-aliases.js';
import { httpsRedirects } from './redirects.js';
import { routesTo } from './route-patterns.js';
import { MAX_SERVERS } from './servers.js';
import { upstreamOf } from './upstream.js';

/**
 * The backends of an Ingress, each with its settings and servers.
 * @param {Instance} instance
 */
export function backendsOf(instance) {
  const plan = planOf(instance);
  if (!plan || plan.backends.length === 0) return [];
  // The component `ingress` has already recorded the Events.
  const annotated = readAnnotations({ ...instance, event: () => undefined }, plan.nginx);
  if (plan.blocked) annotated.blocked = true;
  const toHttps = httpsRedirects(instance, plan, annotated);
  const clientAuth = clientAuthRules(instance, annotated);
  const withCanary = hasCanary(instance, plan);
  let total = 0;
  return plan.backends.map((backend, index) => {
    const { name, solver } = backend;
    const settings = solver ? {} : annotated;
    const upstream = upstreamOf(instance, backend, settings);
    const needsRoutes = withCanary || settings.rewriteTarget || settings.forwardedPrefix?.includes('$');
    const routes = needsRoutes ? routesTo(instance, plan, index) : [];
    const canaries = withCanary ? canariesOf(instance, routes, settings, upstream.servers) : [];
    for (const { servers } of [upstream, ...canaries]) total += servers.length;
    if (total > MAX_SERVERS) {
      fail('spec.rules', `the backends have more than ${MAX_SERVERS} servers`, {
        expected: `at most ${MAX_SERVERS} endpoints, summed over all Service ports of the Ingress`,
        fix: 'move some paths to another Ingress, or reduce the number of endpoints',
      });
    }
    return { name, settings, ...upstream, canaries, clientAuth, routes, solver, toHttps: solver ? [] : toHttps };
  });
}

/**
 * The backends that answer for from-to-www-redirect.
 * @param {Instance} instance
 */
export function redirectBackendsOf(instance) {
  return hostRedirects(instance, planOf(instance));
}
