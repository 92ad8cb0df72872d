// In NGINX, a server-snippet applies to a whole host. Here it applies to the host's compatible Ingresses in its own
// namespace, so that it cannot change another tenant's responses. Its author is told where a denied path stays open.
import { identifier, sha256, toJson } from 'rendergate';
import type { Settings } from '../annotations/read.js';
import type { Snippet } from '../annotations/snippets/directives.js';
import { NGINX_PREFIX } from '../annotations/table.js';
import { isRefusal, type PathMatch, pathTitle } from '../backend/fixed-responses.js';
import { winnerOf } from '../common/cells.js';
import { isOtherNamespace, ownerOf, type Rank } from '../common/claims.js';
import { objectKey, type PlanReader, warn } from '../common/instance.js';
import { hostCell } from './claims.js';
import { contains, mayOverlap, routeMatch, shadowing } from './locations.js';
import { defaultHosts, regexOwner } from './route-patterns.js';
import type { IngressInstance, IngressPlan, IngressRules } from './types.js';

type Reader = Pick<PlanReader, 'renderSubject' | 'shared'>;

export interface ServerSnippetClaim {
  rank: Rank;
  /** Equal snippets have the same digest. */
  digest: string;
}

const EVERY_PATH: PathMatch = { type: 'prefix', value: '/' };
const MAX_WARNINGS = 5;

export function publishServerSnippet(
  instance: IngressInstance,
  { serverSnippet }: Settings,
  rules: IngressRules,
  rank: Rank,
): void {
  if (!serverSnippet) return;
  const { shared, renderSubject } = instance;
  const claim = { rank, digest: digestOf(serverSnippet) };
  shared.publish('server-snippet', objectKey(instance), serverSnippet);
  for (const host of hostsOf(rules))
    shared.publish('server-snippet-host', `${renderSubject.namespace} ${host}`, claim, { rank });
}

export function hostsOf(rules: IngressRules): string[] {
  return rules.hosts.length > 0 ? rules.hosts.map(({ host }) => host) : defaultHosts(rules);
}

export function digestOf(snippet: Snippet): string {
  return sha256(toJson(snippet)).slice(0, 24);
}

/** As in ingress-nginx, the oldest snippet of a host wins. */
export function claimOf({ shared, renderSubject }: Reader, host: string): ServerSnippetClaim | undefined {
  return shared.select('routing', 'server-snippet-host', `${renderSubject.namespace} ${host}`);
}

export function snippetOf({ shared }: Reader, { rank }: ServerSnippetClaim): Snippet {
  return winnerOf(shared, 'routing', 'server-snippet', ownerOf(rank));
}

/** Another namespace's expressions do not count, or it could change which location applies. */
export function usesRegex(instance: Reader, host: string): boolean {
  const owner = regexOwner(instance, host);
  return owner !== undefined && !isOtherNamespace(instance, owner);
}

/**
 * The hosts on which the server-snippet of this Ingress also answers the requests that match no path. Like a default
 * backend, that needs the host's oldest Ingress to be in the namespace.
 */
export function unroutedHosts(instance: Reader, plan: IngressPlan | undefined): string[] {
  if (!plan?.nginx) return [];
  const { shared } = instance;
  return plan.hosts.flatMap(({ host, routes }) => {
    const claim = host === '*' ? undefined : claimOf(instance, host);
    if (claim?.rank !== plan.rank || routes.some(({ exact, path }) => !exact && path === '/')) return [];
    const { reply, locations } = snippetOf(instance, claim);
    const oldest = winnerOf(shared, 'routing', 'host', host);
    if ((!reply && locations.length === 0) || isOtherNamespace(instance, oldest)) return [];
    const hasDefault = winnerOf(shared, 'routing', 'plan', ownerOf(oldest)).fallback !== null;
    // The backend for these requests does not verify clients.
    return hasDefault || shared.select('routing', 'client-auth', host) ? [] : [host];
  });
}

/** Identifiers never contain ":", so no Service port has this name. */
export function unroutedBackend({ renderSubject }: Pick<Reader, 'renderSubject'>): string {
  return `snippet:${identifier(renderSubject.namespace, renderSubject.name)}`;
}

/** Entries of paths.map. */
export function unroutedEntries(instance: Reader, plan: IngressPlan | undefined): { key: string; backend: string }[] {
  return unroutedHosts(instance, plan).map((host) => ({ key: `=${host}`, backend: unroutedBackend(instance) }));
}

/** Tells the author of denied paths about each other Ingress that serves one of them. */
export function warnAboutOpenPaths(instance: IngressInstance, plan: IngressPlan, settings: Settings): void {
  const { serverSnippet: snippet, denyPaths = [], fixedResponses = [] } = settings;
  const given = instance.item.metadata.annotations?.[`${NGINX_PREFIX}server-snippet`];
  // A snippet that is not understood can deny anything.
  const isUnknown = plan.nginx && plan.blocked && !snippet && String(given ?? '').trim() !== '';
  const hostWide = isUnknown || (snippet?.reply && isRefusal(snippet.reply)) ? [EVERY_PATH] : [];
  const [locations = [], own = []] = [snippet?.locations ?? [], [...denyPaths, ...fixedResponses]].map((list) =>
    list.filter(({ reply }) => isRefusal(reply)).map(({ path }) => path),
  );
  if (hostWide.length + locations.length + own.length === 0) return;
  const digest = snippet && digestOf(snippet);
  let warnings = 0;
  for (const { host } of plan.hosts) {
    const inForce = snippet !== undefined && claimOf(instance, host)?.digest === digest;
    const pathsOf = pathReader(instance, host);
    const ownPaths = pathsOf(plan);
    for (const rank of instance.shared.selectValues('routing', hostCell(host))) {
      if (rank === plan.rank) continue;
      const other = winnerOf(instance.shared, 'routing', 'plan', ownerOf(rank));
      const paths = pathsOf(other);
      const inherits = inForce && other.nginx && !isOtherNamespace(instance, rank);
      const open =
        (inherits ? locations : []).find((denied) => shadowing(denied, paths).length > 0) ??
        [...own, ...(inherits ? [] : [...hostWide, ...locations])].find((denied) => takes(paths, ownPaths, denied));
      if (!open) continue;
      const fix = 'deny it in that Ingress too, or change its paths';
      warn(instance, 'DeniedPathOpen', `${ownerOf(rank)} can serve ${pathTitle(open)} on ${host}; ${fix}`);
      if (++warnings === MAX_WARNINGS) return;
    }
  }
}

function pathReader(instance: Reader, host: string): (plan: IngressPlan) => PathMatch[] {
  const isRegex = regexOwner(instance, host) !== undefined;
  return ({ hosts, fallback }) => [
    ...(hosts.find((one) => one.host === host)?.routes ?? []).map((route) => routeMatch(route, isRegex)),
    ...(fallback === null ? [] : [{ type: 'prefix', value: '' } as const]),
  ];
}

/** Whether one of the other paths can get a denied request: it overlaps, and no longer own path has all such requests. */
function takes(others: PathMatch[], own: PathMatch[], denied: PathMatch): boolean {
  const lengths = own.filter((path) => contains(path, denied)).map(({ value }) => value.length);
  const longest = Math.max(-1, ...lengths);
  return others.some((path) => mayOverlap(path, denied) && (path.type === 'exact' || path.value.length >= longest));
}
