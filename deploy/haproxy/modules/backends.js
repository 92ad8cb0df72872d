/** @import { Settings } from './annotations.js' */
/** @import { Instance } from './types.js' */
import { readAnnotations } from './annotations.js';
import { fitRules, rewrites } from './backend-budget.js';
import { canariesOf, hasCanary } from './canary.js';
import { planOf } from './claims.js';
import { clientAuthRules } from './client-auth.js';
import { hostRedirects } from './host-aliases.js';
import { httpsRedirects } from './redirects.js';
import { routesTo } from './route-patterns.js';
import { serverBudget, SERVERS_LENGTH } from './server-budget.js';
import { upstreamOf } from './upstream.js';

/**
 * @typedef {ReturnType<typeof upstreamOf> & {
 *   name: string,
 *   settings: Settings,
 *   solver: boolean | undefined,
 *   canaries: ReturnType<typeof canariesOf>,
 *   clientAuth: ReturnType<typeof clientAuthRules>,
 *   routes: ReturnType<typeof routesTo>,
 *   toHttps: true | string[],
 * }} BackendEntry
 */

/**
 * The backends of an Ingress, each with its settings and servers.
 * @param {Instance} instance
 * @returns {BackendEntry[]}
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
  const budget = serverBudget(instance);
  const entries = plan.backends.map((backend, index) => {
    const { name, solver } = backend;
    const settings = solver ? {} : annotated;
    const upstream = upstreamOf(budget.reader(), backend, settings);
    const candidates = withCanary || rewrites(settings) ? routesTo(instance, plan, index) : [];
    const canaries = withCanary ? canariesOf(budget.reader(), candidates, settings, upstream.servers) : [];
    const routes = canaries.length > 0 || rewrites(settings) ? candidates : [];
    const entry = { name, settings, ...upstream, canaries, clientAuth, routes, solver, toHttps: solver ? [] : toHttps };
    for (const one of [entry, ...canaries]) budget.add(one);
    return entry;
  });
  // A blocked Ingress has none of these rules.
  budget.finish(SERVERS_LENGTH - (annotated.blocked ? 0 : fitRules(instance, plan, entries)));
  return entries;
}

/**
 * The backends that answer for from-to-www-redirect.
 * @param {Instance} instance
 */
export function redirectBackendsOf(instance) {
  return hostRedirects(instance, planOf(instance));
}
