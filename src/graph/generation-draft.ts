import type { FreeId, Generation, GraphNode, NodeId } from './generation.js';
import { copyOf, EMPTY_IDS } from './id-set.js';

export const COMMITTED = 'graph: the session has been committed, its nodes are shared';
export const NO_EDGES: readonly NodeId[] = [];

/** A node as a session has written it, to be changed in place until the session commits. */
export type OwnNode = { -readonly [Field in keyof GraphNode]: GraphNode[Field] };

/** The nodes of one session: those of the generation that it stands on, and over them what it has written itself. */
export class GenerationDraft {
  /** Nodes of the generation that this session has changed; undefined: retired. */
  readonly #written = new Map<NodeId, OwnNode | undefined>();
  /** Nodes with numbers that the generation does not have yet, from `#firstFresh` on: most of a cold render, none of a warm one. */
  readonly #fresh: (OwnNode | undefined)[] = [];
  readonly #firstFresh: NodeId;
  readonly #ids = new Map<string, NodeId | undefined>();
  /** Of the base, those that are left. */
  #free: FreeId | undefined;
  readonly #freed: NodeId[] = [];
  #next: NodeId;
  #isCommitted = false;

  constructor(private readonly base: Generation) {
    this.#firstFresh = base.nodes.size;
    this.#next = base.nodes.size;
    this.#free = base.free;
  }

  idOf(key: string): NodeId | undefined {
    const own = this.#ids.get(key);
    if (own !== undefined || this.base.ids.size === 0) return own;
    return this.#ids.has(key) ? undefined : this.base.ids.get(key);
  }

  find(id: NodeId): GraphNode | undefined {
    const own = this.#own(id);
    if (own !== undefined || id >= this.#firstFresh || this.#written.has(id)) return own;
    return this.base.nodes.get(id);
  }

  node(id: NodeId): GraphNode {
    const node = this.find(id);
    if (node === undefined) throw new Error(`graph: node ${id} is referred to but not there`);
    return node;
  }

  byKey(key: string): GraphNode | undefined {
    const id = this.idOf(key);
    return id === undefined ? undefined : this.find(id);
  }

  /** The node, to be changed in place. */
  own(id: NodeId): OwnNode {
    if (this.#isCommitted) throw new Error(COMMITTED);
    const held = this.#own(id);
    if (held !== undefined) return held;
    const node = this.node(id);
    const own = { ...node, observers: copyOf(node.observers) };
    this.write(id, own);
    return own;
  }

  write(id: NodeId, node: OwnNode | undefined): void {
    if (id >= this.#firstFresh) this.#fresh[id - this.#firstFresh] = node;
    else this.#written.set(id, node);
  }

  /** A number for the key. Of a query there is no node before it has run. */
  create(key: string, kind: GraphNode['kind']): NodeId {
    const id = this.#freeId();
    this.#ids.set(key, id);
    if (kind === 'input')
      this.write(id, { key, kind, root: false, frame: NO_EDGES, observers: EMPTY_IDS, value: undefined });
    return id;
  }

  remove(id: NodeId, key: string): void {
    this.#ids.set(key, undefined);
    this.write(id, undefined);
    this.#freed.push(id);
  }

  /** Forgets all that was written over an empty generation. */
  clear(): void {
    this.#fresh.length = 0;
    this.#freed.length = 0;
    this.#ids.clear();
    this.#next = this.#firstFresh;
  }

  /** Nothing can be written any more then. */
  toGeneration(): Generation {
    const { base } = this;
    this.#isCommitted = true;
    return {
      number: base.number + 1,
      nodes: base.nodes.with(this.#all()),
      ids: base.ids.with(this.#ids),
      free: this.#freed.reduce<FreeId | undefined>((next, id) => ({ id, next }), this.#free),
    };
  }

  #own(id: NodeId): OwnNode | undefined {
    return id >= this.#firstFresh ? this.#fresh[id - this.#firstFresh] : this.#written.get(id);
  }

  *#all(): IterableIterator<[NodeId, OwnNode | undefined]> {
    yield* this.#written;
    for (let at = 0; at < this.#fresh.length; at++) yield [this.#firstFresh + at, this.#fresh[at]];
  }

  #freeId(): NodeId {
    // Numbers freed by this session wait for the next one: frames of queries yet to run may still hold them.
    const free = this.#free;
    if (free === undefined) return this.#next++;
    this.#free = free.next;
    return free.id;
  }
}
