import { isDeepStrictEqual } from 'node:util';
import { type Pausable, runToEnd } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import type { AccessRule, Answer, ImpactType } from '../protocol/traffic.js';
import { lostRules } from './access.js';
import { directRequests, indirectRequests } from './affected-requests.js';
import { answerOf, type Kinds } from './answer.js';
import { exposedRoutes } from './exposures.js';
import { sharingOf } from './handoffs.js';
import {
  isLost,
  isStillWanted,
  losesValidCertificate,
  type Renders,
  type Side,
  type Sides,
  workingShare,
} from './losses.js';
import { byPrecedence, type Requests, type Resolution, type Route, Router, sameMatch } from './router.js';
import { certifiedExample, comparedAs, withSamePorts } from './shared-ports.js';
import { type SearchResult, type Spend, withinSteps } from './step-limit.js';
import { type Difference, first, matchKey, scan, type TrafficDiff } from './traffic-index.js';

/** Requests that two renders serve differently. */
export interface TrafficChange extends Sides {
  readonly types: readonly ImpactType[];
  readonly lostRules: readonly AccessRule[];
  /** Their former route is still declared, but another route or listener takes them now. */
  readonly isTaken: boolean;
  /** Some of them got an answer other than a failure. */
  readonly worked: boolean;
  /** Their former object has changed, and no longer has that route. */
  readonly isWithdrawn: boolean;
  /** They worked, a stored object still asks for them, and they no longer work. */
  readonly isLost: boolean;
  /** The internal entry point that their present object has left. */
  readonly exposedFrom?: string;
}

type RouteChange = Omit<TrafficChange, 'worked' | 'isLost' | 'isWithdrawn'>;

/** Routes the requests that a change can affect through both renders, so the cost is that of the change. */
export function compareTraffic(kinds: Kinds, diff: TrafficDiff): readonly TrafficChange[] {
  return runToEnd(withinSteps((spend) => compare(kinds, withSamePorts(diff), false, spend), Infinity)).found;
}

/**
 * Only the changes of requests that had a route, which is all that warnings and denials need. The urgent differences are
 * compared first, so that the others cannot use up their steps.
 */
export function compareServedTraffic(
  kinds: Kinds,
  diff: TrafficDiff,
  isUrgent?: (difference: Difference) => boolean,
  maxSteps?: number,
): Pausable<SearchResult<TrafficChange>> {
  return withinSteps(
    (spend) => compare(kinds, withoutNewEntryPoints(withSamePorts(diff)), true, spend, isUrgent),
    maxSteps,
  );
}

function* compare(
  kinds: Kinds,
  diff: TrafficDiff,
  isServedOnly: boolean,
  spend: Spend,
  isUrgent: (difference: Difference) => boolean = () => false,
): Generator<readonly TrafficChange[]> {
  const { was, is, differences, isUnchanged } = diff;
  const exposed = exposedRoutes(diff);
  const before = new Router(was, spend);
  const after = new Router(is, spend);
  const renders = { older: before, newer: after, isUnchanged };
  const seen = new Set<string>();
  const changesOf = (requests: Requests): readonly TrafficChange[] => {
    const key = [requests.entryPoint, requests.host, requests.path, matchKey(requests)].join('\0');
    const resolution = before.resolve(requests);
    if (seen.has(key) || (isServedOnly && routed(resolution).route === undefined)) return [];
    seen.add(key);
    const change = withExposure(changeOf(kinds, requests, resolution, renders), exposed);
    if (change.types.length === 0) return [];
    const { route } = change.before;
    const example = change.worked || route === undefined ? undefined : certifiedExample(requests, route, before);
    return example === undefined ? [change] : [change, ...changesOf(example)];
  };
  // A list of impacts shows such a host as new. Warnings also have to see whether its Service is ready.
  const isNewHost = (requests: Requests): boolean =>
    !isServedOnly &&
    workingShare(after, requests, answerOf(kinds, after, requests, routed(after.resolve(requests)))) === 1;
  const allChangesOf = (requests: Requests): readonly TrafficChange[] =>
    comparedAs(requests, before, after, isNewHost).flatMap((one) => changesOf(underOneName(one, [before, after])));
  for (const part of [differences.filter(isUrgent), differences.filter((one) => !isUrgent(one))]) {
    for (const requests of directRequests(part, before, after)) yield allChangesOf(requests);
    for (const requests of indirectRequests(part, before, after)) yield allChangesOf(requests);
  }
}

