import { overlay, type ObjectEdit, type StoreChange, sameContent } from '../../store/object-store.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { inputsOfChange, rawAlias, storedAlias } from '../protocol/keys.js';
import type { RenderPlan } from './plan.js';
import type { ObjectRef } from '../protocol/objects.js';

/**
 * A session's view of the stores. A derivable alias has two snapshots: the stored objects under its `rawAlias`, and the
 * derived view, which DerivedViews updates.
 */
export class PinnedSnapshots {
  readonly all: Map<string, ObjectSnapshot>;

  constructor(
    private readonly plan: RenderPlan,
    base: ReadonlyMap<string, ObjectSnapshot>,
  ) {
    this.all = new Map(base);
  }

  /** Throws if the alias does not exist. */
  of(alias: string): ObjectSnapshot {
    const snapshot = this.all.get(alias);
    if (snapshot === undefined) throw new Error(`no store is called ${alias}`);
    return snapshot;
  }

  /** Sets both snapshots of the alias. */
  pin(snapshot: ObjectSnapshot): void {
    const { alias } = snapshot;
    this.all.set(alias, snapshot);
    if (this.isDerivable(alias)) this.all.set(rawAlias(alias), snapshot);
  }

  setView(view: ObjectSnapshot): void {
    this.all.set(view.alias, view);
  }

  isDerivable(alias: string): boolean {
    return this.plan.derivable.has(alias);
  }

  *objects(alias: string): IterableIterator<ObjectRef> {
    for (const { namespace, name } of this.#stored(alias).identities()) yield { alias, namespace, name };
  }

  /** Applies edits to the stored objects, and returns those that changed something. */
  edit(alias: string, edits: readonly ObjectEdit[]): readonly StoreChange[] {
    const before = this.#stored(alias);
    const changes: StoreChange[] = [];
    const real: ObjectEdit[] = [];
    for (const edit of edits) {
      const { namespace, name, object: after } = edit;
      const found = before.find(namespace, name);
      if (sameContent(found, after)) continue;
      real.push(edit);
      changes.push({ alias, namespace, name, before: found, after });
    }
    this.all.set(this.#storedSide(alias), overlay(before, real));
    return changes;
  }

  /** Inputs that the change of a stored object can affect. */
  inputsOf(change: StoreChange): readonly string[] {
    const side = this.#storedSide(change.alias);
    return inputsOfChange(side === change.alias ? change : { ...change, alias: side }, this.of(side).paths);
  }

  #stored(alias: string): ObjectSnapshot {
    return this.of(this.#storedSide(alias));
  }

  #storedSide(alias: string): string {
    return storedAlias(this.plan.derivable, alias);
  }
}
