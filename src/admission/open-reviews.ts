import type { Decision } from './decision.js';
import type { Overload } from './fair-queue.js';

export interface OpenReview {
  readonly namespace: string;
  readonly receivedAt: number;
  readonly budgetMs: number;
}

/** A namespace, for as long as it has open reviews. */
interface NamespaceLoad {
  open: number;
  /** Reviews that got a verdict. */
  judged: number;
  /** How fast they got one while the review that closed last was open. */
  judgedPerMs: number;
  /** The longest budget of a review that a queue has shed, or 0. */
  shedBudgetMs: number;
}

/** From this share of the limit on, the remaining places are kept for namespaces with few reviews. */
const CROWDED_SHARE = 0.9;
/** An overloaded namespace keeps as many reviews open as get a verdict in this share of a budget. */
const BUDGET_SHARE = 1 / 3;
/** These measure the rate anew after a stall, in which it was 0. */
const MIN_OPEN = 4;

/** The reviews that are waiting or being judged, which `admission.queueLength` limits. */
export class OpenReviews {
  /** Oldest first. */
  readonly #reviews = new Map<OpenReview, { readonly load: NamespaceLoad; readonly judgedBefore: number }>();
  readonly #loads = new Map<string, NamespaceLoad>();

  constructor(private readonly limit: number) {}

  get size(): number {
    return this.#reviews.size;
  }

  get oldest(): OpenReview | undefined {
    return this.#reviews.keys().next().value;
  }

  add(review: OpenReview): void {
    const load = this.#loads.get(review.namespace) ?? { open: 0, judged: 0, judgedPerMs: 0, shedBudgetMs: 0 };
    load.open++;
    this.#loads.set(review.namespace, load);
    this.#reviews.set(review, { load, judgedBefore: load.judged });
  }

  close(review: OpenReview, decision: Decision): void {
    const entry = this.#reviews.get(review);
    if (entry === undefined) return;
    const { load, judgedBefore } = entry;
    const { namespace, receivedAt, budgetMs } = review;
    this.#reviews.delete(review);
    if (--load.open === 0) this.#loads.delete(namespace);
    if (decision.kind !== 'unjudged') load.judged++;
    load.judgedPerMs = (load.judged - judgedBefore) / Math.max(1, performance.now() - receivedAt);
    if (decision.reason === 'overload') load.shedBudgetMs = Math.max(load.shedBudgetMs, budgetMs);
  }

  /** Undefined if there is a place for another review of the namespace. One share is kept for a namespace that has none yet. */
  overloadFor(namespace: string): Overload | undefined {
    if (this.size < this.limit * CROWDED_SHARE) return undefined;
    const share = this.limit / (this.#loads.size + 1);
    if (this.size < this.limit && (this.#loads.get(namespace)?.open ?? 0) < share) return undefined;
    return this.#overload();
  }

  /**
   * Set if the review should not start, because its render would take CPU time from those that can finish. That needs proof: a
   * review of its namespace with as much time was shed. The first turns of a burst are slow, so they predict nothing.
   */
  shedOnArrival({ namespace, budgetMs }: OpenReview): Overload | undefined {
    const load = this.#loads.get(namespace);
    if (load === undefined || budgetMs > load.shedBudgetMs) return undefined;
    const maxOpen = Math.max(MIN_OPEN, load.judgedPerMs * budgetMs * BUDGET_SHARE);
    return load.open < maxOpen ? undefined : this.#overload();
  }

  #overload(): Overload {
    const [busyNamespace] = [...this.#loads].reduce((most, next) => (next[1].open > most[1].open ? next : most));
    return { busyNamespace };
  }
}
