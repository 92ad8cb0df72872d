// The impacts that an author or another object's owner has to hear about (docs/concepts/traffic-impact.md#warnings).
import { runToEnd } from '../../util/pausable.js';
import type { ObjectEvent } from '../protocol/messages.js';
import { type ObjectRef, refOf } from '../protocol/objects.js';
import type { NamedObject } from '../protocol/traffic.js';
import { type Kinds, objectOf } from './answer.js';
import { compareServedTraffic, type TrafficChange } from './compare.js';
import { routesTitle, titleOf } from './impact.js';
import { diffOf, type TrafficIndex } from './traffic-index.js';

interface Loss {
  readonly object: NamedObject;
  readonly message: string;
}

/** Warnings of one kind beyond this number are only counted. */
const MAX_LISTED = 3;

export const INCOMPLETE_WARNING =
  'not all routes were compared, because the change affects too many routes or costly regular expressions: ' +
  'the rest may lose traffic, TLS or access rules without a warning; rendergate diff compares all of them';

export function trafficWarnings(kinds: Kinds, changes: readonly TrafficChange[]): readonly string[] {
  const notable = changes.filter((change) => !leavesCatchAll(change));
  const withoutTls = notable.filter(
    ({ types, after }) => types.includes('tls-removed') && !(after.route && types.includes('removed')),
  );
  return [
    capped(changes.flatMap(closedWarning), 'entry points lose their route'),
    capped(
      lossesOf(kinds, changes).map(({ message }) => message),
      'objects lose traffic',
    ),
    capped(summarize(withoutTls, tlsWarning), 'objects lose TLS'),
    capped(
      summarize(
        notable.filter(({ lostRules }) => lostRules.length > 0),
        accessWarning,
      ),
      'objects lose access rules',
    ),
  ].flat();
}

function closedWarning({ requests, before: { route, answer }, after }: TrafficChange): string[] {
  if (route?.record.isRequired !== true || answer === undefined || after.route !== undefined) return [];
  return [`${requests.entryPoint} leads to ${titleOf(answer.object)}: without it, connections are closed`];
}

/** An Event for each object that loses requests from one render to the next. */
export function lossEvents(
  kinds: Kinds,
  before: TrafficIndex,
  after: TrafficIndex,
  uidOf: (object: ObjectRef) => string | undefined,
): readonly ObjectEvent[] {
  const { found } = runToEnd(compareServedTraffic(kinds, diffOf(before, after)));
  return lossesOf(kinds, found).map(({ object, message }) => {
    const uid = uidOf(object);
    return { ...refOf(object), ...(uid !== undefined && { uid }), type: 'Warning', reason: 'TrafficTaken', message };
  });
}

/** One entry for each object that loses requests to another, although it still asks for them. */
function lossesOf(kinds: Kinds, changes: readonly TrafficChange[]): readonly Loss[] {
  const taken = changes.filter(
    (change) => change.isTaken && !leavesCatchAll(change) && !leavesOwnWildcard(kinds, change),
  );
  return groups(taken, (change) => lossWarning(kinds, change)).flatMap(({ members: [first], message }) =>
    first?.before.answer === undefined ? [] : [{ object: first.before.answer.object, message }],
  );
}

/** A route for any host is there for the hosts that nobody else serves, so serving a new one is an ordinary change. */
function leavesCatchAll({ requests, before, isTaken }: TrafficChange): boolean {
  return isTaken && before.route?.record.host === '*' && requests.host !== '*';
}

/** The same holds for a wildcard, within its namespace. */
function leavesOwnWildcard(kinds: Kinds, { requests, before, after }: TrafficChange): boolean {
  const [host = '', winner] = [before.route?.record.host, after.route ?? after.listener];
  if (!host.startsWith('*') || host === requests.host || winner === undefined) return false;
  return objectOf(kinds, winner).namespace === before.answer?.object.namespace;
}

/** The text before and after the routes in a message. Undefined if there is nothing to say. */
type Wording = readonly [string, string] | undefined;

function lossWarning(kinds: Kinds, { before, after }: TrafficChange): Wording {
  const winner = after.route ?? after.listener;
  if (before.answer === undefined || winner === undefined) return undefined;
  const [loser, title] = [titleOf(before.answer.object), titleOf(objectOf(kinds, winner))];
  if (after.route !== undefined) return [`${loser} loses `, ` to ${title}`];
  const field = winner.record.field === undefined ? '' : `${winner.record.field} of `;
  const outcome = after.listener?.record.isStream === true ? 'closes its connections' : 'answers 404';
  return [`${loser} loses `, `: ${field}${title} takes the host, and ${outcome}`];
}

function tlsWarning({ before: { answer } }: TrafficChange): Wording {
  return answer && [`${titleOf(answer.object)}: `, ' will no longer be served over TLS'];
}

/** The values of a rule are left out, because they may be another tenant's. */
function accessWarning({ before, after, types, lostRules }: TrafficChange): Wording {
  if (before.answer === undefined || after.answer === undefined) return undefined;
  const rules = lostRules.map(({ type }) => type).join(' and ');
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
    const group = byWording.get(words.join()) ?? { words, members: [] };
    byWording.set(words.join(), group);
    group.members.push(change);
  }
  const sorted = [...byWording].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, group]) => group);
  return sorted.map(({ words, members }) => ({ members, message: words.join(routesTitle(members)) }));
}

export function capped(messages: readonly string[], rest: string): readonly string[] {
  if (messages.length <= MAX_LISTED + 1) return messages;
  return [...messages.slice(0, MAX_LISTED), `${messages.length - MAX_LISTED} more ${rest}`];
}
