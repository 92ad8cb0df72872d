// Routes as regular expressions for the decoded path, txn.plain. What a route matches, and its order among the routes of
// its namespace, depend only on that namespace. So another namespace can take a request, but cannot move it to other rules.
import { sortBy } from 'rendergate';
import type { PathPattern } from '../../backend/model.js';
import { type Rank, winnerOf } from '../../common/cells.js';
import { namespaceOf, ownerOf } from '../../common/claims.js';
import type { Instance } from '../../common/instance.js';
import { pathPattern } from '../../common/path-match.js';
import { MATCH_LIMIT, regexGroup } from '../../common/regex.js';
import { hostCell, isStringPrefix, routeKey } from '../claims.js';
import { routeMatch } from '../snippets/locations.js';
import type { IngressPlan, IngressRules, PathRule } from '../types.js';

export interface RoutePattern extends PathPattern {
  host: string;
  /** The key of the route's claim. */
  key: string;
  regex?: string | undefined;
}

/** A route that takes part in routing. It has `regex` only if it is matched as an expression. */
export interface ActiveRoute {
  route: PathRule;
  tieBreaker: string;
}

type Reader = Pick<Instance, 'shared'>;

/** Sorts after every other tie breaker. */
const LAST = '\u0200';
const PREFIX_TEST = /^(\/[\w/~-]*?)(\((?:\?:)?(?:\/\|\$|\$\|\/)\))?(?:(?:\/\?)?(?:\(\.\*\)|\.\*)\$?|\(\/\.\*\)\?)?$/;

/** The rank of the oldest Ingress of any namespace with regular expressions for a host. It writes the host's table. */
export function regexOwner({ shared }: Reader, host: string): Rank | undefined {
  return shared.select('routing', 'regex-host', host);
}

/** Whether an Ingress in the namespace of this rank turns on regular expressions for a host. */
export function usesRegex({ shared }: Reader, rank: Rank, host: string): boolean {
  return shared.select('routing', 'regex-host', `${namespaceOf(rank)} ${host}`) !== undefined;
}

/**
 * The routes of a plan that get requests. Beside expressions, a route that lost its claim to another namespace stays:
 * the winner can match less, and the rest must not reach a broader route of the loser's namespace.
 */
export function activeRoutes(instance: Reader, plan: IngressPlan, host: string, routes: PathRule[]): ActiveRoute[] {
  const hasTable = regexOwner(instance, host) !== undefined;
  const isRegex = hasTable && usesRegex(instance, plan.rank, host);
  let olderKeys: Set<string> | undefined;
  return routes.flatMap((given) => {
    const { regex, ...literal } = given;
    const route: PathRule = regex !== undefined && isRegex && actsAsRegex(plan, given) ? given : literal;
    const key = routeKey(host, route);
    const winner = winnerOf(instance.shared, 'routing', 'route', key);
    if (winner === plan.rank) return [{ route, tieBreaker: tieBreaker(plan, route) }];
    if (!hasTable || namespaceOf(winner) === namespaceOf(plan.rank)) return [];
    if (route.exact && route.regex === undefined) return [];
    olderKeys ??= olderKeysOf(instance, plan.rank, host);
    return olderKeys.has(key) ? [] : [{ route, tieBreaker: isRegex ? tieBreaker(plan, route) : LAST + plan.rank }];
  });
}

/** The claims of the older Ingresses in the same namespace. */
function olderKeysOf({ shared }: Reader, rank: Rank, host: string): Set<string> {
  const routes = shared
    .selectValues('routing', hostCell(host))
    .filter((other) => other < rank && namespaceOf(other) === namespaceOf(rank))
    .flatMap((other) => winnerOf(shared, 'routing', 'plan', ownerOf(other)).hosts)
    .flatMap((rule) => (rule.host === host ? rule.routes : []));
  return new Set(routes.map((route) => routeKey(host, route)));
}

function literalPattern(route: PathRule): string {
  return pathPattern(routeMatch(route, false));
}

/** The pattern of a route in a host's table. As in paths.map, /docs/ takes /docs unless that has an exact entry. */
export function routePattern({ regex, backend, exact, path }: PathRule): string {
  return regex === undefined ? literalPattern({ backend, exact, path }) : `(?is:${regexGroup(regex)})`;
}