/** A default route and the prefix `/` name the same requests, unless a regular expression tells them apart. */
function underOneName(requests: Requests, routers: readonly Router[]): Requests {
  if (requests.pathType !== 'default') return requests;
  const root = asPrefix(requests);
  return routers.every((router) => router.resolve(root).route === router.resolve(requests).route) ? root : requests;
}

function asPrefix(requests: Requests): Requests {
  return requests.pathType === 'default' ? { ...requests, pathType: 'prefix' } : requests;
}

/** Whether a route has just the path and the conditions of these requests, for whichever host. */
function isRouteFor(route: Requests, requests: Requests): boolean {
  return sameMatch(asPrefix({ ...route, host: requests.host }), asPrefix(requests));
}

function withExposure(change: TrafficChange, exposed: ReadonlyMap<Route, string>): TrafficChange {
  const exposedFrom = change.after.route && exposed.get(change.after.route);
  return exposedFrom === undefined ? change : { ...change, types: [...change.types, 'exposed'], exposedFrom };
}

/** No request had a route on a new entry point, and all routes of a Gateway can attach to one. */
function withoutNewEntryPoints(diff: TrafficDiff): TrafficDiff {
  const differences = diff.differences.filter(({ kind, declaration }) => {
    if (kind !== 'route' && kind !== 'listener' && kind !== 'certificate') return true;
    const { entryPoint } = declaration.record;
    return (first(diff.was, 'route', [entryPoint]) ?? sharingOf(diff.was, entryPoint)) !== undefined;
  });
  return { ...diff, differences };
}

/** Leaves out a route that only stands for the requests without one. */
function routed(resolution: Resolution): Resolution {
  return resolution.route?.record.isUnrouted === true ? { ...resolution, route: undefined } : resolution;
}

function changeOf(kinds: Kinds, requests: Requests, former: Resolution, renders: Renders): TrafficChange {
  const { older, newer } = renders;
  const next = newer.resolve(requests);
  const isWithdrawn = former.route !== undefined && !isStillWanted(former.route, renders);
  if ([former, next].every((one) => routed(one).route === undefined)) {
    // Such requests reach no Service, so they lose nothing. Only what they get in place of the 404 can change.
    const change = routeChange(kinds, requests, [former, next], older, newer);
    return {
      ...change,
      types: change.types.length > 0 ? ['action'] : [],
      lostRules: [],
      isTaken: false,
      worked: false,
      isWithdrawn,
      isLost: false,
    };
  }
  const change = routeChange(kinds, requests, [routed(former), routed(next)], older, newer);
  const worked = workingShare(older, requests, change.before.answer) > 0;
  const types = new Set(change.types);
  const losesHttps =
    change.after.answer === undefined ? staysOnHttp(kinds, requests, newer) : losesValidCertificate(change, renders);
  if (worked && losesHttps) types.add('tls-removed');
  const lost = isLost(change, renders);
  // Nobody sends requests for a host before it is new, although a route for any host would have served them.
  if (lost && !types.has('tls-removed') && !leavesAnyHost(change)) types.add('failing');
  return { ...change, types: [...types], worked, isWithdrawn, isLost: lost };
}

/** A route for any host is there for the hosts that nobody else serves. */
export function leavesAnyHost({ requests, before, isTaken }: RouteChange): boolean {
  return isTaken && before.route?.record.host === '*' && requests.host !== '*';
}

/** For requests without a route on a shared HTTPS port: whether a route for their host forwards them over HTTP. */
function staysOnHttp(kinds: Kinds, requests: Requests, newer: Router): boolean {
  const { http, https } = sharingOf(newer.index, requests.entryPoint)?.record.to ?? {};
  if (http === undefined || requests.entryPoint !== https) return false;
  const plain = { ...requests, entryPoint: http };
  const answer = answerOf(kinds, newer, plain, newer.resolve(plain));
  return answer?.match.host === requests.host && answer.backends.some(({ service }) => service !== undefined);
}

