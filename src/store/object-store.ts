import { parsePath, type Path } from './json-path.js';
import { sameJson } from './json-value.js';
import { indexVectors } from './key-index.js';
import { ObjectSnapshot, SEPARATOR, type SnapshotRoot, emptyRoot } from './snapshot.js';
import { identityOf, IngestError, type StoredObject } from './canonical.js';

/** One semantic change of a store. `before` or `after` is missing for a creation or a removal. */
export interface StoreChange {
  readonly alias: string;
  readonly namespace: string;
  readonly name: string;
  readonly before: StoredObject | undefined;
  readonly after: StoredObject | undefined;
}

/** A hypothetical or real new state of one identity: `object` undefined means gone. */
export interface ObjectEdit {
  readonly namespace: string;
  readonly name: string;
  readonly object: StoredObject | undefined;
}

/** The changes since a revision, or a gap in the journal. After a gap, no result may be reused. */
export type JournalReading =
  | { readonly kind: 'exact'; readonly changes: readonly StoreChange[] }
  | { readonly kind: 'gap'; readonly reason: 'trimmed' | 'replaced' };

/** Enough for a burst of several thousand changes between two renders. */
const JOURNAL_LENGTH = 16_384;

/**
 * The objects of one watched resource (docs/internals/architecture.md#stores). Each change makes a new immutable root
 * with the next revision; a snapshot is that root, so pinning one costs nothing. The journal lists the semantic changes
 * between roots.
 */
export class ObjectStore {
  readonly #paths: readonly Path[];
  #root: SnapshotRoot;
  /** Whether a snapshot has the trees of the root. Until one does, changes are made in place. */
  #isPinned = false;
  #journal: { readonly revision: number; readonly change: StoreChange }[] = [];
  /** Revision up to which the journal has been trimmed; older cursors read a gap. */
  #journalStart = 0;
  #lastReplacement = -1;

  constructor(
    readonly alias: string,
    indexBy: readonly string[],
    private readonly journalLength = JOURNAL_LENGTH,
  ) {
    this.#paths = indexBy.map(parsePath);
    this.#root = emptyRoot(alias, 0);
  }

  get revision(): number {
    return this.#root.revision;
  }

  snapshot(): ObjectSnapshot {
    this.#isPinned = true;
    return new ObjectSnapshot(this.#root, this.#paths);
  }

  /** Takes the object in; returns the change, or undefined when the kept content is equal. */
  upsert(object: StoredObject): StoreChange | undefined {
    const { namespace, name } = checkedIdentity(object);
    return this.#apply({ namespace, name, object });
  }

  remove(namespace: string, name: string): StoreChange | undefined {
    return this.#apply({ namespace, name, object: undefined });
  }

  /** Applies one edit; an edit that changes nothing makes no revision. */
  #apply(edit: ObjectEdit): StoreChange | undefined {
    const before = this.#root.objects.get(edit.namespace + SEPARATOR + edit.name);
    if (sameContent(before, edit.object)) return undefined;
    const revision = this.#root.revision + 1;
    this.#root = { ...(this.#isPinned ? copyOf(this.#root) : this.#root), revision };
    this.#isPinned = false;
    applyEdit(this.#root, this.#paths, edit);
    const change = { alias: this.alias, namespace: edit.namespace, name: edit.name, before, after: edit.object };
    this.#journal.push({ revision: this.#root.revision, change });
    if (this.#journal.length > 2 * this.journalLength) this.#drop(this.#journal.length - this.journalLength);
    return change;
  }

  /** A new store under the same name: whatever was known of the old one is worthless. */
  replace(objects: readonly StoredObject[]): void {
    const root = emptyRoot(this.alias, this.#root.revision + 1);
    for (const object of objects) applyEdit(root, this.#paths, { ...checkedIdentity(object), object });
    this.#root = root;
    this.#lastReplacement = root.revision;
    this.#journal = [];
    this.#journalStart = root.revision;
  }

  changesSince(revision: number): JournalReading {
    if (revision < this.#lastReplacement) return { kind: 'gap', reason: 'replaced' };
    if (revision < this.#journalStart) return { kind: 'gap', reason: 'trimmed' };
    // Revisions are consecutive since journalStart, so the entry's place follows from its number.
    return { kind: 'exact', changes: this.#journal.slice(revision - this.#journalStart).map((entry) => entry.change) };
  }

  /** Nobody asks any more for changes since an older revision: their objects need not be held. */
  forget(revision: number): void {
    this.#drop(revision - this.#journalStart);
  }

  /** The oldest. */
  #drop(count: number): void {
    if (count <= 0) return;
    this.#journal = this.#journal.slice(count);
    this.#journalStart += count;
  }
}

/** A snapshot with a hypothetical change set on top; the store is untouched (docs/internals/architecture.md#stores, overlay). */
export function overlay(base: ObjectSnapshot, edits: readonly ObjectEdit[]): ObjectSnapshot {
  if (edits.every(({ namespace, name, object }) => (object ?? base.find(namespace, name)) === undefined)) return base;
  const root = copyOf(base.root);
  for (const edit of edits) applyEdit(root, base.paths, edit);
  return new ObjectSnapshot(root, base.paths);
}

/** The copy shares all tree nodes until they change. */
function copyOf(root: SnapshotRoot): SnapshotRoot {
  return { ...root, objects: root.objects.clone(), index: root.index.clone() };
}

/** Most changes keep the index keys, so those entries are not removed and inserted again. */
function applyEdit({ objects, index }: SnapshotRoot, paths: readonly Path[], edit: ObjectEdit): void {
  const { namespace, name, object } = edit;
  const key = namespace + SEPARATOR + name;
  const before = objects.get(key);
  if (object === undefined) objects.delete(key);
  else objects.set(key, object);
  const stale = new Set(indexKeys(edit, before, paths));
  const keys = indexKeys(edit, object, paths);
  for (const kept of keys) stale.delete(kept);
  for (const gone of stale) index.delete(gone);
  if (object !== undefined) for (const indexKey of keys) index.set(indexKey, object);
}

function indexKeys(
  { namespace, name }: ObjectEdit,
  object: StoredObject | undefined,
  paths: readonly Path[],
): string[] {
  if (object === undefined) return [];
  const identity = SEPARATOR + namespace + SEPARATOR + name;
  return indexVectors(object, paths).map((vector) => vector.join(SEPARATOR) + identity);
}

/** Both sides have sorted keys. */
export function sameContent(left: StoredObject | undefined, right: StoredObject | undefined): boolean {
  return sameJson(left, right);
}

const CONTROL = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/;

function checkedIdentity(object: StoredObject): { namespace: string; name: string } {
  const found = identityOf(object);
  if (found.name === '') throw new IngestError('has no metadata.name');
  if (CONTROL.test(found.name) || CONTROL.test(found.namespace)) {
    throw new IngestError('has a control character in metadata.name or metadata.namespace');
  }
  return found;
}