/** The lowercase prefixes that are equivalent to a route, if there are any. `$` stands for the end of the path. */
export function prefixesOf({ regex, path }: PathRule): string[] | undefined {
  if (regex === undefined) return path === '/' ? ['/'] : undefined;
  const [, prefix, boundary] = PREFIX_TEST.exec(regex.toLowerCase()) ?? [];
  if (prefix === undefined) return undefined;
  return boundary ? [`${prefix}/`, `${prefix}$`] : [prefix];
}

/** Longer routes are tried first. A string prefix comes after the prefix of whole elements with the same path. */
export function routeLength(route: PathRule): number {
  return route.regex?.length ?? Math.max(route.path.length - (isStringPrefix(route) ? 0.5 : 1), 1);
}

/**
 * Orders routes of one length. ingress-nginx sorts its paths in descending order, so that /docs comes before /(.*).
 * They follow the routes of other classes, which are ordered by age.
 */
function tieBreaker({ nginx, rank }: Pick<IngressPlan, 'nginx' | 'rank'>, { regex }: PathRule): string {
  if (!nginx || regex === undefined) return rank;
  const inverted = regex.replace(/[^]/g, (one) => String.fromCharCode(0x1ff - Math.min(one.charCodeAt(0), 0x7f)));
  return `${inverted} ${rank}`;
}

/** Whether a route is an expression on a host that uses them. In ingress-nginx, the prefix "/" hides that of an Exact "/". */
function actsAsRegex({ nginx }: Pick<IngressPlan, 'nginx'>, { exact, regex }: PathRule): boolean {
  return regex !== undefined && !(nginx && exact && regex === '/');
}

export function inRegexOrder<Row extends { route: PathRule; tieBreaker: string }>(rows: Row[]): Row[] {
  return sortBy(
    sortBy(rows, (row) => row.tieBreaker),
    ({ route }) => -routeLength(route),
  );
}

/** The routes to one backend, in the frontend's order. With them, a backend can tell by which route a request came. */
export function routesTo(instance: Pick<Instance, 'shared'>, plan: IngressPlan, backend: number): RoutePattern[] {
  const matches = plan.hosts.flatMap(({ host, routes }) => {
    const own = routes.filter((route) => route.backend === backend);
    const match = (route: PathRule, pattern: string): RoutePattern => ({
      host,
      key: routeKey(host, route),
      pattern,
      regex: route.regex,
    });
    const isRegex = usesRegex(instance, plan.rank, host);
    const others = own.filter((route) => !route.exact || (isRegex && actsAsRegex(plan, route)));
    return [
      ...own.filter(({ exact }) => exact).map((route) => match(route, literalPattern(route))),
      ...(isRegex
        ? inRegexOrder(others.map((route) => ({ route, tieBreaker: tieBreaker(plan, route) }))).map(({ route }) =>
            match(route, routePattern(route)),
          )
        : sortBy(others, ({ path }) => -path.length).map((route) => match(route, literalPattern(route)))),
    ];
  });
  const defaults = plan.fallback === backend ? defaultHosts(plan) : [];
  return [...matches, ...defaults.map((host) => ({ host, key: `=${host}`, pattern: '' }))].map((match) => ({
    ...match,
    pattern: `${MATCH_LIMIT}^${match.pattern}`,
  }));
}

/** The routes of one host without its name, if all hosts have the same. Then Ingresses can share a profile. */
export function withoutHosts(routes: RoutePattern[]): (PathPattern & Pick<RoutePattern, 'regex'>)[] {
  const [first = [], ...others] = Map.groupBy(routes, ({ host }) => host).values();
  const isSame = (own: RoutePattern[]): boolean =>
    own.length === first.length &&
    own.every(({ pattern, regex }, at) => pattern === first[at]?.pattern && regex === first[at].regex);
  return others.every(isSame) ? first.map(({ pattern, regex }) => ({ host: undefined, pattern, regex })) : routes;
}

/** The hosts for which an Ingress offers its default backend. If every rule has a host, it serves only those. */
export function defaultHosts({ fallback, implicitFallback, hosts }: IngressRules): string[] {
  if (fallback === null) return [];
  if (hosts.length === 0) return ['*'];
  return hosts.map(({ host }) => host).filter((host) => host !== '*' || !implicitFallback);
}
