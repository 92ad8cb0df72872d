// In NGINX, the path /docs/ does not match a request for /docs. In the frontend it would, because the frontend appends a
// slash to the request before it looks up a prefix. So a class with ingress-nginx compatibility gets an exact entry for
// /docs. That entry leads to the route with the string prefix /docs if there is one, and otherwise to a redirect.
import { type Rank, winnerOf } from '../../common/cells.js';
import { ownerOf } from '../../common/claims.js';
import { routeSuffix, type RouteReader } from '../canary/backends.js';
import { backendNameAt, isStringPrefix, routeKey } from '../claims.js';
import { usesRegex } from './route-patterns.js';
import type { IngressPlan, PathRule } from '../types.js';

/** haproxy.cfg always has this backend, so a new redirect needs no reload. */
export const ADD_SLASH = 'add-slash';

export interface SlashEntry {
  host: string;
  /** The path of the exact entry, which has no trailing slash. */
  path: string;
  backend: string;
  /** Follows the backend in the entry's value. */
  suffix?: string;
  /** The route that needs the entry. */
  route: PathRule;
}

// The characters that an Ingress's entries may take. Its tables of regular expressions count toward the same
// `separateLimit`, so an Ingress that has those gets less.
const MAX_LENGTH = 900000;
const MAX_LENGTH_BESIDE_TABLES = 20000;

/** The exact entries of one Ingress. Those over the limit are dropped, and /docs/ then serves /docs too. */
export function slashEntries(instance: RouteReader, plan: IngressPlan | undefined): SlashEntry[] {
  if (!plan?.nginx) return [];
  let room = plan.regex ? MAX_LENGTH_BESIDE_TABLES : MAX_LENGTH;
  return plan.hosts
    .filter(({ host }) => !usesRegex(instance, plan.rank, host))
    .flatMap(({ host, routes }) => entriesOfHost(instance, plan, host, routes))
    .filter(({ host, path, backend, suffix = '' }) => (room -= `=${host}${path} ${backend}${suffix}\n`.length) >= 0);
}

function entriesOfHost(instance: RouteReader, plan: IngressPlan, host: string, routes: PathRule[]): SlashEntry[] {
  const { shared } = instance;
  // The rank of the Ingress that serves a path. A prefix that is matched as a regular expression is in another map, so it does not count.
  const winner = (path: string, exact = false): Rank | undefined => {
    const rank = shared.select('routing', 'route', routeKey(host, { exact, path }));
    return rank !== undefined && !exact && usesRegex({ shared }, rank, host) ? undefined : rank;
  };
  const slashPaths = new Map<string, Set<string>>();
  const needsSlash = (path: string): boolean => {
    const rank = winner(path);
    if (rank === undefined) return false;
    if (!slashPaths.has(rank)) slashPaths.set(rank, slashPrefixesOf({ shared }, rank, host));
    return slashPaths.get(rank)?.has(path) === true;
  };
  return routes.flatMap((route): SlashEntry[] => {
    if (!route.needsSlash && !isStringPrefix(route)) return [];
    const path = route.needsSlash ? route.path.slice(0, -1) : route.path;
    if (winner(route.path, route.exact) !== plan.rank) return [];
    if (!route.needsSlash) {
      const isShadowed = needsSlash(`${path}/`) && !winner(path, true);
      if (!isShadowed) return [];
      const suffix = routeSuffix(instance, plan, routeKey(host, route), route.backend);
      return [{ host, path, route, backend: backendNameAt(plan, route.backend), suffix }];
    }
    // No redirect is added if a route serves /docs. An exact /docs/ also leaves the entry to a prefix /docs/.
    const isTaken = winner(path, true) ?? winner(path) ?? (route.exact ? winner(route.path) : undefined);
    return isTaken ? [] : [{ host, path, route, backend: ADD_SLASH }];
  });
}

function slashPrefixesOf({ shared }: Pick<RouteReader, 'shared'>, rank: Rank, host: string): Set<string> {
  const { routes = [] } =
    winnerOf(shared, 'routing', 'plan', ownerOf(rank)).hosts.find((one) => one.host === host) ?? {};
  return new Set(routes.filter(({ exact, needsSlash }) => needsSlash && !exact).map(({ path }) => path));
}
