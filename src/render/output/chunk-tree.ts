import { hash, randomBytes } from 'node:crypto';

/** Subtrees up to this size are hashed in one call, because a call costs more than hashing a few hundred bytes. */
const HASHED_TOGETHER = 8;

/** Keys every hash, so that a tenant cannot search for chunks with a colliding sum. */
const HASH_KEY = randomBytes(32).toString('hex');

/**
 * A persistent AVL tree of text chunks, ordered by key, with subtree totals in each node. Replacing a chunk copies only
 * the path to it. So an unchanged output has the same root, and a line is found without reading other chunks. Library
 * trees do not keep such totals.
 */
export class ChunkNode {
  readonly height: number;
  /** Characters in the subtree. */
  readonly length: number;
  readonly size: number;
  #ownLines: number | undefined;
  #lines: number | undefined;
  #ownHash: bigint | undefined;
  #digest: bigint | undefined;
  #text: string | undefined;

  constructor(
    readonly key: string,
    readonly text: string,
    /** Instance that wrote it. */
    readonly owner: string,
    readonly left: ChunkTree,
    readonly right: ChunkTree,
  ) {
    this.height = Math.max(left?.height ?? 0, right?.height ?? 0) + 1;
    this.length = text.length + (left?.length ?? 0) + (right?.length ?? 0);
    this.size = 1 + (left?.size ?? 0) + (right?.size ?? 0);
  }

