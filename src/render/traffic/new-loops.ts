// The redirects that a change makes loop. A review denies an update that breaks its own requests, and warns of the others.
import type { Pausable } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import { type Answer, failureText } from '../protocol/traffic.js';
import { directRequests } from './affected-requests.js';
import { answerOf, type Kinds, matchOf } from './answer.js';
import { routeTitle, titleOf } from './impact.js';
import type { Outage } from './outages.js';
import { isLoop } from './redirect-target.js';
import { type Requests, type Route, Router } from './router.js';
import { type SearchResult, type Spend, withinSteps } from './step-limit.js';
import { type Difference, first, type TrafficDiff } from './traffic-index.js';
import { capped } from './warnings.js';

export interface NewLoop {
  readonly requests: Requests;
  readonly route: Route;
  readonly before: Answer | undefined;
  readonly after: Answer;
}

export function newLoops(kinds: Kinds, diff: TrafficDiff): Pausable<SearchResult<NewLoop>> {
  return withinSteps((spend) => search(kinds, diff, spend));
}

function* search(kinds: Kinds, { was, is, differences }: TrafficDiff, spend: Spend): Generator<readonly NewLoop[]> {
  const redirects = (name = ''): boolean =>
    first(is, 'backend', [name])?.record.actions?.some(({ location }) => location !== undefined) === true;
  const isSuspect = ({ kind, declaration, change }: Difference): boolean =>
    change !== 'removed' &&
    (kind === 'route'
      ? redirects(declaration.record.backends[0]?.name)
      : kind === 'backend' && redirects(declaration.record.name));
  const older = new Router(was, spend);
  const newer = new Router(is, spend);
  for (const requests of directRequests(differences.filter(isSuspect), older, newer)) {
    const { listener, route } = newer.resolve(requests);
    const after = answerOf(kinds, newer, requests, { listener, route });
    if (route === undefined || after === undefined || !isLoop(after.failure)) continue;
    const before = answerOf(kinds, older, requests, older.resolve(requests));
    yield isLoop(before?.failure) ? [] : [{ requests, route, before, after }];
  }
}

/** The first loop that stops requests of the object which worked. */
export function loopOutages(object: ObjectRef, loops: readonly NewLoop[]): readonly Outage[] {
  const isOwn = (answer: Answer | undefined): boolean =>
    answer !== undefined && refKey(answer.object) === refKey(object);
  const loop = loops.find(({ before, after }) => isOwn(before) && isOwn(after) && before?.failure === undefined);
  if (loop?.after.failure === undefined) return [];
  const { cause, fix } = loop.after.failure;
  const record = { field: loop.after.rule ?? 'spec', cause, ...(fix !== undefined && { fix }) };
  const reason = `${cause}; this would break ${routeTitle(matchOf(loop.requests))}`;
  return [{ fault: { kind: 'fault', owner: loop.route.owner, record }, reason }];
}

export function loopWarnings(loops: readonly NewLoop[]): readonly string[] {
  const messages = loops.flatMap(({ requests, after: { object, failure } }) =>
    failure ? `${titleOf(object)}: ${routeTitle(matchOf(requests))}: ${failureText(failure)}` : [],
  );
  return capped([...new Set(messages)].sort(), 'redirects loop');
}
