import { overlay, sameContent, type StoreChange } from '../../store/object-store.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import type { StoredObject } from '../../store/canonical.js';
import { identityKey, inputsOfChange, rawAlias } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';

export interface ViewsHost {
  snapshot(alias: string): ObjectSnapshot;
  /** The derived object, or undefined if the alias has no deriving component or that changed nothing. */
  derived(ref: ObjectRef): StoredObject | undefined;
  setView(view: ObjectSnapshot): void;
  /** Marks the readers of an input as dirty. */
  invalidate(input: string): void;
}

/**
 * Maintains the snapshots in which derived objects replace stored ones (docs/internals/architecture.md#rendering). All
 * templates read these, except the deriving components. A view is updated once in each run, after those components, and
 * only where the content differs, so an unchanged result invalidates nothing.
 */
export class DerivedViews {
  /** By alias: the objects whose stored or derived form has changed. */
  readonly #dirty = new Map<string, Map<string, ObjectRef>>();

  constructor(private readonly host: ViewsHost) {}

  note({ alias, namespace, name }: ObjectRef): void {
    const refs = this.#dirty.getOrInsertComputed(alias, () => new Map());
    refs.set(identityKey(alias, namespace, name), { alias, namespace, name });
  }

  settle(): void {
    for (const [alias, refs] of this.#dirty) this.#update(alias, [...refs.values()]);
    this.#dirty.clear();
  }

  #update(alias: string, refs: readonly ObjectRef[]): void {
    const view = this.host.snapshot(alias);
    const changes = refs.flatMap((ref) => this.#changeOf(ref, view) ?? []);
    if (changes.length === 0) return;
    const edits = changes.map(({ namespace, name, after }) => ({ namespace, name, object: after }));
    this.host.setView(overlay(view, edits));
    for (const change of changes) for (const key of inputsOfChange(change, view.paths)) this.host.invalidate(key);
  }

  #changeOf(ref: ObjectRef, view: ObjectSnapshot): StoreChange | undefined {
    const { namespace, name } = ref;
    const stored = this.host.snapshot(rawAlias(ref.alias)).find(namespace, name);
    const after = stored === undefined ? undefined : (this.host.derived(ref) ?? stored);
    const before = view.find(namespace, name);
    return sameContent(before, after) ? undefined : { ...ref, before, after };
  }
}
