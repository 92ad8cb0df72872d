// Routes as regular expressions for the decoded path, txn.plain.
import { sortBy } from 'rendergate';
import type { PathPattern } from '../backend/model.js';
import type { Instance } from '../common/instance.js';
import { MATCH_LIMIT, regexGroup } from '../common/regex.js';
import { isStringPrefix, routeKey } from './claims.js';
import type { IngressPlan, PathRule } from './types.js';

export interface RoutePattern extends PathPattern {
  host: string;
  /** The key of the route's claim. */
  key: string;
  regex?: string | undefined;
}

/** The rank of the oldest Ingress that turns on regular expressions for a host, if there is one. */
export function regexOwner({ shared }: Pick<Instance, 'shared'>, host: string): string | undefined {
  return shared.select('routing', 'regex-host', host);
}

function literalPattern(route: PathRule): string {
  const escaped = route.path.replaceAll('.', '\\.').replaceAll('%', '\\x');
  if (route.exact) return `${escaped}\\z`;
  return route.needsSlash || isStringPrefix(route) ? escaped : `${escaped.slice(0, -1)}(?:/|\\z)`;
}

/** The pattern of a route on a host that uses regular expressions. */
export function routePattern(route: PathRule): string {
  return route.regex === undefined ? literalPattern(route) : `(?is:${regexGroup(route.regex)})`;
}

/** Longer routes are tried first. A string prefix comes after the prefix of whole elements with the same path. */
export function routeLength(route: PathRule): number {
  return route.regex?.length ?? Math.max(route.path.length - (isStringPrefix(route) ? 0.5 : 1), 1);
}

/**
 * Orders routes of one length. ingress-nginx sorts its paths in descending order, so that /docs comes before /(.*).
 * They follow the routes of other classes, which are ordered by age.
 */
export function tieBreaker({ nginx, rank }: Pick<IngressPlan, 'nginx' | 'rank'>, { regex }: PathRule): string {
  if (!nginx || regex === undefined) return rank;
  const inverted = regex.replace(/[^]/g, (one) => String.fromCharCode(0xff - Math.min(one.charCodeAt(0), 0x7f)));
  return `${inverted} ${rank}`;
}

/** Whether a route is an expression on a host that uses them. In ingress-nginx, the prefix "/" hides that of an Exact "/". */
export function actsAsRegex({ nginx }: Pick<IngressPlan, 'nginx'>, { exact, regex }: PathRule): boolean {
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
    const usesRegex = regexOwner(instance, host) !== undefined;
    const others = own.filter((route) => !route.exact || (usesRegex && actsAsRegex(plan, route)));
    return [
      ...own.filter(({ exact }) => exact).map((route) => match(route, literalPattern(route))),
      ...(usesRegex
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
  const byHost = new Map<string, RoutePattern[]>();
  for (const route of routes) {
    const own = byHost.get(route.host) ?? [];
    byHost.set(route.host, own);
    own.push(route);
  }
  const [first = [], ...others] = byHost.values();
  const isSame = (own: RoutePattern[]): boolean =>
    own.length === first.length &&
    own.every(({ pattern, regex }, at) => pattern === first[at]?.pattern && regex === first[at].regex);
  return others.every(isSame) ? first.map(({ pattern, regex }) => ({ host: undefined, pattern, regex })) : routes;
}

/** The hosts for which an Ingress offers its default backend. If every rule has a host, it serves only those. */
export function defaultHosts({ fallback, hosts }: Pick<IngressPlan, 'fallback' | 'hosts'>): string[] {
  if (fallback === null) return [];
  return hosts.length === 0 ? ['*'] : hosts.map(({ host }) => host);
}
