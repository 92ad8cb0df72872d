// The impacts that an author or another object's owner has to hear about (docs/concepts/traffic-impact.md#lost-requests).
import { runToEnd } from '../../util/pausable.js';
import type { ObjectEvent } from '../protocol/messages.js';
import { refKey } from '../protocol/keys.js';
import { type ObjectRef, refOf } from '../protocol/objects.js';
import type { Answer, NamedObject } from '../protocol/traffic.js';
import { type Kinds, matchOf, objectOf } from './answer.js';
import { compareServedTraffic, leavesAnyHost, type TrafficChange } from './compare.js';
import { exposedRoutes } from './exposures.js';
import { routesTitle, routeTitle, ruleName, titleOf } from './impact.js';
import { isLoop } from './redirect-target.js';
import { diffOf, type TrafficDiff, type TrafficIndex } from './traffic-index.js';

interface Loss {
  readonly object: NamedObject;
  readonly message: string;
}

export interface TrafficWarnings {
  readonly messages: readonly string[];
  /** The objects that lose traffic. */
  readonly losers: readonly NamedObject[];
}

/** Warnings of one kind beyond this number are only counted. */
const MAX_LISTED = 3;

export const INCOMPLETE_WARNING =
  'not all routes were compared, because the change affects too many routes or costly regular expressions: ' +
  'the rest may lose traffic, TLS or access rules without a warning; rendergate diff compares all of them';

/** @param isUnready Whether requests go to a Service without ready endpoints now, and did not before. */
export function trafficWarnings(
  kinds: Kinds,
  changes: readonly TrafficChange[],
  isUnready: (change: TrafficChange) => boolean,
): TrafficWarnings {
  const lossWording = (change: TrafficChange): Wording =>
    lostWarning(kinds, change) ?? (isUnready(change) ? unreadyWarning(change) : takenWarning(kinds, change));
  const losses = lossesOf(changes, lossWording);
  const withoutTls = lossesOf(changes.filter(losesTls), tlsWarning);
  const messagesOf = (all: readonly Loss[]): readonly string[] => all.map(({ message }) => message);
  const withoutRules = changes.filter((change) => change.lostRules.length > 0 && !leavesAnyHost(change));
  const messages = [
    capped(changes.flatMap(closedWarning), 'entry points lose their route'),
    capped(messagesOf(losses), 'objects lose traffic'),
    capped(messagesOf(withoutTls), 'objects lose TLS'),
    capped(summarize(withoutRules, accessWarning), 'objects lose access rules'),
  ];
  return { messages: messages.flat(), losers: [...losses, ...withoutTls].map(({ object }) => object) };
}

/** An object that removes its own route loses that route's TLS too, which needs no warning. */
function losesTls({ types, after, worked, isWithdrawn }: TrafficChange): boolean {
  return worked && types.includes('tls-removed') && !(isWithdrawn && after.route && types.includes('removed'));
}

function closedWarning({ requests, before: { route, answer }, after }: TrafficChange): string[] {
  if (route?.record.isRequired !== true || answer === undefined || after.route !== undefined) return [];
  return [`${requests.entryPoint} leads to ${titleOf(answer.object)}: without it, connections are closed`];
}

/** One for each object that leaves an internal entry point for a public one. */
export function exposureWarnings(kinds: Kinds, diff: TrafficDiff): readonly string[] {
  const byOwner = Map.groupBy(exposedRoutes(diff), ([{ owner }]) => owner);
  return [...byOwner.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const [route, from] = first;
    const routes = routeTitle(matchOf(route.record)) + (others.length > 0 ? ` and ${others.length} more` : '');
    return `${titleOf(objectOf(kinds, route))}: ${routes} will be exposed at a public address; it was only on ${from}`;
  });
}

/** An Event for each object that loses requests from one render to the next. */
export function lossEvents(
  kinds: Kinds,
  before: TrafficIndex,
  after: TrafficIndex,
  uidOf: (object: ObjectRef) => string | undefined,
): readonly ObjectEvent[] {
  const { found } = runToEnd(compareServedTraffic(kinds, diffOf(before, after)));
  // An object whose routes fail or disappear gets the cause from its templates.
  const taken = found.filter((change) => change.isTaken && !leavesAnyHost(change) && !leavesOwnWildcard(kinds, change));
  const wording = (change: TrafficChange): Wording =>
    lostWarning(kinds, change) ??
    (losesTls(change) && change.isLost ? tlsWarning(change) : takenWarning(kinds, change));
  return lossesOf(taken, wording).map(({ object, message }) => {
    const uid = uidOf(object);
    return { ...refOf(object), ...(uid !== undefined && { uid }), type: 'Warning', reason: 'TrafficTaken', message };
  });
}

function lossesOf(changes: readonly TrafficChange[], wording: (change: TrafficChange) => Wording): readonly Loss[] {
  return groups(changes, wording).flatMap(({ members: [first], message }) =>
    first?.before.answer === undefined ? [] : [{ object: first.before.answer.object, message }],
  );
}

