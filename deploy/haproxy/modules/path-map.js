// Resolves the claims of an Ingress to lines of paths.map. `lostTo` names the Ingress that has the line instead.
/** @import { Plan, PlanReader } from './types.js' */
import { isOtherNamespace, lossReason, ownerOf, routeKey } from './claims.js';
import { aliasLostTo, hostRedirects } from './host-aliases.js';
import { wildcardOf } from './hostnames.js';
import { looksLikePattern, warnAboutLiteralPath } from './ingress-rules.js';
import { warn } from './instance.js';
import { defaultHosts, regexOwner } from './route-patterns.js';

/**
 * @param {PlanReader} instance
 * @param {Plan | undefined} plan
 */
export function pathEntries(instance, plan) {
  if (!plan) return [];
  const entries = [];
  for (const { host, routes } of [...plan.hosts, ...(plan.challenges ?? [])]) {
    if (host !== '*') warnAboutOtherNamespaces(instance, host);
    for (const route of routes) {
      if (route.regex && looksLikePattern(route.regex) && !regexOwner(instance, host))
        warnAboutLiteralPath(instance, route.regex);
      const key = routeKey(host, route);
      const title = host + (route.exact || route.path === '/' ? route.path : route.path.slice(0, -1));
      const lostTo = reportLoss(instance, plan, title, instance.shared.select('routing', 'route', key));
      entries.push({ key, title, backend: plan.backends[route.backend]?.name, lostTo });
    }
  }
  return entries;
}

/**
 * Only the oldest Ingress that names a host can set its default backend.
 * @param {PlanReader} instance
 * @param {Plan | undefined} plan
 */
export function defaultEntries(instance, plan) {
  if (!plan || plan.fallback === null) return [];
  const { shared } = instance;
  const backend = plan.backends[plan.fallback]?.name;
  return defaultHosts(plan).map((host) => {
    const winner = host === '*' ? shared.select('routing', 'route', '=*') : shared.select('routing', 'host', host);
    return { host, backend, lostTo: reportLoss(instance, plan, `the default backend for ${host}`, winner) };
  });
}

/**
 * The entries for redirected hosts. Warns about aliases that clash with other Ingresses.
 * @param {PlanReader} instance
 * @param {Plan | undefined} plan
 */
export function aliasEntries(instance, plan) {
  for (const alias of plan?.aliases ?? []) {
    const lostTo = aliasLostTo(instance, alias);
    const annotation = alias.redirect ? 'from-to-www-redirect' : 'server-alias';
    if (lostTo) warn(instance, 'AliasIgnored', `${annotation} is ignored for ${alias.name}, which ${lostTo} serves`);
    else warnAboutOtherNamespaces(instance, alias.name);
  }
  return hostRedirects(instance, plan).map(({ name, backend }) => ({ key: `=${name}`, backend }));
}

/**
 * If another Ingress won the claim, warns and returns its name.
 * @param {PlanReader} instance
 * @param {Plan} plan
 * @param {string} title
 * @param {string} winner
 */
function reportLoss(instance, { rank }, title, winner) {
  if (winner === rank) return undefined;
  warn(instance, 'RouteTaken', `${title} is already served by ${ownerOf(winner)} (${lossReason(winner, rank)})`);
  return ownerOf(winner);
}

/**
 * Namespaces do not own hosts, so sharing one is allowed.
 * @param {PlanReader} instance
 * @param {string} host
 */
function warnAboutOtherNamespaces(instance, host) {
  const oldest = instance.shared.select('routing', 'host', host);
  if (isOtherNamespace(instance, oldest)) {
    warn(instance, 'HostShared', `${host} is also served by ${ownerOf(oldest)} in another namespace`);
  }
  const wildcard = wildcardOf(host);
  const covering = wildcard === host ? undefined : instance.shared.select('routing', 'host', wildcard);
  if (isOtherNamespace(instance, covering)) {
    warn(instance, 'WildcardNarrowed', `${host} overrides ${wildcard} of ${ownerOf(covering)}`);
  }
}
