// Finds the access rules that an object asks for while another object takes its requests to the same Service without them
// (docs/concepts/traffic-impact.md#bypassed-access-rules).
import { sameJson } from '../../store/json-value.js';
import { parseDenial } from '../../template/denial.js';
import type { Pausable } from '../../util/pausable.js';
import { parseInstanceKey, refKey } from '../protocol/keys.js';
import type { ObjectEvent } from '../protocol/messages.js';
import { refOf } from '../protocol/objects.js';
import type { AccessRule, Answer } from '../protocol/traffic.js';
import { lostRules } from './access.js';
import { answerOf, answersAll, type Kinds } from './answer.js';
import type { RouteRecord } from './declaration.js';
import { entryPointsWith, handoffAt, sharingOf } from './handoffs.js';
import { patternsOf } from './hosts.js';
import { routeTitle, ruleName, titleOf } from './impact.js';
import { byPrecedence, type Route, Router } from './router.js';
import { type SearchResult, type Spend, withinSteps } from './step-limit.js';
import { first, reversed, scan, type TrafficDiff, type TrafficIndex } from './traffic-index.js';

export interface Bypass {
  /** The route that has the rules, and how it would answer. */
  readonly route: Route;
  readonly own: Answer;
  /** The route that takes its requests, and how that answers. */
  readonly taker: Route;
  readonly answer: Answer;
  readonly rules: readonly AccessRule[];
  /** Those that both lead to, as "namespace/name". */
  readonly services: readonly string[];
}

/** The routes of a host whose paths start with `start`, and its expressions. */
interface Place extends Pick<RouteRecord, 'entryPoint' | 'host'> {
  readonly start: string;
}

/**
 * The bypasses among the objects of one namespace that a change adds. One that exists already does not count, so it blocks
 * no other edit. Neither does one that involves another namespace, which could otherwise block this one's writes.
 * @param shadowed The shadowed routes of the changed object, which are no differences.
 */
export function newBypasses(
  kinds: Kinds,
  diff: TrafficDiff,
  namespace: string,
  shadowed: readonly Route[],
): Pausable<SearchResult<Bypass>> {
  return withinSteps((spend) => search(kinds, diff, namespace, shadowed, spend));
}

function* search(
  kinds: Kinds,
  diff: TrafficDiff,
  namespace: string,
  shadowed: readonly Route[],
  spend: Spend,
): Generator<readonly Bypass[]> {
  const before = new Router(diff.was, spend);
  const after = new Router(diff.is, spend);
  const places = new Set<string>();
  const seen = new Set<Route>();
  const known = new Set<string>();
  const unseenAt = (router: Router, place: Place, visited: Set<Route>): readonly Route[] => {
    const routes = routesAt(router, place).filter((route) => !visited.has(route) && namespaceOf(route) === namespace);
    for (const route of routes) visited.add(route);
    return routes;
  };
  const seenBefore = new Set<Route>();
  for (const place of [...shadowed.map(placeOf), ...changedPlaces(diff, before, after)]) {
    const key = [place.entryPoint, place.host, place.start].join('\0');
    if (places.has(key)) continue;
    places.add(key);
    const found: Bypass[] = [];
    for (const route of unseenAt(after, place, seen)) {
      found.push(...bypassesOf(kinds, after, route));
      yield [];
    }
    for (const route of found.length > 0 ? unseenAt(before, place, seenBefore) : []) {
      for (const id of bypassesOf(kinds, before, route).flatMap(idsOf)) known.add(id);
      yield [];
    }
    yield found.filter((bypass) => idsOf(bypass).some((id) => !known.has(id)));
  }
}

/** They stay the same if the values of a rule, the type of a path or the listeners change. */
function idsOf({ route: { record }, own, answer, rules, services }: Bypass): readonly string[] {
  const parts = [refKey(own.object), record.host, record.path, refKey(answer.object)];
  return rules.flatMap(({ type }) => services.map((service) => [...parts, type, service].join('\0')));
}

function changedPlaces({ is, differences }: TrafficDiff, before: Router, after: Router): readonly Place[] {
  return differences.flatMap(({ kind, declaration }): readonly Place[] => {
    if (kind === 'route') return [placeOf(declaration)];
    if (kind === 'backend') return scan(is, 'use', [declaration.record.name]).map(placeOf);
    if (kind !== 'listener' && kind !== 'handoff' && kind !== 'canary') return [];
    const { entryPoint, host } = declaration.record;
    // Every object of a host declares these two, but they move requests only when the first one comes or the last one goes.
    const [was, now] = [before, after].map((router) => {
      if (kind === 'handoff') return handoffAt(router.index, declaration.record) !== undefined;
      const { table = null, aliasOf = null, failure = null } = router.listener(entryPoint, host)?.record ?? {};
      return { table, aliasOf, failure };
    });
    return kind !== 'canary' && sameJson(was, now) ? [] : [{ entryPoint, host, start: '' }];
  });
}

function placeOf({ record: { entryPoint, host, path, regex } }: Route): Place {
  return { entryPoint, host, start: regex === undefined ? path.replace(/\/$/, '') : '' };
}

/** On all entry points with the same ports, and under each listener that includes the host. */
function routesAt({ index, spend }: Router, { entryPoint, host, start }: Place): readonly Route[] {
  const routes = entryPointsWith(index, entryPoint).flatMap((one) => {
    const tables = [...patternsOf(host)].flatMap(
      (pattern) => first(index, 'listener', [one, reversed(pattern)])?.record.table ?? [],
    );
    // The table of an Ingress is named after its host, and has no listener while routes have that host.
    return [...new Set(['', host, ...tables])].flatMap((table) => {
      const parts = [one, table, reversed(host)];
      const expressions = start === '' ? [] : scan(index, 'route', [...parts, '']);
      return [
        ...scan(index, 'route', parts, start),
        ...scan(index, 'shadowed', ['route', ...parts], start),
        ...expressions,
      ];
    });
  });
  spend(1 + (routes.length >> 4));
  return routes;
}

