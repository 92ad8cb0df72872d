import type { CheckOutcome } from '../check/checker.js';
import type { RenderHandles } from '../render/host/render-handles.js';
import type { BacklogUse } from '../render/protocol/messages.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import { MAX_TIMER_MS } from '../util/max-timer.js';
import type { Deadline } from './deadline.js';
import { unjudgedMessage } from './messages.js';
import type { ReviewedChange } from './reviewed-change.js';
import { unjudged, type Verdict } from './verdict.js';

export interface ReviewRequest extends Deadline {
  readonly reviewed: ReviewedChange;
  /** As `scheduledUser` names it. */
  readonly user: string;
  /** `performance.now()` of the request's headers. */
  readonly receivedAt: number;
}

/** The work for a request. Its signal is that of its entry, so it can outlast the request. */
export interface QueuedReview extends ReviewRequest {
  readonly entry: QueueEntry;
  /** Other tenants' objects whose latent faults the change exposes. */
  readonly leaveOut?: readonly ObjectRef[];
  readonly backlog?: BacklogUse;
  /** The render's warnings are not needed. */
  readonly outcomeOnly?: boolean;
}

interface PassedRender {
  readonly render: number;
  readonly digest: string;
  readonly outcome: CheckOutcome;
  readonly warnings: readonly string[];
  /** The checker's identity. */
  readonly checker: string;
}

/** What the review of one change has done so far. Its later steps build on that, and so does a retry if it was kept. */
export class ReviewProgress {
  /** The handle of a render that has needed more than one slice. */
  session: number | undefined;
  /** The last render of a long review that passed its check. */
  passed: PassedRender | undefined;
  /** It has needed a check that may run past the deadline. */
  hasSlowCheck = false;
  /** Never goes back to false, so all retries of a kept review count as long. */
  hasMissedDeadline = false;

  constructor(readonly handles: RenderHandles) {}

  get isLong(): boolean {
    return this.session !== undefined || this.hasMissedDeadline;
  }

  /** Whether a missed deadline is due to the review's own work, which a retry would only repeat. */
  get isCostly(): boolean {
    return this.isLong || this.hasSlowCheck;
  }
}

interface Arrival {
  readonly user: string;
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** `performance.now()` of the request's headers, and of the end of its budget. */
  readonly receivedAt: number;
  readonly deadline: number;
  readonly progress: ReviewProgress;
}

/** A review's entry in the queue, from its arrival until its work ends. */
export interface QueueEntry extends Arrival {
  /** Aborts when the review has left the queue. Its work has to stop then. */
  readonly signal: AbortSignal;
  /** The answer, if the review was shed. Set before the signal aborts. */
  shedAs?: Verdict;
  /** The client has been told to retry, so the verdict of this work reaches nobody. */
  isAnswered: boolean;
  /** Sheds the review unless the returned function is called in time. */
  readonly beginWait: () => () => void;
  /** Removes the entry. It may be called more than once. */
  readonly done: () => void;
}

/** A step may wait for this share of the remaining time. The rest is for that step and the later ones. */
const WAIT_SHARE = 2 / 3;

/**
 * The reviews that are waiting or being judged. Only this queue sheds reviews: one that has waited too long for a step, or the newest
 * of the largest flow when it is full (docs/internals/architecture.md#scheduling).
 */
export class ReviewQueue {
  /** Oldest first, and at most `limit`. An entry is here exactly while its signal has not aborted. */
  readonly #entries = new Set<QueueEntry>();

  constructor(private readonly limit: number) {}

  get entries(): ReadonlySet<QueueEntry> {
    return this.#entries;
  }

  add(arrival: Arrival): QueueEntry {
    const left = new AbortController();
    const entry: QueueEntry = {
      ...arrival,
      signal: left.signal,
      isAnswered: false,
      beginWait: () => this.#beginWait(entry),
      done: () => {
        this.#entries.delete(entry);
        left.abort(LEFT);
      },
    };
    this.#entries.add(entry);
    if (this.#entries.size > this.limit) {
      const cause = `${this.limit} reviews are already queued (admission.queueLength)`;
      this.#shed(this.#newestOfLargestFlow() ?? entry, 'queue-full', cause);
    }
    return entry;
  }

  #beginWait(entry: QueueEntry): () => void {
    // Shedding it would lose the work that it has done.
    if (entry.progress.isLong) return () => undefined;
    const maxWaitMs = Math.max(0, entry.deadline - performance.now()) * WAIT_SHARE;
    const shed = (): void => this.#shed(entry, 'overload', 'the turn of this review did not come in time');
    const timer = setTimeout(shed, Math.min(maxWaitMs, MAX_TIMER_MS));
    return () => clearTimeout(timer);
  }

  #newestOfLargestFlow(): QueueEntry | undefined {
    return largestGroup(largestGroup([...this.#entries], 'user'), 'namespace').at(-1);
  }

  /** The sender does not learn the names of other users or their namespaces. The log has them. */
  #shed(entry: QueueEntry, reason: string, cause: string): void {
    const busy = this.#newestOfLargestFlow() ?? entry;
    const fix =
      busy.user === entry.user
        ? 'retry, and apply fewer objects at once: you have the most waiting reviews'
        : 'retry; if it persists, see busyUser in the rendergate log, and give rendergate more CPU';
    const message = unjudgedMessage(`rendergate is overloaded: ${cause}`, fix);
    entry.shedAs = { ...unjudged(reason, message), busy: { busyUser: busy.user, busyNamespace: busy.namespace } };
    entry.done();
  }
}

/** Without a reason, each abort would build an exception with its stack. */
const LEFT = new Error('the review has left the queue');

/** Among groups of one size, that with the newest entry. */
function largestGroup(entries: readonly QueueEntry[], by: 'user' | 'namespace'): readonly QueueEntry[] {
  const groups = new Map<string, QueueEntry[]>();
  let largest: readonly QueueEntry[] = [];
  for (const entry of entries) {
    const group = groups.getOrInsert(entry[by], []);
    if (group.push(entry) >= largest.length) largest = group;
  }
  return largest;
}

const SERVICE_ACCOUNT = /^(system:serviceaccount:[^:]+):[^:]+$/;

/**
 * The user that a review counts for in fair queuing, shedding, retry delays and long reviews. A tenant can create any number of
 * service accounts, so those of a namespace are one user.
 */
export function scheduledUser(username: string): string {
  return username.replace(SERVICE_ACCOUNT, '$1:*');
}
