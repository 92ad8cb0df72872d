// After a rewrite, NGINX chooses a location again. A backend cannot hand a request over, so it refuses a new path that
// belongs to another backend.
import { pathKey, sortBy } from 'rendergate';
import { winnerOf } from '../../common/cells.js';
import { ownerOf } from '../../common/claims.js';
import type { PathMatch } from '../../common/path-match.js';
import { MATCH_LIMIT } from '../../common/regex.js';
import type { RewriteStep, RouteChoice } from '../../features/nginx-snippets/model.js';
import { hostCell } from '../claims.js';
import { contains, mayOverlap, routeMatch } from '../snippets/locations.js';
import { activeRoutes, routeLength, routePattern } from './route-patterns.js';
import type { IngressInstance, IngressPlan } from '../types.js';

/** `backend` is an index in the backends of the Ingress itself. The routes of other Ingresses have none. */
type HostRoute = { match: PathMatch; pattern: string; isRegex: boolean; length: number; backend: number | undefined };
/** Without `backend`, the router judges the requests that match no route. */
export type RewriteRouter = (host: string, backend: number | undefined, step: RewriteStep) => RouteChoice[];

/** Other tenants decide how many routes a host has. A path that needs more than these is refused. */
const MAX_HOST_ROUTES = 2000;
const MAX_CHOICES = 32;

/** @param onRefusal Called for a rewrite whose result the backend may have to refuse. */
export function rewriteRouter(
  instance: IngressInstance,
  plan: IngressPlan,
  onRefusal: (step: RewriteStep) => void,
): RewriteRouter {
  const byHost = new Map<string, HostRoute[]>();
  const byPath = new Map<string, HostRoute[]>();
  const candidates = (host: string, path: PathMatch): HostRoute[] => {
    const key = `${host} ${path.type} ${path.value}`;
    const routes = byHost.get(host) ?? hostRoutes(instance, plan, host);
    const found = byPath.get(key) ?? routesFor(routes, path);
    byHost.set(host, routes);
    byPath.set(key, found);
    return found;
  };
  return (host, index, step) => {
    const isOwn = ({ backend }: HostRoute): boolean => backend !== undefined && backend === index;
    const target = targetMatch(step.target);
    const routes = candidates(host, target);
    const stays = routes.every(isOwn) && routes.some(({ match }) => contains(match, target));
    const source = sourceMatch(step.test.regex.value);
    const sources = candidates(host, source);
    const isRouted = sources.some(({ match }) => contains(match, source));
    const arrives =
      index === undefined ? !isRouted && routes.length > 0 : byHost.get(host)?.length === 0 || sources.some(isOwn);
    if (!stays && arrives) onRefusal(step);
    return routes.map((route) => ({ pattern: `${MATCH_LIMIT}^${route.pattern}`, isOwn: isOwn(route) }));
  };
}

/** In the order of precedence. Of equal routes, that of another Ingress comes first. */
function hostRoutes(instance: IngressInstance, own: IngressPlan, host: string): HostRoute[] {
  const all: HostRoute[] = [];
  const others = instance.shared.selectValues('routing', hostCell(host)).filter((rank) => rank !== own.rank);
  for (const rank of [...others, own.rank]) {
    const plan = winnerOf(instance.shared, 'routing', 'plan', ownerOf(rank));
    const given = plan.hosts.find((one) => one.host === host)?.routes ?? [];
    if (all.length + given.length > MAX_HOST_ROUTES) return [];
    const ownIndex = (backend: number): number | undefined => (rank === own.rank ? backend : undefined);
    for (const { route } of activeRoutes(instance, plan, host, given)) {
      const isRegex = route.regex !== undefined;
      const length = route.exact && !isRegex ? Number.MAX_SAFE_INTEGER : routeLength(route);
      const [match, pattern] = [routeMatch(route, true), routePattern(route)];
      all.push({ match, pattern, isRegex, length, backend: ownIndex(route.backend) });
    }
    if (plan.fallback === null) continue;
    const match: PathMatch = { type: 'prefix', value: '' };
    all.push({ match, pattern: '', isRegex: false, length: 0, backend: ownIndex(plan.fallback) });
  }
  return sortBy(all, ({ length }) => -length);
}

/** The routes that may take the path, up to the first that certainly does. */
function routesFor(routes: HostRoute[], path: PathMatch): HostRoute[] {
  const overlapping = routes.filter(({ match }) => mayOverlap(match, path)).slice(0, MAX_CHOICES);
  const last = overlapping.findIndex(({ match, isRegex }) => !isRegex && contains(match, path));
  return last < 0 ? overlapping : overlapping.slice(0, last + 1);
}

function targetMatch(target: string): PathMatch {
  const [, start = '', next] = /^([^?$%;]*)(.?)/.exec(target) ?? [];
  return { type: next === '' || next === '?' ? 'exact' : 'prefix', value: pathKey(start) };
}

/** Only for the warning: an author rarely means a dot to match other characters. */
function sourceMatch(regex: string): PathMatch {
  const [, start = '/', end] = /^\^\(?(\/(?:[\w/~.-]|\\\.)*?)(?:\)?(\$)$|\.?[*+?{]|[([|)]|\\[^.]|$)/.exec(regex) ?? [];
  return { type: end ? 'exact' : 'prefix', value: start.replaceAll('\\', '') };
}
