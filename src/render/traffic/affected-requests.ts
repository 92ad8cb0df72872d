import { sameJson } from '../../store/json-value.js';
import type { CertificateRecord, Condition, HandoffRecord, RouteRecord } from './declaration.js';
import { entryPointsWith, handoffAt, sharingOf } from './handoffs.js';
import { patternsOf } from './hosts.js';
import { byPrecedence, type Listener, type Requests, type Route, type Router } from './router.js';
import { deeperNamesOf } from './shared-ports.js';
import { type Difference, first, reversed, scan } from './traffic-index.js';

/** The requests of the changed routes themselves. There are as many as the change has declarations. */
export function* directRequests(
  differences: readonly Difference[],
  before: Router,
  after: Router,
): Generator<Requests> {
  for (const { kind, declaration } of differences) {
    if (kind === 'route') yield* withAliases(after, declaration.record);
    if (kind !== 'backend') continue;
    const { name } = declaration.record;
    // Many objects can declare one backend, and only the first declaration counts.
    const [was, is] = [before, after].map(({ index }) => first(index, 'backend', [name])?.record);
    if (was && is && sameJson(was, is)) continue;
    // The routes that only one render has are differences themselves.
    for (const route of scan(after.index, 'use', [name]))
      if (before.has(route)) yield* withAliases(after, route.record);
  }
}

/** The requests that a change can move to or from other routes. Other objects decide how many there are. */
export function* indirectRequests(
  differences: readonly Difference[],
  before: Router,
  after: Router,
): Generator<Requests> {
  const routers = [before, after];
  for (const { kind, declaration, change } of oneForEachHost(differences)) {
    if (kind === 'route' && change !== 'changed') {
      const other = change === 'added' ? before : after;
      for (const requests of overlaps(other, declaration)) yield* withAliases(other, requests);
      // The handoff of "*" gets what such a route leaves.
      const { entryPoint, host } = declaration.record;
      if (host === '*' && sharingOf(other.index, entryPoint)?.record.entryPoint === entryPoint)
        yield* requestsOfHost(other, entryPoint, host);
    } else if (kind === 'handoff') {
      const [was, is] = routers.map(({ index }) => handoffAt(index, declaration.record)?.record);
      if (sameJson(was ?? null, is ?? null)) continue;
      for (const router of routers) yield* requestsOfHandoff(router, declaration.record);
    } else if (kind === 'listener') {
      const { entryPoint, host } = declaration.record;
      if (sameListener(before.listener(entryPoint, host), after.listener(entryPoint, host))) continue;
      for (const router of routers) yield* requestsOfHost(router, entryPoint, host);
    } else if (kind === 'certificate') {
      yield* requestsOfCertificate(declaration.record, before, after);
    } else if (kind === 'canary') {
      const { entryPoint, table = '', host } = declaration.record;
      for (const { record } of scan(after.index, 'route', [entryPoint, table, reversed(host)]))
        yield* withAliases(after, record);
    }
  }
}

/** Each object of a host can declare its listener, certificate, canary and handoff, and all lead to the same requests. */
function oneForEachHost(differences: readonly Difference[]): Iterable<Difference> {
  const keyOf = ({ kind, declaration }: Difference): unknown => {
    if (kind !== 'listener' && kind !== 'certificate' && kind !== 'canary' && kind !== 'handoff') return declaration;
    const { entryPoint, host } = declaration.record;
    const table = kind === 'canary' ? declaration.record.table : undefined;
    const handoff = kind === 'handoff' ? declaration.record : undefined;
    return JSON.stringify([kind, entryPoint, host, table, handoff]);
  };
  return new Map(differences.map((difference) => [keyOf(difference), difference])).values();
}

function* requestsOfCertificate(
  { entryPoint, host }: CertificateRecord,
  before: Router,
  after: Router,
): Generator<Requests> {
  const formerNames = before.certificates(entryPoint, host)[0]?.names;
  const hasSameNames = sameJson(formerNames ?? null, after.certificates(entryPoint, host)[0]?.names ?? null);
  if (hasSameNames && before.certificate(entryPoint, host) === after.certificate(entryPoint, host)) return;
  // A certificate that is served for more hosts than it covers can lose one of its names.
  const covered = (hasSameNames ? [] : (formerNames ?? [])).filter((name) => patternsOf(name).has(host));
  const entryPoints = entryPointsWith(after.index, entryPoint);
  for (const pattern of [host, ...covered]) {
    for (const name of withListenersBelow(after, entryPoints, pattern)) yield* requestsOfHost(after, entryPoint, name);
  }
}

function sameListener(left: Listener | undefined, right: Listener | undefined): boolean {
  const [one, other] = [left, right].map((listener) => ({ ...listener?.record, field: '', rank: '' }));
  return sameJson(one, other);
}

/** The requests, and those for the other names by which they can arrive. */
function* withAliases(router: Router, requests: Requests): Generator<Requests> {
  const { entryPoint, host } = requests;
  yield requests;
  for (const { record } of scan(router.index, 'alias', [entryPoint, host])) yield { ...requests, host: record.host };
  for (const name of deeperNamesOf(router, entryPoint, host)) yield { ...requests, host: name };
}

