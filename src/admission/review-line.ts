import { MAX_TIMER_MS } from '../util/max-timer.js';
import { type Decision, unjudged } from './decision.js';
import { unjudgedMessage } from './messages.js';
import type { ReviewProgress } from './review-progress.js';

interface Arrival {
  readonly user: string;
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** `performance.now()` of the request's headers, and of the end of its budget. */
  readonly receivedAt: number;
  readonly deadline: number;
  readonly progress: ReviewProgress;
}

/** A review's place in the line, from its arrival until its work ends. */
export interface Place extends Arrival {
  /** Aborts when the review has left the line. Its work has to stop then. */
  readonly signal: AbortSignal;
  /** The answer, if the review was shed. */
  shedAs?: Decision;
  /** The client has been told to retry, so the verdict of this work reaches nobody. */
  isAnswered: boolean;
  /** Sheds the review unless the returned function is called in time. */
  readonly beginWait: () => () => void;
  readonly leave: () => void;
}

/** A step may wait for this share of the remaining time. The rest is for that step and the later ones. */
const WAIT_SHARE = 2 / 3;

/**
 * The reviews that are waiting or being judged. Only the line sheds reviews: one whose turn does not come in time, or the newest
 * of the largest flow when it is full (docs/internals/architecture.md#scheduling).
 */
export class ReviewLine {
  /** Oldest first. */
  readonly #places = new Set<Place>();

  constructor(private readonly limit: number) {}

  get places(): ReadonlySet<Place> {
    return this.#places;
  }

  enter(arrival: Arrival): Place {
    const left = new AbortController();
    const place: Place = {
      ...arrival,
      signal: left.signal,
      isAnswered: false,
      beginWait: () => this.#beginWait(place),
      leave: () => {
        this.#places.delete(place);
        left.abort(LEFT);
      },
    };
    this.#places.add(place);
    if (this.#places.size > this.limit) {
      const cause = `${this.limit} reviews are already queued (admission.queueLength)`;
      this.#shed(this.#newestOfLargestFlow() ?? place, 'queue-full', cause);
    }
    return place;
  }

  #beginWait(place: Place): () => void {
    // Shedding it would lose the work that it has done.
    if (place.progress.isLong) return () => undefined;
    const maxWaitMs = Math.max(0, place.deadline - performance.now()) * WAIT_SHARE;
    const shed = (): void => this.#shed(place, 'overload', 'the turn of this review did not come in time');
    const timer = setTimeout(shed, Math.min(maxWaitMs, MAX_TIMER_MS));
    return () => clearTimeout(timer);
  }

  #newestOfLargestFlow(): Place | undefined {
    return largestGroup(largestGroup([...this.#places], 'user'), 'namespace').at(-1);
  }

  /** The sender does not learn the names of other users or their namespaces. The log has them. */
  #shed(place: Place, reason: string, cause: string): void {
    const busy = this.#newestOfLargestFlow() ?? place;
    const fix =
      busy.user === place.user
        ? 'retry, and apply fewer objects at once: you have the most waiting reviews'
        : 'retry; if it persists, see busyUser in the rendergate log, and give rendergate more CPU';
    const message = unjudgedMessage(`rendergate is overloaded: ${cause}`, fix);
    place.shedAs = { ...unjudged(reason, message), busy: { busyUser: busy.user, busyNamespace: busy.namespace } };
    place.leave();
  }
}

/** Without a reason, each abort would build an exception with its stack. */
const LEFT = new Error('the review has left the line');

/** Among groups of one size, that with the newest place. */
function largestGroup(places: readonly Place[], by: 'user' | 'namespace'): readonly Place[] {
  const groups = new Map<string, Place[]>();
  let largest: readonly Place[] = [];
  for (const place of places) {
    const group = groups.getOrInsert(place[by], []);
    if (group.push(place) >= largest.length) largest = group;
  }
  return largest;
}