function namespaceOf({ owner }: Route): string {
  return parseInstanceKey(owner).namespace;
}

function bypassesOf(kinds: Kinds, router: Router, route: Route): readonly Bypass[] {
  const { record } = route;
  const own = answerOf(kinds, router, record, { listener: undefined, route });
  if (own === undefined || record.isUnrouted === true || own.actions.some(answersAll)) return [];
  if (own.access.length === 0 && own.failure?.status !== 403) return [];
  const { namespace } = own.object;
  const sharing = sharingOf(router.index, record.entryPoint)?.record;
  const entryPoints = sharing?.entryPoint === record.entryPoint ? Object.values(sharing.to) : [record.entryPoint];
  return entryPoints.flatMap((entryPoint) => {
    const requests = { ...record, entryPoint };
    const { listener, route: winner } = router.resolve(requests);
    if (winner === undefined) return [];
    return [winner, ...broaderExpressions(router, route, winner)].flatMap((taker) => {
      if (taker.owner === route.owner || namespaceOf(taker) !== namespace) return [];
      const answer = answerOf(kinds, router, requests, { listener, route: taker });
      if (answer === undefined || refKey(answer.object) === refKey(own.object)) return [];
      const services = [...servicesOf(own).intersection(servicesOf(answer))];
      if (services.length === 0) return [];
      // The owner of a Gateway must not be able to block the writes of another namespace either.
      const isOwn = ({ parent }: AccessRule): boolean => parent?.includes(` ${namespace}/`) !== false;
      const rules = lostRules(own, answer, false).filter(isOwn);
      return rules.length === 0 ? [] : [{ route, own, taker, answer, rules, services }];
    });
  });
}

/** The expressions that start above the path of a route, and take some of its requests from the route that has the rest. */
function broaderExpressions(router: Router, { record }: Route, winner: Route): readonly Route[] {
  if (record.pathType === 'exact' || record.pathType === 'default') return [];
  const { entryPoint, table = '' } = winner.record;
  return router.onPath({ ...record, entryPoint }, table, record.host).filter((other) => {
    const isFirst = other.record.regex !== undefined && byPrecedence(other, winner) < 0;
    return isFirst && reachesFromAbove(router, other.record, record);
  });
}

/** An expression that starts at or below a path is a more specific route, and is meant to take its requests. */
export function reachesFromAbove(router: Router, { regex }: RouteRecord, record: RouteRecord): boolean {
  if (regex === undefined) return false;
  const start = record.regex?.prefix ?? record.path;
  const isAbove = start.length > regex.prefix.length + 1 && start.toLowerCase().startsWith(regex.prefix.toLowerCase());
  return isAbove && router.reaches(regex, start);
}

/** Without their ports, because one port can have a number and a name. */
function servicesOf({ backends, canary }: Answer): ReadonlySet<string> {
  const titles = [...backends.filter(({ weight }) => weight > 0), canary].flatMap((one) => one?.service ?? []);
  return new Set(titles.map((title) => title.replace(/:.*/, '')));
}

/** @param verb Such as "would reach". */
export function bypassText({ own, taker, answer, rules, services }: Bypass, verb: string): string {
  const expression = taker.record.regex?.source;
  const through = `${expression === undefined ? '' : `the expression ${expression} of `}${titleOf(answer.object)}`;
  const without = `without the ${rules.map(ruleName).join(' and ')} of ${titleOf(own.object)}`;
  return `requests for ${routeTitle(own.match)} ${verb} Service ${services[0]} through ${through}, ${without}`;
}

export function bypassFix({ own, taker, answer }: Bypass): string {
  const paths =
    taker.record.regex === undefined
      ? 'remove the path from one of them'
      : 'narrow the expression, or use a longer one for the protected path';
  const steps = `first give ${titleOf(answer.object)} the rule, delete it, or take the rule from ${titleOf(own.object)}, then repeat this`;
  return `give both objects the same access rule, or ${paths}; if both change, use two steps: ${steps}`;
}

/**
 * For the upgrade check and for `migrate`, which review nothing: an Event for both objects of each stored bypass. They are
 * served as before, but the one that is written second would be denied.
 */
export function bypassEvents(kinds: Kinds, index: TrafficIndex, settings: object): readonly ObjectEvent[] {
  const isUpgrade = 'upgradeFrom' in settings;
  if (!isUpgrade && !('migrationReport' in settings)) return [];
  const router = new Router(index);
  const events = new Map<string, ObjectEvent>();
  for (const route of [...scan(index, 'route', []), ...scan(index, 'shadowed', [])]) {
    for (const bypass of bypassesOf(kinds, router, route)) {
      const reason = bypassText(bypass, 'reach');
      const fix = 'give both objects the same access rule, or paths that do not overlap';
      for (const { object, rule: field = 'spec' } of [bypass.own, bypass.answer]) {
        const message = `${object.namespace}/${object.name}: ${reason}, so creating either object again is denied; ${fix}`;
        const event: ObjectEvent = { ...refOf(object), type: 'Warning', reason: 'ChangedByUpgrade', message };
        events.getOrInsert(
          refKey(object),
          isUpgrade ? event : { ...event, denial: parseDenial({ field, reason, fix }) },
        );
      }
    }
  }
  return [...events.values()];
}
