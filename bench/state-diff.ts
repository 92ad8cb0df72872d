import type { ChunkNode, ChunkTree } from '../src/render/output/chunk-tree.js';
import type { RenderState } from '../src/render/session/render-state.js';
import type { BTree } from '../src/store/snapshot.js';

/** What one committed state does not share with the one before it: counted from outside, by identity. */
export interface StateDifference {
  /** Nodes of ordered indexes: stores, publications, unique lines, effects. */
  readonly indexNodes: number;
  readonly chunkNodes: number;
  /** Characters of the chunks that are new. */
  readonly chunkCharacters: number;
}

export function stateDifference(before: RenderState, after: RenderState): StateDifference {
  const oldChunks = new Set(treesOf(before).flatMap(chunksOf));
  const newChunks = treesOf(after)
    .flatMap(chunksOf)
    .filter((chunk) => !oldChunks.has(chunk));
  const oldTexts = new Map([...oldChunks].map((chunk) => [chunk.key, chunk.text]));
  const written = newChunks.filter(({ key, text }) => oldTexts.get(key) !== text);
  const oldNodes = new Set(indexesOf(before).flatMap(nodesOf));
  return {
    indexNodes: indexesOf(after)
      .flatMap(nodesOf)
      .filter((node) => !oldNodes.has(node)).length,
    chunkNodes: newChunks.length,
    chunkCharacters: written.reduce((sum, { text }) => sum + text.length, 0),
  };
}

/** Characters in all chunks of a state. */
export function textLength(state: RenderState): number {
  return treesOf(state).reduce((sum, tree) => sum + (tree?.length ?? 0), 0);
}

function treesOf({ groups, files }: RenderState): ChunkTree[] {
  return [...[...groups.values()].flatMap(({ texts, uniqueTexts }) => [texts, uniqueTexts]), ...files.values()];
}

function chunksOf(tree: ChunkTree): ChunkNode[] {
  return tree === undefined ? [] : [...chunksOf(tree.left), tree, ...chunksOf(tree.right)];
}

function indexesOf({ snapshots, groups, effects }: RenderState): BTree<unknown>[] {
  const stores = [...snapshots.values()].flatMap(({ root }) => [root.objects, root.index]);
  const contributions = [...groups.values()].flatMap(({ uniques, publications }) => [uniques, publications]);
  return [...stores, ...contributions.map(({ entries }) => entries), effects] as BTree<unknown>[];
}

interface IndexNode {
  readonly children?: readonly IndexNode[];
}

/** sorted-btree keeps its nodes to itself. */
function nodesOf(tree: BTree<unknown>): IndexNode[] {
  const within = (node: IndexNode): IndexNode[] => [node, ...(node.children ?? []).flatMap(within)];
  return within((tree as unknown as { readonly _root: IndexNode })._root);
}
