import type { BodyCache } from '../../store/body-cache.js';
import { identityOf, isOlder, isReference, type StoredObject } from '../../store/canonical.js';
import type { ObjectEdit } from '../../store/object-store.js';
import { findKey } from '../protocol/keys.js';
import type { Need } from '../protocol/need.js';

/** Abandons the run until the main thread has fetched what is needed. */
type Suspend = (needs: readonly Need[]) => never;

/**
 * A session's view of on-demand stores. Their snapshots hold only references. A body that has been read stays pinned
 * until the session ends.
 */
export class PinnedBodies {
  readonly #read = new Map<StoredObject, StoredObject>();
  readonly #requested = new Map<string, { readonly alias: string; readonly reference: StoredObject }>();

  constructor(
    private readonly aliases: ReadonlySet<string>,
    private readonly cache: BodyCache,
  ) {}

  /** Replaces references with bodies. Suspends once for all that are missing. */
  withBodies(alias: string, objects: readonly StoredObject[], suspend: Suspend): readonly StoredObject[] {
    if (!this.aliases.has(alias)) return objects;
    const needs: Need[] = [];
    const withBodies = objects.map((object) => {
      const { namespace, name } = identityOf(object);
      const key = findKey(alias, namespace, name);
      const body = this.#bodyOf(key, object);
      if (body !== undefined) return body;
      this.#requested.set(key, { alias, reference: object });
      needs.push({ kind: 'object', key, alias, namespace, name });
      return object;
    });
    return needs.length > 0 ? suspend(needs) : Object.freeze(withBodies);
  }

  /** An object under review, or the accepted revision of a quarantined one, is already a body. */
  #bodyOf(key: string, object: StoredObject): StoredObject | undefined {
    if (!isReference(object)) return object;
    const body = this.#read.get(object) ?? this.cache.read(key, object);
    if (body !== undefined) this.#read.set(object, body);
    return body;
  }

  /**
   * Edits for the objects that had changed or were deleted by the time their bodies were fetched. The session applies
   * them, so that a reference and its body always have the same version.
   */
  takeChanged(): readonly { readonly alias: string; readonly edit: ObjectEdit }[] {
    const changed = [...this.#requested].flatMap(([key, { alias, reference }]) => {
      const newest = this.cache.newest(key);
      if (newest === undefined || isOlder(newest.reference, reference)) return [];
      return [{ alias, edit: { ...identityOf(reference), object: newest.reference } }];
    });
    this.#requested.clear();
    return changed;
  }
}
