import sortedBTree from 'sorted-btree';
import differences from 'sorted-btree/extended/diffAgainst.js';
import type { Path } from './json-path.js';
import type { StoredObject } from './canonical.js';

/** sorted-btree is CommonJS: its class arrives as the default of the default. */
export const BTree = sortedBTree.default;
export type BTree<V> = InstanceType<typeof BTree<string, V>>;

/** An empty tree. Its keys are strings, always: the tree's own order has to look at the type of every key first. */
export function emptyTree<V>(): BTree<V> {
  return new BTree<string, V>(undefined, byCodeUnit);
}

/** The keys whose values are not identical. Shared nodes are skipped. */
export function changedKeys<V>(before: BTree<V>, after: BTree<V>): readonly string[] {
  const keys: string[] = [];
  const note = (key: string): void => void keys.push(key);
  differences.default<string, V, never>(before, after, note, note, note);
  return keys;
}

/** One for all trees: those with different ones can't be compared. */
function byCodeUnit(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/**
 * Separates the parts of a composite key. It sorts before every character that a part may hold, so composite keys
 * sort as their parts do.
 */
export const SEPARATOR = '\0';
/** First character after SEPARATOR: the upper end of a prefix range. */
const AFTER_SEPARATOR = '\u0001';

/** One immutable state of a store. Its trees are never edited once a snapshot has it. */
export interface SnapshotRoot {
  readonly alias: string;
  readonly revision: number;
  /** By `namespace NUL name`. */
  readonly objects: BTree<StoredObject>;
  /** By `value NUL ... value NUL namespace NUL name`. */
  readonly index: BTree<StoredObject>;
}

export function emptyRoot(alias: string, revision: number): SnapshotRoot {
  return { alias, revision, objects: emptyTree(), index: emptyTree() };
}

/** A pinned, immutable view of one store. All lists are frozen and in canonical order: namespace, then name. */
export class ObjectSnapshot {
  #list: readonly StoredObject[] | undefined;

  constructor(
    readonly root: SnapshotRoot,
    readonly paths: readonly Path[],
  ) {}

  get alias(): string {
    return this.root.alias;
  }

  get size(): number {
    return this.root.objects.size;
  }

  find(namespace: string, name: string): StoredObject | undefined {
    return this.root.objects.get(namespace + SEPARATOR + name);
  }

  list(): readonly StoredObject[] {
    return (this.#list ??= Object.freeze(this.root.objects.valuesArray()));
  }

  /** In canonical order. */
  forEach(see: (object: StoredObject, namespace: string, name: string) => void): void {
    this.root.objects.forEachPair((key, object) => {
      const at = key.indexOf(SEPARATOR);
      see(object, key.slice(0, at), key.slice(at + 1));
    });
  }

  /** Identities in canonical order. */
  *identities(): IterableIterator<{ readonly namespace: string; readonly name: string }> {
    for (const key of this.root.objects.keys()) {
      const at = key.indexOf(SEPARATOR);
      yield { namespace: key.slice(0, at), name: key.slice(at + 1) };
    }
  }

  /** Objects whose key vector begins with `prefix`; [] for a prefix that no vector can have. */
  get(prefix: readonly string[]): readonly StoredObject[] {
    if (prefix.length === 0) return this.list();
    if (prefix.length > this.paths.length || prefix.some((part) => part.includes(SEPARATOR))) return Object.freeze([]);
    const start = prefix.join(SEPARATOR);
    const hits: StoredObject[] = [];
    const keys: string[] | undefined = prefix.length === this.paths.length ? undefined : [];
    this.root.index.forRange(start + SEPARATOR, start + AFTER_SEPARATOR, false, (key, object) => {
      hits.push(object);
      keys?.push(key);
    });
    return Object.freeze(keys === undefined ? hits : inCanonicalOrder(keys, hits));
  }
}

/** A partial prefix meets objects ordered by their further keys, and an object with several vectors more than once. */
function inCanonicalOrder(keys: readonly string[], objects: readonly StoredObject[]): StoredObject[] {
  const byIdentity = new Map<string, StoredObject>();
  objects.forEach((object, at) => byIdentity.set(keys[at]?.split(SEPARATOR).slice(-2).join(SEPARATOR) ?? '', object));
  return [...byIdentity].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, object]) => object);
}
