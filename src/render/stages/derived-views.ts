import { overlay, sameContent, type StoreChange } from '../../store/object-store.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import type { StoredObject } from '../../store/canonical.js';
import { identityKey, inputsOfChange, rawAlias } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';

/** What the derived views ask of the session they belong to. */
export interface ViewsHost {
  snapshot(alias: string): ObjectSnapshot;
  /** What the owner of the object's alias has made of it; undefined when it has none, or leaves it as it is. */
  derived(ref: ObjectRef): StoredObject | undefined;
  moveView(view: ObjectSnapshot): void;
  /** Tells whoever observed the input. */
  tell(input: string): void;
}

/**
 * The view of derivable aliases that everybody but their owners sees: of each object what its owner has derived, else the
 * stored one; index keys follow. It moves once in a run, when all owners are up to date, and only where bytes differ, so
 * that an owner which comes to the same result dirties nobody (decision 0023, "Derived resource stage").
 */
export class DerivedViews {
  /** By alias: objects that are stored otherwise than before, or derived so. */
  readonly #due = new Map<string, Map<string, ObjectRef>>();

  constructor(private readonly host: ViewsHost) {}

  note({ alias, namespace, name }: ObjectRef): void {
    const refs = this.#due.get(alias) ?? new Map<string, ObjectRef>();
    if (refs.size === 0) this.#due.set(alias, refs);
    refs.set(identityKey(alias, namespace, name), { alias, namespace, name });
  }

  settle(): void {
    for (const [alias, refs] of this.#due) this.#move(alias, [...refs.values()]);
    this.#due.clear();
  }

  #move(alias: string, refs: readonly ObjectRef[]): void {
    const view = this.host.snapshot(alias);
    const changes = refs.flatMap((ref) => this.#changeOf(ref, view) ?? []);
    if (changes.length === 0) return;
    const edits = changes.map(({ namespace, name, after }) => ({ namespace, name, object: after }));
    this.host.moveView(overlay(view, edits));
    for (const change of changes) for (const key of inputsOfChange(change, view.paths)) this.host.tell(key);
  }

  #changeOf(ref: ObjectRef, view: ObjectSnapshot): StoreChange | undefined {
    const { namespace, name } = ref;
    const stored = this.host.snapshot(rawAlias(ref.alias)).find(namespace, name);
    const after = stored === undefined ? undefined : (this.host.derived(ref) ?? stored);
    const before = view.find(namespace, name);
    return sameContent(before, after) ? undefined : { ...ref, before, after };
  }
}
