import type { BodyCache } from '../../store/body-cache.js';
import { identityOf, isOlder, isReference, type StoredObject } from '../../store/canonical.js';
import type { ObjectEdit } from '../../store/object-store.js';
import { findKey } from '../protocol/keys.js';
import type { Need } from '../protocol/need.js';

/** How a read ends that can't be answered now. */
type Suspend = (needs: readonly Need[]) => never;

/**
 * What a session sees of on-demand stores: their references are pinned with all other snapshots, and a body that was read
 * stays as it is until the session ends.
 */
export class PinnedBodies {
  readonly #read = new Map<StoredObject, StoredObject>();
  readonly #asked = new Map<string, { readonly alias: string; readonly reference: StoredObject }>();

  constructor(
    private readonly aliases: ReadonlySet<string>,
    private readonly cache: BodyCache,
  ) {}

  /** The objects with their bodies; suspends with all that are missing. */
  whole(alias: string, objects: readonly StoredObject[], suspend: Suspend): readonly StoredObject[] {
    if (!this.aliases.has(alias)) return objects;
    const needs: Need[] = [];
    const whole = objects.map((object) => {
      const { namespace, name } = identityOf(object);
      const key = findKey(alias, namespace, name);
      const body = this.#bodyOf(key, object);
      if (body !== undefined) return body;
      this.#asked.set(key, { alias, reference: object });
      needs.push({ kind: 'object', key, alias, namespace, name });
      return object;
    });
    return needs.length > 0 ? suspend(needs) : Object.freeze(whole);
  }

  /** An object under review, or an older one that is served in its place, is whole already. */
  #bodyOf(key: string, object: StoredObject): StoredObject | undefined {
    if (!isReference(object)) return object;
    const body = this.#read.get(object) ?? this.cache.read(key, object);
    if (body !== undefined) this.#read.set(object, body);
    return body;
  }

  /**
   * Objects that had become another version, or were gone, when their bodies were read: the session goes on with them as they
   * are now, so that reference and body are never of two versions.
   */
  takeMoved(): readonly { readonly alias: string; readonly edit: ObjectEdit }[] {
    const moved = [...this.#asked].flatMap(([key, { alias, reference }]) => {
      const newest = this.cache.newest(key);
      if (newest === undefined || isOlder(newest.reference, reference)) return [];
      return [{ alias, edit: { ...identityOf(reference), object: newest.reference } }];
    });
    this.#asked.clear();
    return moved;
  }
}
