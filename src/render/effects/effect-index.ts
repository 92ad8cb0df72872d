import differences from 'sorted-btree/extended/diffAgainst.js';
import { type BTree, emptyTree, SEPARATOR } from '../../store/snapshot.js';
import { eventsAdded, type InstanceResult } from '../stages/instance-result.js';
import { type InstanceId, parseInstanceKey } from '../protocol/keys.js';
import type { EffectNews, ObjectEvent, StatusNews } from '../protocol/messages.js';
import type { ObjectRef } from '../protocol/objects.js';

/**
 * The results of the instances that have a status patch or Events, by object and then component. It is persistent, so
 * the time to compare two renders depends only on their differences.
 */
export type EffectIndex = BTree<InstanceResult>;

export const NO_EFFECTS: EffectIndex = emptyTree();

// sorted-btree is CommonJS, so its default export is nested.
const compareTrees = differences.default;

/** A session's copy-on-write view of the index. */
export class EffectDraft {
  #own: EffectIndex | undefined;

  constructor(private readonly base: EffectIndex) {}

  install(instance: string, before: InstanceResult | undefined, after: InstanceResult | undefined): void {
    if (after !== undefined && hasEffects(after)) this.#draft.set(effectKey(parseInstanceKey(instance)), after);
    else if (before !== undefined && hasEffects(before)) this.#draft.delete(effectKey(parseInstanceKey(instance)));
  }

  get #draft(): EffectIndex {
    return (this.#own ??= this.base.clone());
  }

  toIndex(): EffectIndex {
    return this.#own?.clone() ?? this.base;
  }
}

function hasEffects({ status, events }: InstanceResult): boolean {
  return status !== undefined || events.length > 0;
}

/** The component comes last, so that all entries of an object share a prefix. */
function effectKey({ source, namespace, name, component }: InstanceId): string {
  return [source, namespace, name, component].join(SEPARATOR);
}

export function refOf(key: string): ObjectRef {
  const [alias = '', namespace = '', name = ''] = key.split(SEPARATOR);
  return { alias, namespace, name };
}

/** The changed statuses and new Events between two renders. Without `before`, it returns all of them. */
export function effectNews(
  before: EffectIndex | undefined,
  after: EffectIndex,
  uidOf: (ref: ObjectRef) => string | undefined,
): EffectNews {
  const old = before ?? NO_EFFECTS;
  const events: ObjectEvent[] = [];
  const objects = new Map<string, ObjectRef>();
  const note = (key: string, was: InstanceResult | undefined, is: InstanceResult | undefined): void => {
    const ref = refOf(key);
    if (was?.status !== is?.status) objects.set(objectPrefix(ref), ref);
    for (const { denial, ...event } of eventsAdded(was, is)) {
      // A takeover denies another object.
      events.push({ ...ref, ...uidField(uidOf(ref)), ...event, ...(denial && !denial.takeover && { denial }) });
    }
  };
  compareTrees<string, InstanceResult, never>(
    old,
    after,
    (key, was) => note(key, was, undefined),
    (key, is) => note(key, undefined, is),
    note,
  );
  const statuses = [...objects.values()].flatMap((ref) => statusNews(ref, statusOf(old, ref), statusOf(after, ref)));
  return { whole: before === undefined, statuses, events };
}

function statusNews(ref: ObjectRef, was: string | undefined, is: string | undefined): readonly StatusNews[] {
  return was === is ? [] : [{ ...ref, patch: is }];
}

function uidField(uid: string | undefined): { readonly uid?: string } {
  return uid === undefined ? {} : { uid };
}

function objectPrefix({ alias, namespace, name }: ObjectRef): string {
  return [alias, namespace, name, ''].join(SEPARATOR);
}

/**
 * If several components patch an object's status, the first in canonical order wins as a whole. Merging their variants
 * could give a contradictory status.
 */
export function statusOf(index: EffectIndex, ref: ObjectRef): string | undefined {
  return resultsOf(index, ref).find(({ status }) => status !== undefined)?.status;
}

/** In the canonical order of their components. */
export function resultsOf(index: EffectIndex, ref: ObjectRef): readonly InstanceResult[] {
  const prefix = objectPrefix(ref);
  return index.getRange(prefix, `${prefix}\uffff`).map(([, result]) => result);
}
