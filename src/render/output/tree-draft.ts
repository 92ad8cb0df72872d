import { type IsInForce, withBackendNames } from '../../template/backend-name.js';
import { type Chunk, type ChunkTree, treeOf, withChunk, withoutChunk } from './chunk-tree.js';

export interface Written {
  readonly text: string;
  readonly owner: string;
}

/** Buffers a session's writes to a chunk tree until it is read. A tree that was empty is then built in one pass. */
export class TreeDraft {
  #tree: ChunkTree;
  /** The fast path of a cold render: the chunks of an empty tree, as long as they arrive in key order. */
  #sorted: Chunk[] = [];
  readonly #waiting = new Map<string, Written | undefined>();

  constructor(
    base: ChunkTree,
    /** Resolves backend references. Undefined if the texts have none. */
    private readonly isInForce?: IsInForce,
  ) {
    this.#tree = base;
  }

  /** Replaces the chunk of this key, or removes it. */
  set(key: string, chunk: Written | undefined): void {
    if (chunk !== undefined && this.#isNext(key)) this.#sorted.push({ key, text: chunk.text, owner: chunk.owner });
    else this.#waiting.set(key, chunk);
  }

  #isNext(key: string): boolean {
    if (this.#tree !== undefined || this.#waiting.size > 0) return false;
    const last = this.#sorted.at(-1);
    return last === undefined || last.key < key;
  }

  get tree(): ChunkTree {
    if (this.#sorted.length + this.#waiting.size === 0) return this.#tree;
    if (this.#tree === undefined) this.#tree = this.#builtTree();
    else for (const [key, chunk] of this.#waiting) this.#tree = written(this.#tree, key, this.#resolved(chunk));
    this.#sorted = [];
    this.#waiting.clear();
    return this.#tree;
  }

  #builtTree(): ChunkTree {
    if (this.#waiting.size === 0 && this.isInForce === undefined) return treeOf(this.#sorted);
    if (this.#waiting.size === 0) return treeOf(this.#sorted.flatMap((chunk) => this.#chunk(chunk.key, chunk)));
    const all = new Map<string, Written | undefined>(this.#sorted.map((chunk) => [chunk.key, chunk]));
    for (const [key, chunk] of this.#waiting) all.set(key, chunk);
    const chunks = [...all].flatMap(([key, chunk]) => this.#chunk(key, chunk));
    return treeOf(chunks.sort((a, b) => (a.key < b.key ? -1 : 1)));
  }

  #chunk(key: string, written: Written | undefined): readonly Chunk[] {
    const chunk = this.#resolved(written);
    return chunk === undefined ? [] : [{ key, text: chunk.text, owner: chunk.owner }];
  }

  #resolved(chunk: Written | undefined): Written | undefined {
    if (chunk === undefined || this.isInForce === undefined) return chunk;
    const text = withBackendNames(chunk.text, this.isInForce);
    return text === '' ? undefined : { text, owner: chunk.owner };
  }
}

function written(tree: ChunkTree, key: string, chunk: Written | undefined): ChunkTree {
  return chunk === undefined ? withoutChunk(tree, key) : withChunk(tree, { key, text: chunk.text, owner: chunk.owner });
}
