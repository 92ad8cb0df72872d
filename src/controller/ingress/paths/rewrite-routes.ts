// After a rewrite, NGINX chooses a location again. A backend cannot hand a request over, so it refuses a new path that
// belongs to another backend. moves.ts sends the requests for which that can be foreseen to the right backend at once.
import type { PathMatch } from '../../common/path-match.js';
import { MATCH_LIMIT } from '../../common/regex.js';
import type { RewriteStep, RouteChoice } from '../../features/nginx-snippets/model.js';
import { contains } from '../snippets/locations.js';
import type { IngressInstance, IngressPlan } from '../types.js';
import { type HostRoute, hostRoutes, routesFor, sourceMatch, targetMatch } from './host-routes.js';
import { type Move, movesOf } from './moves.js';

/** Without `backend`, the router judges the requests that match no route. */
export type RewriteRouter = (host: string, backend: number | undefined, step: RewriteStep) => RouteChoice[];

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
    const routes = byHost.getOrInsertComputed(host, () => hostRoutes(instance, plan, host));
    return byPath.getOrInsertComputed(key, () => routesFor(routes, path));
  };
  const moves = movesOf(instance, plan);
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
    const isMoved = index !== undefined && moves.some((move) => move.host === host && servesAll(move, step));
    if (!stays && !isMoved && arrives) onRefusal(step);
    return routes.map((route) => ({ pattern: `${MATCH_LIMIT}^${route.pattern}`, isOwn: isOwn(route) }));
  };
}

function servesAll({ step: moved, isComplete }: Move, { target, test }: RewriteStep): boolean {
  return isComplete && moved.target === target && moved.test.regex.value === test.regex.value;
}