function routeChange(
  kinds: Kinds,
  requests: Requests,
  [former, latter]: readonly [Resolution, Resolution],
  older: Router,
  newer: Router,
): RouteChange {
  const sideOf = (router: Router, resolution: Resolution): Side => ({
    ...resolution,
    answer: answerOf(kinds, router, requests, resolution),
  });
  const before = sideOf(older, former);
  const after = sideOf(newer, latter);
  const isKept = before.route !== undefined && newer.has(before.route);
  const change = { requests, before, after, lostRules: [], isTaken: false };
  const was = before.answer;
  const is = after.answer;
  if (before.route === undefined || was === undefined) {
    if (after.route === undefined) return { ...change, types: [] };
    if (is?.failure !== undefined) return { ...change, types: ['added', 'failing'] };
    if (was === undefined || is === undefined) return { ...change, types: ['added'] };
    // A listener can be closed because its access rule cannot be enforced.
    const lost = lostRules(was, is, true);
    return { ...change, types: [lost.length > 0 ? 'access-removed' : 'repaired'], lostRules: lost };
  }
  if (is === undefined) {
    const types: ImpactType[] = !isKept && staysWithoutTls(newer, before) ? ['removed', 'tls-removed'] : ['removed'];
    return { ...change, types, isTaken: isKept };
  }
  if (after.route === undefined) return { ...change, types: ['failing'] };

  const old = before.route.record;
  const next = after.route.record;
  if (next.isExpected === true && old.isExpected !== true) return { ...change, types: ['added'] };
  const isOtherOwner = refKey(was.object) !== refKey(is.object);
  // An object's route stays the same in another table, such as that of a renamed listener.
  // So does one that moves between entry points with the same ports.
  const isHandedOff = old.entryPoint !== next.entryPoint;
  const isSameMatch = sameMatch(old, next) && (old.table === next.table || !isOtherOwner || isHandedOff);
  // Requests that get a new route of their own have not lost one. If the old route had others too, those have.
  const getsOwnRoute = next.host === requests.host && isRouteFor(next, requests);
  const fallsThrough = older.has(after.route) || (isRouteFor(old, requests) && !getsOwnRoute);
  const isRemoved = !isSameMatch && !isKept && fallsThrough;
  const isSameRoute = isSameMatch && !isOtherOwner;
  // The networks of two routes are compared in pairs.
  const oldValues = accessValueCount(was);
  const newValues = accessValueCount(is);
  newer.spend(isSameRoute ? (oldValues + newValues) >> 5 : oldValues + newValues + (oldValues * newValues) / 256);
  const lost = lostRules(was, is, isSameRoute);
  const found: Partial<Record<ImpactType, boolean>> = {
    added: !isSameMatch && !isRemoved && !older.has(after.route),
    removed: isRemoved,
    backend: !isDeepStrictEqual(targetsOf(was), targetsOf(is)),
    owner: isOtherOwner,
    failing: is.failure !== undefined && !isDeepStrictEqual(failuresOf(was), failuresOf(is)),
    repaired: was.failure !== undefined && is.failure === undefined && lost.length === 0,
    'tls-removed': was.certificate !== undefined && is.certificate === undefined,
    tls: is.certificate !== undefined && is.certificate !== was.certificate,
    'access-removed': lost.length > 0,
    access: lost.length === 0 && !isDeepStrictEqual(was.access, is.access),
    action: !isDeepStrictEqual(was.actions, is.actions),
  };
  const types = (Object.keys(found) as ImpactType[]).filter((type) => found[type]);
  const isSameClaim = isSameMatch && !isHandedOff && old.precedenceHost === next.precedenceHost;
  // A route that is still tried first keeps all that it matches.
  const isStillFirst = old.table === next.table && byPrecedence(before.route, after.route) < 0;
  return { ...change, types, lostRules: lost, isTaken: isKept && isOtherOwner && !isSameClaim && !isStillFirst };
}

function accessValueCount({ access }: Answer): number {
  return access.reduce((sum, { values = [] }) => sum + values.length, 0);
}

/** Multiplying all weights changes nothing. */
export function targetsOf({ backends, canary }: Answer): unknown {
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  const shares = new Map<string | undefined, number>();
  for (const { service, weight } of backends) shares.set(service, (shares.get(service) ?? 0) + weight);
  return [new Map([...shares].map(([service, weight]) => [service, weight / total])), canary?.service, canary?.when];
}

function failuresOf({ backends }: Answer): ReadonlySet<number | 'closed' | undefined> {
  return new Set(backends.map(({ failure }) => failure && (failure.status ?? 'closed')));
}

/** Whether a route that had TLS is served on other entry points now, and on none of them with TLS. */
function staysWithoutTls(router: Router, { route, answer }: Side): boolean {
  const [backend] = route?.record.backends ?? [];
  if (route === undefined || backend === undefined || answer?.certificate === undefined) return false;
  const others = scan(router.index, 'use', [backend.name]).filter(
    ({ owner, record }) => owner === route.owner && record.isShadowed !== true && sameMatch(record, route.record),
  );
  return others.length > 0 && others.every(({ record }) => !router.certificate(record.entryPoint, record.host));
}
