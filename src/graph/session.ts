import { FrameRecorder, type Reader } from './frame-recorder.js';
import { copyOf, EMPTY_IDS, type IdSet, inOrder, sizeOf, withId, withoutId } from './id-set.js';
import { deferredGeneration, type Generation, type GraphNode, type NodeId } from './generation.js';
import { COMMITTED, GenerationDraft, NO_EDGES } from './generation-draft.js';
import { NotedRuns } from './noted-runs.js';

export type { Reader };

/** The policy that a graph is built with. */
export interface GraphPolicy {
  /**
   * Computes the query of this key. Must be a pure function of what it reads through `reader`; parts of the value `before` may
   * stand in the new one, where they are equal.
   */
  readonly compute: (key: string, reader: Reader, before: unknown) => unknown;
  /** Whether two results are the same value, effects included: then consumers stay green (early cut-off). */
  equal(left: unknown, right: unknown): boolean;
  /** No query reads another one: then runs over an empty generation are only noted, and the graph is built of them later. */
  readonly inputsOnly?: boolean;
}

/** Work done by a session, in counts: how tests and benchmarks prove that cost follows the change. */
export interface SessionCounters {
  executed: number;
  verified: number;
  cutOff: number;
  retired: number;
  edgesWalked: number;
}

export interface Evaluation {
  readonly value: unknown;
  /** Value of the run before, undefined when there was none. */
  readonly before: unknown;
  readonly outcome: 'executed' | 'verified' | 'green';
  /** Whether the value differs from the one before. */
  readonly changed: boolean;
}

/** `dirty`: a dependency has changed, so it runs. `check`: a dependency may have; its frame is verified first. */
type Mark = 'dirty' | 'check';

const NO_READS: readonly string[] = [];
const NO_NODES = new Set<NodeId>();

/**
 * One render's private layer over a committed generation (docs/internals/architecture.md#graph). It uses Salsa's
 * red-green marks, but pushes them from the inputs. The session never writes to the generation, and is committed whole
 * or dropped.
 */
export class GraphSession {
  readonly counters: SessionCounters = { executed: 0, verified: 0, cutOff: 0, retired: 0, edgesWalked: 0 };
  /** The keys that the last failed evaluation and its failed dependencies read. A change of one may fix the failure. */
  failedReads: readonly string[] = NO_READS;
  readonly #draft: GenerationDraft;
  readonly #marks = new Map<NodeId, Mark>();
  /** One inside the other. */
  readonly #running: NodeId[] = [];
  /** Nodes without observers, to be removed unless the run that goes on comes to depend on them. */
  readonly #orphans: NodeId[] = [];
  /** Runs of which nothing is in the graph yet; undefined: all are. */
  #noted: NotedRuns | undefined;
  #isCommitted = false;

  constructor(
    readonly base: Generation,
    private readonly policy: GraphPolicy,
    /** Called once for each root that becomes dirty or has to be checked. When all these are evaluated, nothing is stale. */
    private readonly onMarked: (key: string) => void = () => undefined,
  ) {
    this.#draft = new GenerationDraft(base);
    if (policy.inputsOnly === true && base.number === 0) this.#noted = new NotedRuns();
  }

  has(key: string): boolean {
    this.#build();
    return this.#draft.idOf(key) !== undefined;
  }

  /** Value of the query's last run in this session or before it; undefined when it never ran. */
  valueOf(key: string): unknown {
    return this.#noted === undefined ? this.#draft.byKey(key)?.value : this.#noted.valueOf(key);
  }

