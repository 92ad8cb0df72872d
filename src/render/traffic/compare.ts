import { isDeepStrictEqual } from 'node:util';
import { type Pausable, runToEnd } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import type { AccessRule, Answer, ImpactType } from '../protocol/traffic.js';
import { lostRules } from './access.js';
import { directRequests, indirectRequests } from './affected-requests.js';
import { answerOf, type Kinds } from './answer.js';
import { sharingOf } from './handoffs.js';
import { byPrecedence, type Requests, type Resolution, Router, sameMatch, samePath } from './router.js';
import { comparedAs } from './shared-ports.js';
import { type SearchResult, type Spend, withinSteps } from './step-limit.js';
import {
  type Difference,
  diffOf,
  first,
  matchKey,
  scan,
  type TrafficDiff,
  type TrafficIndex,
} from './traffic-index.js';

export interface Side extends Resolution {
  readonly answer: Answer | undefined;
}

/** Requests that two renders serve differently. */
export interface TrafficChange {
  readonly requests: Requests;
  readonly before: Side;
  readonly after: Side;
  readonly types: readonly ImpactType[];
  readonly lostRules: readonly AccessRule[];
  /** Their former route is still declared, but another route or listener takes them now. */
  readonly isTaken: boolean;
}

/** Routes the requests that a change can affect through both renders, so the cost is that of the change. */
export function compareTraffic(kinds: Kinds, was: TrafficIndex, is: TrafficIndex): readonly TrafficChange[] {
  return runToEnd(withinSteps((spend) => compare(kinds, diffOf(was, is), false, spend), Infinity)).found;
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
  return withinSteps((spend) => compare(kinds, withoutNewEntryPoints(diff), true, spend, isUrgent), maxSteps);
}

function* compare(
  kinds: Kinds,
  { was, is, differences }: TrafficDiff,
  isServedOnly: boolean,
  spend: Spend,
  isUrgent: (difference: Difference) => boolean = () => false,
): Generator<readonly TrafficChange[]> {
  const [before, after] = [new Router(was, spend), new Router(is, spend)];
  const seen = new Set<string>();
  const changesOf = (requests: Requests): readonly TrafficChange[] => {
    const key = [requests.entryPoint, requests.host, requests.path, matchKey(requests)].join('\0');
    const resolution = before.resolve(requests);
    if (seen.has(key) || (isServedOnly && routed(resolution).route === undefined)) return [];
    seen.add(key);
    const change = changeOf(kinds, requests, resolution, before, after);
    return change.types.length > 0 ? [change] : [];
  };
  const allChangesOf = (requests: Requests): readonly TrafficChange[] =>
    comparedAs(requests, before, after).flatMap(changesOf);
  for (const part of [differences.filter(isUrgent), differences.filter((one) => !isUrgent(one))]) {
    for (const requests of directRequests(part, before, after)) yield allChangesOf(requests);
    for (const requests of indirectRequests(part, before, after)) yield allChangesOf(requests);
  }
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

function changeOf(kinds: Kinds, requests: Requests, former: Resolution, older: Router, newer: Router): TrafficChange {
  const next = newer.resolve(requests);
  const isUnrouted = [former, next].every((one) => routed(one).route === undefined);
  if (!isUnrouted) return routeChange(kinds, requests, [routed(former), routed(next)], older, newer);
  // Such requests reach no Service, so they lose nothing. Only what they get in place of the 404 can change.
  const change = routeChange(kinds, requests, [former, next], older, newer);
  return { ...change, types: change.types.length > 0 ? ['action'] : [], lostRules: [], isTaken: false };
}

function routeChange(
  kinds: Kinds,
  requests: Requests,
  [former, latter]: readonly [Resolution, Resolution],
  older: Router,
  newer: Router,
): TrafficChange {
  const sideOf = (router: Router, resolution: Resolution): Side => ({
    ...resolution,
    answer: answerOf(kinds, router, requests, resolution),
  });
  const [before, after] = [sideOf(older, former), sideOf(newer, latter)];
  const isKept = before.route !== undefined && newer.has(before.route);
  const change = { requests, before, after, lostRules: [], isTaken: false };
  const [was, is] = [before.answer, after.answer];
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

  const [old, next] = [before.route.record, after.route.record];
  if (next.isExpected === true && old.isExpected !== true) return { ...change, types: ['added'] };
  const isOtherOwner = refKey(was.object) !== refKey(is.object);
  // An object's route stays the same in another table, such as that of a renamed listener.
  // So does one that moves between entry points with the same ports.
  const isHandedOff = old.entryPoint !== next.entryPoint;
  const isSameMatch = sameMatch(old, next) && (old.table === next.table || !isOtherOwner || isHandedOff);
  const isRemoved = !isSameMatch && !isKept && (older.has(after.route) || samePath(old, requests));
  const isSameRoute = isSameMatch && !isOtherOwner;
  // The networks of two routes are compared in pairs.
  const [oldValues, newValues] = [accessValueCount(was), accessValueCount(is)];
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
    ({ owner, record }) => owner === route.owner && sameMatch(record, route.record),
  );
  return others.length > 0 && others.every(({ record }) => !router.certificate(record.entryPoint, record.host));
}