/** Within its namespace, a wildcard is there for the hosts that nobody else serves. */
function leavesOwnWildcard(kinds: Kinds, { requests, before, after }: TrafficChange): boolean {
  const host = before.route?.record.host ?? '';
  const winner = after.route ?? after.listener;
  if (!host.startsWith('*') || host === requests.host || winner === undefined) return false;
  return objectOf(kinds, winner).namespace === before.answer?.object.namespace;
}

/** The text before and after the routes in a message. Undefined if there is nothing to say. */
type Wording = readonly [string, string] | undefined;

/** Every lost request has this warning or that of `tlsWarning`. A failure's cause is left out: it may be another tenant's. */
function lostWarning(kinds: Kinds, change: TrafficChange): Wording {
  const { before, after, isLost } = change;
  if (!isLost || before.answer === undefined || losesTls(change)) return undefined;
  const effect = after.answer === undefined ? whyUnrouted(kinds, change) : whoFails(before.answer, after.answer);
  return [`${titleOf(before.answer.object)} loses `, `: ${effect}`];
}

function whyUnrouted(kinds: Kinds, { before, after, isTaken }: TrafficChange): string {
  const isStream = (after.listener ?? before.listener)?.record.isStream === true;
  const { handoff, listener } = after;
  if (isTaken && handoff !== undefined && handoff.record.host !== '*' && before.handoff === undefined)
    return `${titleOf(objectOf(kinds, handoff))} takes the host, and answers 404`;
  if (!isTaken || listener === undefined)
    return isStream ? 'no route will take the connections' : 'no route will take the requests';
  const field = listener.record.field === undefined ? '' : `${listener.record.field} of `;
  const outcome = isStream ? 'closes its connections' : 'answers 404';
  return `${field}${titleOf(objectOf(kinds, listener))} takes the host, and ${outcome}`;
}

function whoFails(before: Answer, { object, rule, backends, failure }: Answer): string {
  const share = backends.some((backend) => backend.failure === undefined) ? 'some of the' : 'the';
  const outcome = isLoop(failure) ? 'be redirected in a loop' : `get a ${failure?.status}`;
  const effect = failure?.status === undefined ? 'connections will be closed' : `requests will ${outcome}`;
  if (refKey(object) === refKey(before.object)) return `${share} ${effect}`;
  return `${share} ${effect}, because of ${rule === undefined ? '' : `${rule} of `}${titleOf(object)}`;
}

function unreadyWarning({ before, after }: TrafficChange): Wording {
  if (before.answer === undefined || after.answer === undefined) return undefined;
  const effect = `the requests will get a 503 until the Service of ${titleOf(after.answer.object)} has a ready endpoint`;
  return [`${titleOf(before.answer.object)} loses `, `: ${effect}`];
}

/** For requests that still work. */
function takenWarning(kinds: Kinds, change: TrafficChange): Wording {
  const { before, after, isTaken } = change;
  if (!isTaken || leavesAnyHost(change) || leavesOwnWildcard(kinds, change)) return undefined;
  if (before.answer === undefined || after.answer === undefined) return undefined;
  return [`${titleOf(before.answer.object)} loses `, ` to ${titleOf(after.answer.object)}`];
}

function tlsWarning({ before: { answer }, after }: TrafficChange): Wording {
  const effect =
    after.answer?.certificate === undefined
      ? 'will no longer be served over TLS'
      : 'will get a TLS certificate for other hosts';
  return answer && [`${titleOf(answer.object)}: `, ` ${effect}`];
}

/** The values of a rule are left out, because they may be another tenant's. */
function accessWarning({ before, after, types, lostRules }: TrafficChange): Wording {
  if (before.answer === undefined || after.answer === undefined) return undefined;
  const rules = lostRules.map(ruleName).join(' and ');
  const verb = types.includes('removed') ? 'fall through' : 'go';
  const isSameRoute = !types.includes('removed') && !types.includes('owner');
  const effect = isSameRoute
    ? ` will no longer have the ${rules}`
    : ` will ${verb} to ${titleOf(after.answer.object)}, without the ${rules}`;
  return [`${titleOf(before.answer.object)}: `, effect];
}

function summarize(changes: readonly TrafficChange[], wording: (change: TrafficChange) => Wording): string[] {
  return groups(changes, wording).map(({ message }) => message);
}

/** Changes with the same wording share a message. */
function groups(
  changes: readonly TrafficChange[],
  wording: (change: TrafficChange) => Wording,
): { members: TrafficChange[]; message: string }[] {
  const byWording = new Map<string, { words: readonly [string, string]; members: TrafficChange[] }>();
  for (const change of changes) {
    const words = wording(change);
    if (words === undefined) continue;
    const group = byWording.getOrInsertComputed(words.join(), () => ({ words, members: [] }));
    group.members.push(change);
  }
  const sorted = [...byWording].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
  return sorted.map(({ words, members }) => ({ members, message: words.join(routesTitle(members)) }));
}

export function capped(messages: readonly string[], rest: string): readonly string[] {
  if (messages.length <= MAX_LISTED + 1) return messages;
  return [...messages.slice(0, MAX_LISTED), `${messages.length - MAX_LISTED} more ${rest}`];
}
