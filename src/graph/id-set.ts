import sortedBTree from 'sorted-btree';

/** sorted-btree is CommonJS: its class arrives as the default of the default. */
const BTree = sortedBTree.default;
type IdTree = InstanceType<typeof BTree<number, undefined>>;

/**
 * A set of node numbers. Nearly all nodes have a handful of observers, for which an array is smallest and fastest. A list that
 * thousands observe must not be copied whole for one more. For those, a B-tree takes far less memory than a hash trie.
 */
export type IdSet = readonly number[] | IdTree;

const LARGEST_ARRAY = 8;

export const EMPTY_IDS: IdSet = Object.freeze([]);

/** Takes constant time. `withId` and `withoutId` change a tree in place, so a generation's set has to be copied first. */
export function copyOf(ids: IdSet): IdSet {
  return ids instanceof BTree ? ids.clone() : ids;
}

export function withId(ids: IdSet, id: number): IdSet {
  if (ids instanceof BTree) {
    ids.set(id, undefined);
    return ids;
  }
  if (ids.includes(id)) return ids;
  // A spread would leave room for 16 more.
  const more = ids.concat(id);
  return more.length <= LARGEST_ARRAY ? more : treeOf(more);
}

function treeOf(ids: readonly number[]): IdTree {
  const entries = ids.map((id): [number, undefined] => [id, undefined]);
  return new BTree(entries, ascending);
}

function ascending(left: number, right: number): number {
  return left - right;
}

export function withoutId(ids: IdSet, id: number): IdSet {
  if (!(ids instanceof BTree)) return ids.includes(id) ? ids.filter((held) => held !== id) : ids;
  ids.delete(id);
  return ids.size < LARGEST_ARRAY / 2 ? ids.keysArray() : ids;
}

/** A tree is in ascending order. Nodes that were created in a row are adjacent, and are usually needed in that order. */
export function inOrder(ids: IdSet): readonly number[] {
  return ids instanceof BTree ? ids.keysArray() : ids;
}

export function sizeOf(ids: IdSet): number {
  return ids instanceof BTree ? ids.size : ids.length;
}