  /** Keys that the query's last run read. */
  frameOf(key: string): readonly string[] {
    this.#build();
    return (this.#draft.byKey(key)?.frame ?? []).map((id) => this.#draft.node(id).key);
  }

  /** The input has changed: the queries that observed it become dirty. An input nobody observed costs nothing. */
  touch(key: string): void {
    this.#build();
    const id = this.#draft.idOf(key);
    if (id !== undefined) this.#markObservers(this.#draft.node(id), 'dirty');
  }

  /**
   * Brings the query up to date and keeps it until it is retired. Throws what `compute` throws; a query that has run before
   * then stays dirty with its old frame, and the session can go on.
   */
  evaluate(key: string): Evaluation {
    if (this.#noted?.has(key) === false) return this.#note(key, this.#noted);
    this.failedReads = NO_READS;
    this.#build();
    const id = this.#draft.idOf(key) ?? this.#create(key, 'query');
    try {
      const evaluation = this.#bringUpToDate(id, key);
      this.#setRoot(id, true);
      return evaluation;
    } finally {
      this.#sweep();
    }
  }

  /** The same for a query that has not run in this session nor before it: over an empty generation it is not looked for. */
  evaluateNew(key: string): Evaluation {
    return this.#noted === undefined ? this.evaluate(key) : this.#note(key, this.#noted);
  }

  /** Nobody outside asks for the query any more: it goes with its edges, unless another query depends on it. */
  retire(key: string): void {
    this.#build();
    const id = this.#draft.idOf(key);
    if (id !== undefined) this.#setRoot(id, false);
    this.#sweep();
  }

  /**
   * Returns the next generation, and makes the session read-only. Throws if a query is still marked, so stale values
   * are never published. If runs were only noted, the graph is built on first use, so that it does not delay the
   * output.
   */
  toGeneration(): Generation {
    if (this.#noted === undefined) return this.#nextGeneration();
    this.#isCommitted = true;
    return deferredGeneration(this.base.number + 1, () => {
      this.#build();
      return this.#nextGeneration();
    });
  }

  #nextGeneration(): Generation {
    if (this.#marks.size > 0) {
      const stale = [...this.#marks.keys()].slice(0, 3).map((id) => this.#draft.node(id).key);
      throw new Error(`graph: ${this.#marks.size} queries were left unevaluated, among them ${stale.join(', ')}`);
    }
    return this.#draft.toGeneration();
  }

  #note(key: string, noted: NotedRuns): Evaluation {
    if (this.#isCommitted) throw new Error(COMMITTED);
    this.failedReads = NO_READS;
    try {
      const value = noted.run(key, this.policy.compute);
      this.counters.executed++;
      return { value, before: undefined, outcome: 'executed', changed: true };
    } catch (error) {
      this.failedReads = noted.failedReads;
      throw error;
    }
  }

  /**
   * Builds the nodes and edges of the runs that were only noted. A timeout can stop the first caller midway without
   * running its cleanup, so each call starts again.
   */
  #build(): void {
    const noted = this.#noted;
    if (noted === undefined || noted.size === 0) return;
    this.#orphans.length = 0;
    this.#draft.clear();
    for (const { key, reads, value } of noted) {
      if (this.#draft.idOf(key) !== undefined)
        throw new Error(`graph: the query ${key} was evaluated as new, but had run before`);
      const frame = new FrameRecorder(this.#readOf, NO_EDGES);
      const id = this.#create(key, 'query');
      for (const input of reads) frame.input(input);
      this.#install(id, key, undefined, value, frame.ids);
    }
    this.#sweep();
    this.#noted = undefined;
  }

  #bringUpToDate(id: NodeId, key: string): Evaluation {
    if (this.#running.includes(id)) throw new Error(`graph: the query ${key} depends on itself`);
    if (this.#draft.find(id) === undefined) return this.#execute(id, key);
    const mark = this.#marks.get(id);
    if (mark === undefined) return this.#unchanged(id, 'green');
    if (mark === 'check' && !this.#frameChanged(id)) return this.#verify(id);
    return this.#execute(id, key);
  }

  #execute(id: NodeId, key: string): Evaluation {
    const before = this.#draft.find(id);
    const frame = new FrameRecorder(this.#readOf, before?.frame ?? NO_EDGES);
    this.#running.push(id);
    let value: unknown;
    try {
      value = this.policy.compute(key, frame, before?.value);
      // A dependency that failed has no edge, so nothing that was made without it may stay.
      if (frame.failure !== undefined) throw frame.failure.error;
    } catch (error) {
      this.#abandon(id, key, before === undefined, frame.ids);
      throw error;
    } finally {
      this.#running.pop();
    }
    this.counters.executed++;
    return this.#install(id, key, before, value, frame.ids);
  }

  #install(
    id: NodeId,
    key: string,
    before: GraphNode | undefined,
    value: unknown,
    frame: readonly NodeId[],
  ): Evaluation {
    const same = before !== undefined && this.policy.equal(before.value, value);
    if (same) this.counters.cutOff++;
    const kept = same ? before.value : value;
    const edges = this.#replaceFrame(id, before?.frame ?? NO_EDGES, frame);
    if (same && edges === before.frame) {
      this.#marks.delete(id);
      return { value: kept, before: kept, outcome: 'executed', changed: false };
    }
    // Read again: the query's own evaluation may have added observers.
    const observers = copyOf(this.#draft.find(id)?.observers ?? EMPTY_IDS);
    const root = before?.root ?? this.#running.length === 0;
    this.#draft.write(id, { key, kind: 'query', root, frame: edges, observers, value: kept });
    if (!root && sizeOf(observers) === 0) this.#orphans.push(id);
    this.#marks.delete(id);
    if (!same && before !== undefined) this.#markObservers(this.#draft.node(id), 'dirty');
    return { value: kept, before: before?.value, outcome: 'executed', changed: !same };
  }

  #verify(id: NodeId): Evaluation {
    this.#marks.delete(id);
    this.counters.verified++;
    return this.#unchanged(id, 'verified');
  }

  #unchanged(id: NodeId, outcome: 'green' | 'verified'): Evaluation {
    const { value } = this.#draft.node(id);
    return { value, before: value, outcome, changed: false };
  }

  /** Brings the dependencies up to date, in the order they were read; true as soon as one made `id` dirty. */
  #frameChanged(id: NodeId): boolean {
    for (const dependency of this.#draft.node(id).frame) {
      this.counters.edgesWalked++;
      if (this.#marks.has(dependency)) this.#bringUpToDate(dependency, this.#draft.node(dependency).key);
      if (this.#marks.get(id) === 'dirty') return true;
    }
    return false;
  }

  /** After a throw no new query stays; inputs that only this run has read are orphans already. */
  #abandon(id: NodeId, key: string, isNew: boolean, frame: readonly NodeId[]): void {
    this.failedReads = [...this.failedReads, ...frame.map((dependency) => this.#draft.node(dependency).key)];
    if (isNew) this.#draft.remove(id, key);
  }

  readonly #readOf = {
    input: (key: string, expected: NodeId | undefined): NodeId => {
      if (expected !== undefined && this.#draft.find(expected)?.key === key) return expected;
      return this.#draft.idOf(key) ?? this.#create(key, 'input');
    },
    query: (key: string): { id: NodeId; value: unknown } => {
      const id = this.#draft.idOf(key) ?? this.#create(key, 'query');
      return { id, value: this.#bringUpToDate(id, key).value };
    },
  };

  /** Keeps the old array when nothing moved, the common case: then no edge is touched at all. */
  #replaceFrame(id: NodeId, before: readonly NodeId[], after: readonly NodeId[]): readonly NodeId[] {
    if (before.length === after.length && before.every((dependency, at) => after[at] === dependency)) return before;
    // A node that is new has nothing to compare with, and a cold render makes thousands.
    const gone = before.length === 0 ? NO_NODES : new Set(before);
    // Most inputs have one observer, so those of one query share that set.
    const onlyThis = withId(EMPTY_IDS, id);
    for (const dependency of after) if (!gone.delete(dependency)) this.#observe(dependency, id, onlyThis);
    for (const dependency of gone) this.#unobserve(dependency, id);
    // The copy has no spare capacity.
    return after.slice();
  }

  #observe(dependency: NodeId, observer: NodeId, onlyObserver: IdSet): void {
    const node = this.#draft.own(dependency);
    node.observers = sizeOf(node.observers) === 0 ? onlyObserver : withId(node.observers, observer);
  }

  #unobserve(dependency: NodeId, observer: NodeId): void {
    const node = this.#draft.own(dependency);
    node.observers = withoutId(node.observers, observer);
    if (sizeOf(node.observers) === 0) this.#orphans.push(dependency);
  }

  #setRoot(id: NodeId, root: boolean): void {
    if (this.#draft.node(id).root !== root) this.#draft.own(id).root = root;
    if (!root) this.#orphans.push(id);
  }

  /** Removes the nodes without dependents, and then the nodes that only those depended on. */
  #sweep(): void {
    for (let id = this.#orphans.pop(); id !== undefined; id = this.#orphans.pop()) {
      const node = this.#draft.find(id);
      if (node === undefined || node.root || sizeOf(node.observers) > 0) continue;
      this.#draft.remove(id, node.key);
      this.#marks.delete(id);
      if (node.kind === 'query') this.counters.retired++;
      for (const dependency of node.frame) this.#unobserve(dependency, id);
    }
  }

  #markObservers(node: GraphNode, mark: Mark): void {
    for (const id of inOrder(node.observers)) {
      this.counters.edgesWalked++;
      const held = this.#marks.get(id);
      if (held === 'dirty' || held === mark) continue;
      this.#marks.set(id, mark);
      if (held !== undefined) continue;
      const observer = this.#draft.node(id);
      if (observer.root) this.onMarked(observer.key);
      this.#markObservers(observer, 'check');
    }
  }

  #create(key: string, kind: GraphNode['kind']): NodeId {
    const id = this.#draft.create(key, kind);
    if (kind === 'input') this.#orphans.push(id);
    return id;
  }
}