  /** The line breaks in this chunk, which ends with one. They are counted lazily. */
  get ownLines(): number {
    return (this.#ownLines ??= countLines(this.text));
  }

  /** Line breaks in the subtree. */
  get lines(): number {
    return (this.#lines ??= this.ownLines + (this.left?.lines ?? 0) + (this.right?.lines ?? 0));
  }

  /** Copies a chunk with new children, keeping the hash of its text. */
  static over(chunk: Chunk, left: ChunkTree, right: ChunkTree): ChunkNode {
    const made = new ChunkNode(chunk.key, chunk.text, chunk.owner, left, right);
    if (chunk instanceof ChunkNode) made.#ownHash = chunk.#ownHash;
    return made;
  }

  /**
   * The sum of keyed hashes over the subtree's keys and texts (AdHash, Bellare and Micciancio 1997), so that only
   * changed chunks are hashed again. It is valid only within this thread.
   */
  get digest(): bigint {
    return (this.#digest ??=
      this.size <= HASHED_TOGETHER
        ? hashed(this.#source())
        : BigInt.asUintN(HASH_BITS, sumOf(this.left) + this.#hashOfOwn() + sumOf(this.right)));
  }

  #hashOfOwn(): bigint {
    return (this.#ownHash ??= hashed(this.#ownSource()));
  }

  #ownSource(): string {
    const { key, text } = this;
    return `${key.length} ${text.length} ${key}${text}`;
  }

  /** The parentheses keep a subtree's hash input distinct from a single chunk's. */
  #source(): string {
    const { left, right } = this;
    return `(${left === undefined ? '' : left.#source()}${this.#ownSource()}${right === undefined ? '' : right.#source()})`;
  }

  /** The text of the whole subtree, cached. */
  get flatText(): string {
    return (this.#text ??= joined(this));
  }
}

export type ChunkTree = ChunkNode | undefined;

export interface Chunk {
  readonly key: string;
  readonly text: string;
  readonly owner: string;
}

export function withChunk(tree: ChunkTree, chunk: Chunk): ChunkNode {
  if (tree === undefined) return ChunkNode.over(chunk, undefined, undefined);
  if (chunk.key === tree.key) {
    if (chunk.text === tree.text && chunk.owner === tree.owner) return tree;
    return ChunkNode.over(chunk, tree.left, tree.right);
  }
  if (chunk.key < tree.key) {
    const left = withChunk(tree.left, chunk);
    return left === tree.left ? tree : balanced(tree, left, tree.right);
  }
  const right = withChunk(tree.right, chunk);
  return right === tree.right ? tree : balanced(tree, tree.left, right);
}

/** Builds a balanced tree in linear time from chunks that are sorted by key. */
export function treeOf(chunks: readonly Chunk[], from = 0, to = chunks.length): ChunkTree {
  const middle = (from + to) >> 1;
  const chunk = chunks[middle];
  if (from >= to || chunk === undefined) return undefined;
  return ChunkNode.over(chunk, treeOf(chunks, from, middle), treeOf(chunks, middle + 1, to));
}

export function withoutChunk(tree: ChunkTree, key: string): ChunkTree {
  if (tree === undefined) return undefined;
  if (key < tree.key) {
    const left = withoutChunk(tree.left, key);
    return left === tree.left ? tree : balanced(tree, left, tree.right);
  }
  if (key > tree.key) {
    const right = withoutChunk(tree.right, key);
    return right === tree.right ? tree : balanced(tree, tree.left, right);
  }
  if (tree.left === undefined) return tree.right;
  if (tree.right === undefined) return tree.left;
  const next = leftmost(tree.right);
  return balanced(next, tree.left, withoutChunk(tree.right, next.key));
}

function leftmost(tree: ChunkNode): ChunkNode {
  let found = tree;
  while (found.left !== undefined) found = found.left;
  return found;
}

const HASH_BITS = 128;

function hashed(source: string): bigint {
  return BigInt(`0x${hash('sha256', HASH_KEY + source).slice(0, HASH_BITS / 4)}`);
}

function sumOf(tree: ChunkTree): bigint {
  return tree?.digest ?? 0n;
}

function balanced(chunk: Chunk, left: ChunkTree, right: ChunkTree): ChunkNode {
  const tilt = (left?.height ?? 0) - (right?.height ?? 0);
  if (tilt > 1 && left !== undefined) {
    if ((left.left?.height ?? 0) >= (left.right?.height ?? 0)) {
      return ChunkNode.over(left, left.left, ChunkNode.over(chunk, left.right, right));
    }
    const middle = left.right as ChunkNode;
    const outer = ChunkNode.over(left, left.left, middle.left);
    return ChunkNode.over(middle, outer, ChunkNode.over(chunk, middle.right, right));
  }
  if (tilt < -1 && right !== undefined) {
    if ((right.right?.height ?? 0) >= (right.left?.height ?? 0)) {
      return ChunkNode.over(right, ChunkNode.over(chunk, left, right.left), right.right);
    }
    const middle = right.left as ChunkNode;
    const outer = ChunkNode.over(right, middle.right, right.right);
    return ChunkNode.over(middle, ChunkNode.over(chunk, left, middle.left), outer);
  }
  return ChunkNode.over(chunk, left, right);
}

function countLines(text: string): number {
  let lines = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) lines++;
  return lines;
}

/**
 * The largest subtree whose flat text is cached. That doubles the memory for text, but after a change the output is
 * joined from one new block and a few hundred cached ones, instead of thousands of chunks.
 */
const BLOCK_SIZE = 64;

/** Appends the texts in key order, in pieces of any size. */
export function collectText(tree: ChunkTree, into: string[]): void {
  if (tree === undefined) return;
  if (tree.size <= BLOCK_SIZE) {
    into.push(tree.flatText);
    return;
  }
  collectText(tree.left, into);
  into.push(tree.text);
  collectText(tree.right, into);
}

function joined(tree: ChunkNode): string {
  const texts: string[] = [];
  eachChunk(tree, (node) => texts.push(node.text));
  return texts.join('');
}

/** Visits the chunks in key order. */
export function eachChunk(tree: ChunkTree, see: (node: ChunkNode) => void): void {
  if (tree === undefined) return;
  eachChunk(tree.left, see);
  see(tree);
  eachChunk(tree.right, see);
}

/** The chunk that contains a line, and the line's number within it. Both count from 0. */
export function chunkAtLine(
  tree: ChunkTree,
  line: number,
): { readonly chunk: ChunkNode; readonly line: number } | undefined {
  let current = tree;
  let rest = line;
  while (current !== undefined) {
    const before = current.left?.lines ?? 0;
    if (rest < before) current = current.left;
    else if (rest < before + current.ownLines) return { chunk: current, line: rest - before };
    else {
      rest -= before + current.ownLines;
      current = current.right;
    }
  }
  return undefined;
}

/** The instance that wrote the chunk of this key. */
export function ownerOf(tree: ChunkTree, key: string): string | undefined {
  return chunkOf(tree, key)?.owner;
}

export function chunkOf(tree: ChunkTree, key: string): Chunk | undefined {
  let current = tree;
  while (current !== undefined && current.key !== key) current = key < current.key ? current.left : current.right;
  return current;
}

/** The number of lines before the chunk with this key, and within it. */
export function linesBefore(
  tree: ChunkTree,
  key: string,
): { readonly before: number; readonly own: number } | undefined {
  let current = tree;
  let before = 0;
  while (current !== undefined) {
    const left = current.left?.lines ?? 0;
    if (key === current.key) return { before: before + left, own: current.ownLines };
    if (key > current.key) before += left + current.ownLines;
    current = key < current.key ? current.left : current.right;
  }
  return undefined;
}

/**
 * Equal digests mean equal keys and text. The same chunks in a tree of another shape can have another digest, which
 * only costs a repeated check.
 */
export function treeDigest(tree: ChunkTree): string {
  return sumOf(tree).toString(16);
}
