// Compares what two configurations serve. Each has its own render thread, so one sends its declarations to the other.
import type { StoredObject } from '../../store/canonical.js';
import { runToEnd } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import { type ObjectRef, refOf } from '../protocol/objects.js';
import type { RouteLoss, RouteLosses, ServedTraffic } from '../protocol/traffic.js';
import { type Kinds, objectOf } from './answer.js';
import { compareServedTraffic, type TrafficChange } from './compare.js';
import type { Declaration } from './declaration.js';
import { impactOf } from './impact.js';
import { diffOf, isPrimaryKey, NO_TRAFFIC, TrafficDraft, type TrafficIndex } from './traffic-index.js';

/** Enough if every route of a large cluster changes. Costly regular expressions cannot block the thread for long. */
const MAX_STEPS = 5_000_000;

/** The accepted root of this thread. */
export interface OwnTraffic {
  readonly kinds: Kinds;
  readonly traffic: TrafficIndex;
  readonly find: (object: ObjectRef) => StoredObject | undefined;
}

interface Exported {
  readonly watchedResources: Kinds['watchedResources'];
  readonly declarations: readonly Declaration[];
  /** By `refKey` of each object that has a declaration. */
  readonly revisions: readonly (readonly [string, string])[];
}

export interface OtherTraffic {
  /** Those of both configurations. */
  readonly kinds: Kinds;
  readonly traffic: TrafficIndex;
  readonly revisions: ReadonlyMap<string, string>;
}

export function exportTraffic({ kinds, traffic, find }: OwnTraffic): ServedTraffic {
  const declarations = traffic.toArray().flatMap(([key, declaration]) => (isPrimaryKey(key) ? [declaration] : []));
  const objects = declarations.map((declaration) => objectOf(kinds, declaration));
  const revisions = new Map(objects.map((object) => [refKey(object), revisionOf(find(object))]));
  const watchedResources = kinds.watchedResources.map(({ alias, kind }) => ({ alias, kind }));
  return JSON.stringify({ watchedResources, declarations, revisions: [...revisions] } satisfies Exported);
}

export function importTraffic(text: ServedTraffic, own: Kinds): OtherTraffic {
  const { watchedResources, declarations, revisions } = JSON.parse(text) as Exported;
  const draft = new TrafficDraft(NO_TRAFFIC);
  draft.install([], declarations);
  return {
    kinds: { watchedResources: [...own.watchedResources, ...watchedResources] },
    traffic: draft.toIndex(),
    revisions: new Map(revisions),
  };
}

/** Whether both configurations have rendered the same revision of an object. */
export function isSameRevision({ revisions }: OtherTraffic, own: OwnTraffic, object: ObjectRef): boolean {
  return revisions.get(refKey(object)) === revisionOf(own.find(object));
}

/**
 * An object loses nothing to this configuration if the two have not rendered the same revision of it. Then its owner has
 * changed or deleted it, or the operator has stopped watching it or its Gateway.
 * @param edited The objects that change together with the configuration, so that their effect counts as its own.
 */
export function routeLosses(other: OtherTraffic, own: OwnTraffic, edited: readonly ObjectRef[]): RouteLosses {
  const { kinds, traffic } = other;
  const editedKeys = new Set(edited.map(refKey));
  const isUnchanged = (object: ObjectRef): boolean =>
    editedKeys.has(refKey(object)) || isSameRevision(other, own, object);
  const diff = diffOf(traffic, own.traffic, isUnchanged);
  const { found, isComplete } = runToEnd(compareServedTraffic(kinds, diff, undefined, MAX_STEPS));
  const losses = found.filter(isHeld).flatMap((change): RouteLoss[] => {
    const { route, listener, answer } = change.before;
    const owners = [route ?? [], listener ?? []].flat().map((declaration) => objectOf(kinds, declaration));
    if (answer === undefined || !owners.every(isUnchanged)) return [];
    const impact = impactOf(change);
    return [{ object: refOf(answer.object), route: impact.route, summary: impact.summary }];
  });
  return { losses, isComplete };
}

function isHeld({ before, after, worked, isLost, isTaken }: TrafficChange): boolean {
  if (!worked || before.answer === undefined) return false;
  if (after.answer === undefined || after.answer.failure !== undefined) return isLost;
  // A broader route is meant to give way to one that is served now.
  return !isTaken && refKey(before.answer.object) !== refKey(after.answer.object);
}

function revisionOf(object: StoredObject | undefined): string {
  if (object === undefined) return 'absent';
  const { uid, generation } = (object['metadata'] ?? {}) as { readonly uid?: unknown; readonly generation?: unknown };
  return JSON.stringify([uid, generation]);
}
