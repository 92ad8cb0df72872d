// With requiredProtection on, no change lets a client without credentials reach a Pod.
import { setTimeout as delay } from 'node:timers/promises';
import type { Verdict } from '../../../bench/review-request.js';
import { keyOf } from '../objects.js';
import type { Reply } from './connection.js';
import { type Fixtures, parentObjects, routeObjects } from './manifests.js';
import type { Request } from './requests.js';
import type { Peer } from './rules.js';
import { aliasOf, DOMAIN, hostOf, LISTENERS, ownPath, type State } from './state.js';

/** One a second. The server reviews no deletion while other reviews wait, and a write may wait ten times for 25 seconds. */
const MAX_REVIEWS = 250;
export const PROTECTION = { hosts: [`*.${DOMAIN}`], except: [`*.${DOMAIN}/pub`] };
export const EXPOSURES_DENIED = 'changes that were denied for required protection, and stored anyway';
export const CHANGES_ADMITTED = 'changes that were admitted under required protection';

interface Place {
  readonly entry: Peer['entry'];
  readonly host: string;
  readonly path: string;
}

interface Change {
  readonly object: object;
  readonly action: 'write' | 'delete';
}

export interface Tester {
  readonly fixtures: Fixtures;
  review(object: object, action: 'write' | 'delete'): Promise<Verdict>;
  send(request: Request): Promise<Reply>;
}

/** What the review of a step says. Undefined unless the step changes exactly one object. */
export async function reviewOf(
  tester: Tester,
  before: State,
  after: State,
): Promise<{ isDenied: boolean; fault?: string } | undefined> {
  const [change, ...more] = changesBetween(before, after, tester.fixtures);
  if (change === undefined || more.length > 0) return undefined;
  const { allowed, message = '' } = await verdictOn(tester, change);
  const [, host] = /requiredProtection lists (\S+),/.exec(message.replace(/\s+/g, ' ')) ?? [];
  if (allowed || host === undefined) return { isDenied: false };
  const { kind } = change.object as { kind: string };
  const isNamed = /Ingress|Route/.test(kind) && JSON.stringify(change.object).includes(DOMAIN);
  return { isDenied: true, ...(!isNamed && { fault: `${keyOf(change.object)} names no listed host: ${message}` }) };
}

/** A request without credentials that a Pod has answered, if there is one. */
export async function exposureOf(tester: Tester, state: State): Promise<string | undefined> {
  for (const { entry, host, path } of ownPlaces(state)) {
    const client = { entry, address: 0, isStranger: true, hasToken: false } as const;
    const { pod } = await tester.send({ client, method: 'GET', host, servername: host, path, headers: [] });
    if (pod !== undefined) return `a stranger reached ${pod} with ${host}${path} at ${entry}`;
  }
  return undefined;
}

/** In a burst, the server admits a deletion without a review, and says so. That answer is no verdict, so the test asks again. */
async function verdictOn(tester: Tester, { object, action }: Change): Promise<Verdict> {
  for (let attempt = 0; attempt < MAX_REVIEWS; attempt++) {
    const verdict = await tester.review(object, action);
    const isUnchecked = verdict.warnings.some((warning) => warning.startsWith('admitted without a check'));
    if (action !== 'delete' || !isUnchecked) return verdict;
    await delay(1_000);
  }
  throw new Error(`the deletion of ${keyOf(object)} was not reviewed in ${MAX_REVIEWS} attempts`);
}

function changesBetween(before: State, after: State, fixtures: Fixtures): Change[] {
  const objectsOf = (state: State): Map<string, object> => {
    const all = [
      ...parentObjects(state, fixtures),
      ...state.routes.flatMap((one) => routeObjects(state, one, fixtures)),
    ];
    return new Map(all.map((object) => [keyOf(object), object]));
  };
  const old = objectsOf(before);
  const next = objectsOf(after);
  const written = [...next].filter(([key, object]) => JSON.stringify(old.get(key)) !== JSON.stringify(object));
  const deleted = [...old].filter(([key]) => !next.has(key));
  // Another controller's policy is an object too.
  const policiesOf = ({ routes }: State): string =>
    routes
      .filter(({ flaw }) => flaw === 'foreign policy')
      .map(({ name }) => name)
      .join();
  if (policiesOf(before) !== policiesOf(after)) return [];
  return [
    ...written.map(([, object]) => ({ object, action: 'write' as const })),
    ...deleted.map(([, object]) => ({ object, action: 'delete' as const })),
  ];
}

/** A TCP listener has no hosts, and a stranger has no client certificate. */
function entriesOf({ ports, routes }: State): Peer['entry'][] {
  const isTcp = (port: number): boolean => routes.some((route) => route.kind === 'TCPRoute' && route.port === port);
  return [
    'http',
    'https',
    ...ports.filter((port) => port !== LISTENERS.mutualTls && port !== LISTENERS.tcp && !isTcp(port)),
  ];
}

function ownPlaces(state: State): Place[] {
  const hosts = [hostOf(state), aliasOf(state), hostOf(state).replace('shop', 'other')];
  return entriesOf(state).flatMap((entry) =>
    hosts.flatMap((host) => state.routes.map((route) => ({ entry, host, path: `${ownPath(route)}/x` }))),
  );
}
