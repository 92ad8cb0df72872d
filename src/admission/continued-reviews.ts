import type { RenderHost } from '../render/host/render-host.js';
import { refKey } from '../render/protocol/keys.js';
import { type Verdict, type ReviewResult, unjudged, withoutWork } from './verdict.js';
import { endsInTime } from './deadline.js';
import { unjudgedMessage } from './messages.js';
import { type QueueEntry, ReviewProgress, type ReviewRequest } from './review-queue.js';
import { contentDigest } from './reviewed-change.js';

/** The work that one request has started. */
export interface Attempt {
  readonly entry: QueueEntry;
  /** Never rejects. */
  readonly result: Promise<ReviewResult>;
}

/** Starts the work for a request, on the progress of its earlier tries. */
type Start = (progress: ReviewProgress) => Attempt;

/** What a change needs of a verdict. With `wanted`, it is admitted without one in the end. With `optional`, at its first deadline. */
export type VerdictNeed = 'required' | 'wanted' | 'optional';

interface Kept {
  readonly request: ReviewRequest;
  readonly digest: string;
  readonly expiry: NodeJS.Timeout;
  attempt: Attempt;
  /** The requests for it so far. */
  tries: number;
  /** What the previous attempt came to after its client had been answered. */
  previous?: Verdict;
  /** When the last request for it was answered. Infinity while one is open. */
  askedAt: number;
}

/** Each can hold a render of most of the cluster in memory. */
const MAX_USERS = 4;
/** Each try keeps its renders. client-go makes eleven, so a change that needs no verdict is admitted before its client gives up. */
const MAX_TRIES = { required: 22, wanted: 6 };
/** The Retry-After of an answer that says `continuing`. */
const RETRY_MS = 1_000;
/** Without a retry for this long, a review makes room for another. Two or three tries in a row can go to other replicas. */
const ABANDONED_MS = 35_000;
/** Without a retry for this long, a review is dropped. */
export const KEPT_MS = 120_000;

const GIVEN_UP = withoutWork(
  unjudged('late', unjudgedMessage('this review did not end within its retries', 'give rendergate more CPU'), 504),
);

/**
 * Lets one review of each user go on after its deadline, because a retry that started again would miss it again. The retry does
 * not get the old verdict. It is judged on its own inputs, with the progress so far (docs/internals/architecture.md#long-reviews).
 */
export class ContinuedReviews {
  /** By user, and at most `MAX_USERS`. Each owns its render handles until it is dropped. */
  readonly #kept = new Map<string, Kept>();

  constructor(private readonly host: Pick<RenderHost, 'openHandles'>) {}

  /** Answers by the request's deadline. */
  async run(request: ReviewRequest, need: VerdictNeed, start: Start): Promise<ReviewResult> {
    const kept = this.#keptFor(request);
    if (kept === undefined || need === 'optional') return this.#runAnew(request, need, start);
    kept.askedAt = Infinity;
    kept.expiry.refresh();
    const result = await this.#resume(request, kept, start);
    kept.askedAt = performance.now();
    const { kind, reason } = result.verdict;
    const willRetry = need === 'required' ? kind === 'unjudged' : reason === 'continuing';
    kept.tries++;
    const tries = need === 'wanted' ? triesOnAllReplicas(kept, request) : kept.tries;
    if (willRetry && tries < MAX_TRIES[need]) return result;
    this.#drop(kept);
    return reason === 'continuing' ? GIVEN_UP : result;
  }

  close(): void {
    for (const kept of this.#kept.values()) this.#drop(kept);
  }

  async #runAnew(request: ReviewRequest, need: VerdictNeed, start: Start): Promise<ReviewResult> {
    const progress = new ReviewProgress(this.host.openHandles());
    const attempt = start(progress);
    const keep = (): boolean => need !== 'optional' && !request.signal.aborted && this.#keep(request, attempt);
    if (!(await endsInTime(request, attempt.result))) {
      if (progress.isCostly && keep()) return continuing(attempt);
      attempt.entry.done();
    }
    const result = await attempt.result;
    const { kind, reason } = result.verdict;
    const wasCheckStopped = reason === 'checker-aborted';
    if (wasCheckStopped && progress.isLong && keep()) return continuing(attempt);
    const isWorthKeeping = need === 'required' && kind === 'unjudged' && (progress.isLong || wasCheckStopped);
    if (!isWorthKeeping || !keep()) progress.handles.close();
    return result;
  }

  async #resume(request: ReviewRequest, kept: Kept, start: Start): Promise<ReviewResult> {
    const { entry, result } = kept.attempt;
    if (!(await endsInTime(request, result))) return continuing(kept.attempt, kept.previous);
    if (entry.isAnswered) kept.previous = (await result).verdict;
    kept.attempt = start(entry.progress);
    const isInTime = await endsInTime(request, kept.attempt.result);
    return isInTime ? kept.attempt.result : continuing(kept.attempt, kept.previous);
  }

  #keptFor({ user, reviewed: { change } }: ReviewRequest): Kept | undefined {
    const kept = this.#kept.get(user);
    if (kept === undefined || kept.askedAt === Infinity) return undefined;
    if (refKey(kept.request.reviewed.change) !== refKey(change)) return undefined;
    if (kept.digest === contentDigest(change)) return kept;
    // The user has replaced that change.
    this.#drop(kept);
    return undefined;
  }

  /** Returns false if there is no room. */
  #keep(request: ReviewRequest, attempt: Attempt): boolean {
    const own = this.#kept.get(request.user);
    if (own !== undefined || this.#kept.size >= MAX_USERS) {
      const rivals = own === undefined ? [...this.#kept.values()] : [own];
      const abandoned = rivals.find(({ askedAt }) => performance.now() - askedAt > ABANDONED_MS);
      if (abandoned === undefined) return false;
      this.#drop(abandoned);
    }
    const digest = contentDigest(request.reviewed.change);
    const expiry = setTimeout(() => this.#drop(kept), KEPT_MS).unref();
    const kept: Kept = { request, digest, expiry, attempt, tries: 1, askedAt: performance.now() };
    this.#kept.set(request.user, kept);
    attempt.entry.progress.hasMissedDeadline = true;
    return true;
  }

  #drop({ request, expiry, attempt: { entry, result } }: Kept): void {
    this.#kept.delete(request.user);
    clearTimeout(expiry);
    entry.done();
    void result.then(() => entry.progress.handles.close());
  }
}

/** The API server can choose a replica for each request. The time since the first shows how many went elsewhere. */
function triesOnAllReplicas(kept: Kept, { receivedAt, deadline }: ReviewRequest): number {
  const tryMs = deadline - receivedAt + RETRY_MS;
  return Math.max(kept.tries, 1 + Math.floor((receivedAt - kept.request.receivedAt) / tryMs));
}

function continuing({ entry }: Attempt, previous?: Verdict): ReviewResult {
  entry.isAnswered = true;
  const cause = 'this review needs more time than one request has, and goes on in the background';
  const hasFailed = previous !== undefined && previous.kind !== 'allowed';
  const earlier = hasFailed ? `; its previous run ended with: ${previous.message.split('\n')[0]}` : '';
  const fix = 'apply the same change again within two minutes; kubectl, Helm and Flux do that by themselves';
  return withoutWork(unjudged('continuing', unjudgedMessage(cause + earlier, fix), 504));
}
