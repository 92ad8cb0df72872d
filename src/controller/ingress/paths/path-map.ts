// Resolves the claims of an Ingress to lines of paths.map. `lostTo` names the Ingress that has the line instead.
import { type SafeText, text } from 'rendergate';
import { type Rank, winnerOf } from '../../common/cells.js';
import { lossReason, ownerOf } from '../../common/claims.js';
import { type Instance, type PlanReader, warn } from '../../common/instance.js';
import { routeSuffix, routeValue } from '../canary/backends.js';
import { backendNameAt, routeKey } from '../claims.js';
import { aliasLostTo, hostRedirects } from '../hosts/aliases.js';
import { unroutedEntries } from '../snippets/server-snippets.js';
import { markedHosts, markerKey } from './marked-sites.js';
import { defaultHosts, regexOwner, usesRegex } from './route-patterns.js';
import { looksLikePattern, warnAboutLiteralPath } from '../rules.js';
import type { IngressPlan } from '../types.js';

type Reader = PlanReader & Pick<Instance, 'extraContext'>;

export interface PathEntry {
  key: string;
  value: string;
  /** Follows the value. */
  suffix?: string;
  /** Names the entry if it is lost. */
  title?: string | SafeText;
  lostTo?: string | undefined;
}

/** The entries that the Ingress has asked for itself, in the order in which they are written. */
export function ownEntries(instance: Reader, plan: IngressPlan | undefined): PathEntry[] {
  if (!plan) return [];
  const repeating = plan.repeatsAnyMethod ? plan.backends.map(({ name }) => `!;${name}`) : [];
  const markers = [...markedHosts(instance, plan).map(markerKey), ...repeating].map((key) => ({ key, value: '!' }));
  const paths = pathEntries(instance, plan);
  const defaults = defaultEntries(instance, plan).map(({ host, backend, lostTo }) => ({
    key: `=${host}`,
    value: backend,
    title: text`the default backend for ${host}`,
    lostTo,
  }));
  return [...markers, ...paths, ...defaults, ...aliasEntries(instance, plan), ...unroutedEntries(instance, plan)];
}

export function pathEntries(instance: Reader, plan: IngressPlan): PathEntry[] {
  const entries = [];
  for (const { host, routes } of [...plan.hosts, ...(plan.challenges ?? [])]) {
    const isRegex = usesRegex(instance, plan.rank, host);
    const other = instance.extraContext.migrationReport && plan.nginx && !isRegex && regexOwner(instance, host);
    if (other) {
      const message = `the paths of ${host} stay literal; in ingress-nginx, ${ownerOf(other)} makes them regular expressions`;
      warn(instance, 'PathsStayLiteral', message);
    }
    for (const route of routes) {
      if (route.regex && looksLikePattern(route.regex) && !isRegex) warnAboutLiteralPath(instance, route.regex);
      const key = routeKey(host, route);
      const title = host + (route.exact || route.needsSlash ? route.path : route.path.replace(/(?<=.)\/$/, ''));
      const lostTo = reportLoss(instance, plan, title, winnerOf(instance.shared, 'routing', 'route', key));
      // The host's table has the route. Its key would also take the path without the slash.
      if (!lostTo && isRegex && !route.exact && /.\/$/.test(route.regex ?? '')) continue;
      const suffix = routeSuffix(instance, plan, key, route.backend);
      entries.push({ key, title, value: backendNameAt(plan, route.backend), suffix, lostTo });
    }
  }
  return entries;
}

/** Only the oldest Ingress that names a host can set its default backend. */
function defaultEntries(
  instance: Reader,
  plan: IngressPlan | undefined,
): { host: string; backend: string; lostTo: string | undefined }[] {
  if (!plan || plan.fallback === null) return [];
  const { shared } = instance;
  const { fallback } = plan;
  // An author who lists paths has not asked for the other requests of a host, so losing them is not reported.
  const withPaths = new Set(plan.hosts.filter(({ routes }) => routes.length > 0).map(({ host }) => host));
  return defaultHosts(plan).flatMap((host) => {
    const winner =
      host === '*' ? winnerOf(shared, 'routing', 'route', '=*') : winnerOf(shared, 'routing', 'host', host);
    if (winner !== plan.rank && plan.implicitFallback && withPaths.has(host)) return [];
    const backend = routeValue(instance, plan, `=${host}`, fallback);
    return { host, backend, lostTo: reportLoss(instance, plan, `the default backend for ${host}`, winner) };
  });
}

/** The entries for redirected hosts. Warns about aliases that clash with other Ingresses. */
function aliasEntries(instance: Reader, plan: IngressPlan | undefined): PathEntry[] {
  for (const alias of plan?.aliases ?? []) {
    const lostTo = aliasLostTo(instance, alias);
    const annotation = alias.redirect ? 'from-to-www-redirect' : 'server-alias';
    if (lostTo) warn(instance, 'AliasIgnored', `${annotation} is ignored for ${alias.name}, which ${lostTo} serves`);
  }
  return hostRedirects(instance, plan).map(({ name, backend }) => ({ key: `=${name}`, value: backend }));
}

/** If another Ingress won the claim, warns and returns its name. */
function reportLoss(instance: PlanReader, { rank }: IngressPlan, title: string, winner: Rank): string | undefined {
  if (winner === rank) return undefined;
  warn(instance, 'RouteTaken', `${title} is already served by ${ownerOf(winner)} (${lossReason(winner, rank)})`, {
    differs: true,
    lostTo: ownerOf(winner),
  });
  return ownerOf(winner);
}