/** The start of the reversed names below a wildcard. */
function startOf(wildcard: string): string {
  return reversed(wildcard).slice(0, -1);
}

/** The host, and for a wildcard the hosts of the listeners below it. */
function withListenersBelow({ index }: Router, entryPoints: readonly string[], host: string): ReadonlySet<string> {
  const below = host.startsWith('*') ? entryPoints.flatMap((one) => scan(index, 'listener', [one], startOf(host))) : [];
  return new Set([host, ...below.map(({ record }) => record.host)]);
}

function* requestsOfHandoff(router: Router, { entryPoint, host, path, to }: HandoffRecord): Generator<Requests> {
  if (path !== undefined) {
    yield { entryPoint, host, path, pathType: 'exact' };
    return;
  }
  yield* requestsOfHost(router, entryPoint, host);
  if (host !== '*') return;
  for (const target of [to.http, to.https]) {
    for (const name of withListenersBelow(router, [target], host)) yield* requestsAt(router, target, name);
  }
}

/** The requests of every route that can serve this host, or a name below it, on the ports of an entry point. */
function* requestsOfHost(router: Router, entryPoint: string, host: string): Generator<Requests> {
  const entryPoints = entryPointsWith(router.index, entryPoint);
  // A wildcard that is handed off spreads over the listeners of the other entry points.
  const [, ...targets] = host === '*' ? [] : entryPoints;
  for (const name of [...withListenersBelow(router, targets, host), ...deeperNamesOf(router, entryPoint, host)]) {
    for (const one of entryPoints) yield* requestsAt(router, one, name);
  }
}

function* requestsAt(router: Router, entryPoint: string, host: string): Generator<Requests> {
  const listener = router.listener(entryPoint, host)?.record;
  for (const table of ['', ...(listener ? [listener.table] : [])]) {
    const name = (table !== '' && listener?.aliasOf) || host;
    for (const pattern of patternsOf(name)) {
      for (const { record } of scan(router.index, 'route', [entryPoint, table, reversed(pattern)]))
        yield { ...record, host };
    }
    if (name !== host || !host.startsWith('*')) continue;
    for (const { record } of scan(router.index, 'route', [entryPoint, table], startOf(host))) yield record;
  }
}

/** The requests that a route has in common with each route that it takes precedence over. */
function* overlaps(router: Router, route: Route): Generator<Requests> {
  const { record } = route;
  const { entryPoint, table = '', host, precedenceHost = '*', path, pathType, regex } = record;
  const isLower = (other: Route): boolean => byPrecedence(route, other) < 0;
  for (const other of router.onPath(record, table, host)) {
    if (isLower(other) && router.coversPath(other.record, record))
      yield* intersection(router, record, other.record, record);
  }
  if (pathType === 'exact') return;
  // The index respects case, and an expression for the start of a path does not.
  const ignoresCase = regex !== undefined && regex.isWhole !== true;
  const start = ignoresCase ? '' : path.replace(/\/$/, '');
  // On the same host, the routes below the path usually take precedence.
  const mayPrecedeThem = regex !== undefined || precedenceHost !== '*';
  for (const pattern of [...patternsOf(host)].slice(mayPrecedeThem ? 0 : 1)) {
    const below = scan(router.index, 'route', [entryPoint, table, reversed(pattern)], start);
    router.spend(below.length);
    for (const { record: other } of below.filter(isLower)) {
      if (regex === undefined || other.pathType !== 'prefix') {
        if (router.coversPath(record, other)) yield* intersection(router, record, other, other);
      } else if (
        (ignoresCase ? other.path.toLowerCase() : other.path).startsWith(regex.prefix) &&
        router.reaches(regex, other.path)
      ) {
        const within = { ...record, path: other.path, regex: { ...regex, prefix: other.path } };
        yield* intersection(router, record, other, within);
      }
    }
  }
}

/** Yields nothing if their conditions exclude each other. */
function* intersection(
  router: Router,
  route: RouteRecord,
  other: RouteRecord,
  narrower: RouteRecord,
): Generator<Requests> {
  const method = route.method ?? other.method;
  const headers = merged(router, route.headers, other.headers);
  const query = merged(router, route.query, other.query);
  if (headers === undefined || query === undefined || method !== (other.method ?? method)) return;
  const { path, pathType, regex } = narrower;
  yield { entryPoint: route.entryPoint, host: route.host, path, pathType, regex, method, headers, query };
}

/** Two expressions for one name may have a value in common, so both are kept. */
function merged(
  router: Router,
  left: readonly Condition[] = [],
  right: readonly Condition[] = [],
): readonly Condition[] | undefined {
  const added = right.filter((wanted) => !left.some((given) => router.implies(given, wanted)));
  const kept = left.filter((wanted) => !added.some((given) => router.implies(given, wanted)));
  const excludes = (one: Condition, other: Condition): boolean =>
    one.name === other.name && !(one.isRegex === true && other.isRegex === true);
  if (added.some((one) => kept.some((other) => excludes(one, other)))) return undefined;
  return [...kept, ...added].sort((a, b) => (a.name < b.name ? -1 : 1));
}
