import type { Overload } from './fair-queue.js';

export interface OpenReview {
  readonly namespace: string;
  readonly receivedAt: number;
}

/** From this share of the limit on, the remaining places are kept for namespaces with few reviews. */
const CROWDED_SHARE = 0.9;

/** The reviews that are waiting or being judged, which `admission.queueLength` limits. */
export class OpenReviews {
  /** Oldest first. */
  readonly #reviews = new Set<OpenReview>();
  readonly #counts = new Map<string, number>();

  constructor(private readonly limit: number) {}

  get size(): number {
    return this.#reviews.size;
  }

  get oldest(): OpenReview | undefined {
    return this.#reviews.values().next().value;
  }

  add(review: OpenReview): void {
    this.#reviews.add(review);
    this.#counts.set(review.namespace, this.#countOf(review.namespace) + 1);
  }

  delete(review: OpenReview): void {
    this.#reviews.delete(review);
    const count = this.#countOf(review.namespace) - 1;
    if (count > 0) this.#counts.set(review.namespace, count);
    else this.#counts.delete(review.namespace);
  }

  /** Undefined if there is a place for another review of the namespace. One share is kept for a namespace that has none yet. */
  overloadFor(namespace: string): Overload | undefined {
    if (this.size < this.limit * CROWDED_SHARE) return undefined;
    const share = this.limit / (this.#counts.size + 1);
    if (this.size < this.limit && this.#countOf(namespace) < share) return undefined;
    const [busyNamespace] = [...this.#counts].reduce((most, next) => (next[1] > most[1] ? next : most));
    return { busyNamespace };
  }

  #countOf(namespace: string): number {
    return this.#counts.get(namespace) ?? 0;
  }
}
