import { resolve } from 'node:path';
import { inNamespace } from '../../config/resources/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { valueAt } from '../../config/schema/schema-issues.js';
import type { ChangedObject } from '../../input/changed-objects.js';
import type { InputObject } from '../../input/read-input.js';
import type { Resources } from '../../input/resources.js';
import { type Skip, titleOf } from '../../input/summary.js';
import { acceptsOf } from '../../manifests/embedded-cluster.js';
import { placesOf } from '../../manifests/manifest-set.js';
import { type OfflineCluster, removal } from '../../manifests/offline-cluster.js';
import { refKey } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { hasSameContent, type Tree } from './tree.js';

export interface TreeChange {
  /** For a deletion, the old object. */
  readonly object: ChangedObject;
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  /** Storing these makes the change, and storing `undo` reverts it. */
  readonly writes: readonly ObjectChange[];
  readonly undo: readonly ObjectChange[];
}

export interface TreeChanges {
  /** In the order of review, which does not depend on the files. */
  readonly reviewed: readonly TreeChange[];
  /** What the API server would store without calling the webhook. */
  readonly unreviewed: readonly ObjectChange[];
  readonly skipped: readonly Skip[];
}

/**
 * The oldest object wins a conflict, but files rarely have a creationTimestamp. An existing object without one counts as
 * newer than those with one, as in `review`, and an object that the change creates is newer still.
 * The shipped templates know the first year (features/host-ownership/claims.ts).
 */
const EXISTING = '9998-01-01T00:00:00Z';
const CREATED = '9999-01-01T00:00:00Z';

/** Adds the old tree to the cluster of `resources`, and returns the changes that lead from there to the new tree. */
export function prepareChanges(old: Tree, next: Tree, resources: Resources, config: RenderConfig): TreeChanges {
  const { cluster } = resources;
  const accepts = acceptsOf(inNamespace(ownNamespace(undefined), config.watchedResources));
  const places = (object: InputObject): readonly ObjectChange[] =>
    object.name === '' ? [] : placesOf(object, accepts);
  // `--resources` may contain the new tree, whose objects do not exist yet.
  const newFiles = new Set([...next.objects.values()].map(({ file }) => resolve(file)));
  cluster.apply(resources.objects.flatMap((one) => (newFiles.has(resolve(one.file)) ? places(one).map(removal) : [])));
  const existing = [...old.objects].filter(([, object]) => object.rejection === undefined);
  storeExisting(cluster, [...old.supporting, ...existing.flatMap(([, object]) => places(object))]);

  const stored = (place: ObjectChange): ObjectChange => cluster.get(place) ?? removal(place);
  const aged = <T extends { text: string | undefined }>(value: T, at: readonly ObjectChange[]): T =>
    withCreationTime(value, creationTimeOf(at[0] && cluster.get(at[0])) ?? CREATED);
  const changeOf = (before: ChangedObject | undefined, after: ChangedObject): TreeChange => {
    const oldPlaces = before === undefined ? [] : places(before);
    const object = aged(after, [...oldPlaces, ...places(after)]);
    const writes = replace(oldPlaces, places(object));
    const undo = writes.map(stored);
    const exists = before !== undefined || undo.some(({ text }) => text !== undefined);
    return { object, operation: exists ? 'UPDATE' : 'CREATE', writes, undo };
  };
  const applied = [...next.objects]
    .filter(([identity, object]) => !hasSameContent(object, old.objects.get(identity)))
    .sort(inApplyOrder)
    .map(([identity, object]) => changeOf(old.objects.get(identity), object));
  const deleted = existing
    .filter(([identity, { name }]) => !next.objects.has(identity) && name !== '')
    .sort((a, b) => inApplyOrder(b, a))
    .map(([, object]): TreeChange => {
      return { object, operation: 'DELETE', writes: places(object).map(removal), undo: places(object).map(stored) };
    });
  const all = [...applied, ...deleted];
  const supporting = replace(
    old.supporting,
    next.supporting.map((place) => aged(place, [place])),
  );
  const ignored = all.filter((change) => !isReviewed(change));
  return {
    reviewed: all.filter(isReviewed),
    unreviewed: [...supporting, ...ignored.flatMap(({ writes }) => writes)],
    skipped: ignored.map(({ object }) => ({ subject: titleOf(object), reason: object.skipped ?? '' })),
  };
}

/** An object of the old tree replaces one of `--resources`, but keeps its age. */
function storeExisting(cluster: OfflineCluster, places: readonly ObjectChange[]): void {
  const aged = (place: ObjectChange): ObjectChange =>
    withCreationTime(place, creationTimeOf(cluster.get(place)) ?? creationTimeOf(place) ?? EXISTING);
  cluster.apply([...cluster.objects(), ...places].map(aged));
}

function isReviewed({ object: { rejection, skipped } }: TreeChange): boolean {
  return rejection !== undefined || skipped === undefined;
}

/** Classes come first and routes last, so that no object is reviewed before its owner exists. */
function inApplyOrder([left, a]: [string, ChangedObject], [right, b]: [string, ChangedObject]): number {
  const rankOf = ({ kind, rank }: ChangedObject): number =>
    ({ IngressClass: -1, Service: -0.5, Secret: -0.5 })[kind] ?? rank;
  return rankOf(a) - rankOf(b) || (left < right ? -1 : 1);
}

function replace(before: readonly ObjectChange[], after: readonly ObjectChange[]): readonly ObjectChange[] {
  return [...new Map([...before.map(removal), ...after].map((place) => [refKey(place), place])).values()];
}

function creationTimeOf(place: ObjectChange | undefined): string | undefined {
  const time = valueAt(JSON.parse(place?.text ?? '{}'), ['metadata', 'creationTimestamp']);
  return typeof time === 'string' ? time : undefined;
}

function withCreationTime<T extends { text: string | undefined }>(value: T, creationTimestamp: string): T {
  const object = JSON.parse(value.text ?? '{}') as { metadata?: object };
  return { ...value, text: JSON.stringify({ ...object, metadata: { ...object.metadata, creationTimestamp } }) };
}
