import type { RenderConfig } from '../../config/render-config.js';
import type { BodyCache } from '../../store/body-cache.js';
import {
  compileDropped,
  ingest,
  IngestError,
  ingestReference,
  isReference,
  type StoredObject,
} from '../../store/canonical.js';
import { ObjectStore, type StoreChange } from '../../store/object-store.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { findKey, objectLabel, refKey } from '../protocol/keys.js';
import type { ObjectAnswer } from '../protocol/need.js';
import type { ListedPart, ObjectChange, ObjectRef } from '../protocol/objects.js';

/** Store revisions by alias that a render has seen. */
export type Cursors = ReadonlyMap<string, number>;

export type ChangeReading =
  | { readonly kind: 'exact'; readonly changes: readonly StoreChange[] }
  | { readonly kind: 'gap'; readonly alias: string };

const GONE = { reference: undefined, body: undefined };

/** One store for each watched resource of the configuration. */
export class StoreSet {
  readonly #stores = new Map<string, ObjectStore>();
  readonly #dropped = new Map<string, ReturnType<typeof compileDropped>>();
  #absent: ReadonlySet<string> = new Set();

  readonly #onDemand = new Set<string>();

  constructor(
    config: RenderConfig,
    private readonly bodies: BodyCache,
  ) {
    for (const { alias, indexBy, ignoreFields, store } of config.watchedResources) {
      if (store === 'onDemand') this.#onDemand.add(alias);
      this.#stores.set(alias, new ObjectStore(alias, indexBy));
      this.#dropped.set(alias, compileDropped(ignoreFields));
    }
  }

  /** The aliases of optional resources that the API server does not know. A change creates a new set. */
  get absent(): ReadonlySet<string> {
    return this.#absent;
  }

  /** Throws IngestError if the text is not a valid object of this alias. */
  parse(alias: string, text: string): StoredObject {
    const dropped = this.#dropped.get(alias);
    if (dropped === undefined) throw new IngestError(`belongs to no watched resource (${alias})`);
    return ingest(text, dropped);
  }

  watches(alias: string): boolean {
    return this.#stores.has(alias);
  }

  store(alias: string): ObjectStore {
    const store = this.#stores.get(alias);
    if (store === undefined) throw new IngestError(`belongs to no watched resource (${alias})`);
    return store;
  }

  /**
   * Returns a message for each invalid object. Its older revision is removed too, because a restarted replica would not
   * have it.
   */
  apply(changes: readonly ObjectChange[]): readonly string[] {
    const refused: string[] = [];
    for (const change of changes) {
      try {
        this.#applyOne(change);
      } catch (error) {
        if (!(error instanceof IngestError)) throw error;
        const { alias, namespace, name } = change;
        this.#stores.get(alias)?.remove(namespace, name);
        refused.push(`${objectLabel(alias, namespace, name)} ${error.message}`);
      }
    }
    return refused;
  }

  #applyOne(change: ObjectChange): void {
    const store = this.store(change.alias);
    if (change.text === undefined) store.remove(change.namespace, change.name);
    else store.upsert(this.toStored(change.alias, change.text));
  }

  /** The whole object, or only a reference for an on-demand store. */
  toStored(alias: string, text: string): StoredObject {
    const dropped = this.#onDemand.has(alias) ? this.#dropped.get(alias) : undefined;
    return dropped === undefined ? this.parse(alias, text) : ingestReference(text, dropped);
  }

  /** Caches the body of an on-demand object. An invalid one counts as deleted. */
  supply({ key, alias, text }: ObjectAnswer): void {
    try {
      const read = text === undefined ? GONE : { reference: this.toStored(alias, text), body: this.parse(alias, text) };
      this.bodies.put(key, read, text?.length ?? 0);
    } catch (error) {
      if (!(error instanceof IngestError)) throw error;
      this.bodies.put(key, GONE, 0);
    }
  }

  /** The object with its body, where that is known. */
  whole({ alias, namespace, name }: ObjectRef, object: StoredObject | undefined): StoredObject | undefined {
    if (object === undefined || !isReference(object)) return object;
    return this.bodies.read(findKey(alias, namespace, name), object);
  }

  /**
   * Stores a complete list, and removes the objects that it lacks. Equal content is no change, so a relist renders nothing.
   */
  relist(
    { alias, namespace: within, isAbsent = false }: ListedPart,
    changes: readonly ObjectChange[],
  ): readonly string[] {
    const listed = new Set(changes.map(refKey));
    const store = this.store(alias);
    if (this.#absent.has(alias) !== isAbsent)
      this.#absent = new Set(isAbsent ? [...this.#absent, alias] : [...this.#absent].filter((one) => one !== alias));
    for (const { namespace, name } of store.snapshot().identities()) {
      if (within !== undefined && namespace !== within) continue;
      if (!listed.has(refKey({ alias, namespace, name }))) store.remove(namespace, name);
    }
    return this.apply(changes);
  }

  /** Empties the stores first, which makes the next render cold. */
  replace(aliases: readonly string[], changes: readonly ObjectChange[]): readonly string[] {
    for (const alias of aliases) this.store(alias).replace([]);
    return this.apply(changes);
  }

  snapshots(): ReadonlyMap<string, ObjectSnapshot> {
    return new Map([...this.#stores].map(([alias, store]) => [alias, store.snapshot()]));
  }

  cursors(): Cursors {
    return new Map([...this.#stores].map(([alias, store]) => [alias, store.revision]));
  }

  find(alias: string, namespace: string, name: string): StoredObject | undefined {
    return this.#stores.get(alias)?.snapshot().find(namespace, name);
  }

  changesSince(cursors: Cursors): ChangeReading {
    const changes: StoreChange[] = [];
    for (const [alias, store] of this.#stores) {
      const reading = store.changesSince(cursors.get(alias) ?? -1);
      if (reading.kind === 'gap') return { kind: 'gap', alias };
      changes.push(...reading.changes);
    }
    return { kind: 'exact', changes };
  }

  /** Drops older changes from the journals. */
  forgetBefore(cursors: Cursors): void {
    for (const [alias, revision] of cursors) this.store(alias).forget(revision);
  }

  sizes(): Record<string, number> {
    return Object.fromEntries([...this.#stores].map(([alias, store]) => [alias, store.snapshot().size]));
  }
}
