import type { Checker } from '../check/checker.js';
import { slotsPerLane } from '../check/lanes.js';
import type { ScopePolicy } from '../check/scope-policy.js';
import type { VerdictCache } from '../check/verdict-cache.js';
import type { RenderConfig } from '../config/render-config.js';
import type { RenderHandles } from '../render/host/render-handles.js';
import type { RenderHost } from '../render/host/render-host.js';
import { Backlog } from './backlog.js';
import { BadObjects } from './bad-objects.js';
import { CheckBatcher } from './check-batcher.js';
import { ConcurrentReviews } from './concurrent-reviews.js';
import { type Attempt, ContinuedReviews, type VerdictNeed } from './continued-reviews.js';
import { budgetOf, endsInTime, type ReviewTimes } from './deadline.js';
import { Ledger } from './ledger.js';
import { coldMessage, noRootMessage, unjudgedMessage } from './messages.js';
import { RenderQueue } from './render-queue.js';
import { RetryDelays } from './retry-delays.js';
import { type QueuedReview, ReviewProgress, ReviewQueue, type ReviewRequest, scheduledUser } from './review-queue.js';
import type { ReviewedChange } from './reviewed-change.js';
import { type ReviewResult, unjudged, type Verdict, withoutWork } from './verdict.js';

export interface AdmissionOptions {
  readonly config: RenderConfig;
  readonly host: RenderHost;
  readonly checker: Checker;
  readonly verdicts: VerdictCache;
  readonly policy: ScopePolicy;
  /** The time that a check of the whole output may take. Default: `check.timeout`. */
  readonly fullCheckTimeoutMs?: () => number | undefined;
  /** Why the newest render was not accepted, if it was not. */
  readonly renderProblem?: () => string | undefined;
  /** The watches that the first render waits for, with their problems. */
  readonly unlisted?: () => readonly string[];
  /** Reports a bug. The text may name internals, so it is only for the log. */
  readonly onInternalError?: (text: string) => void;
}

/** What scheduling needs to know of a classified review. */
interface ScheduledReview {
  readonly request: { readonly user: string };
  readonly reviewed: ReviewedChange;
  readonly isDeletion: boolean;
  readonly failsOpen: boolean;
  readonly need: VerdictNeed;
}

/** The work of a review. It has to stop when `call.signal` aborts. */
type Judge = (admission: Admission, call: QueuedReview) => Promise<ReviewResult>;

/**
 * How long a request that fails open waits for a cold replica, and the queueing delay from which a deletion does not wait.
 */
const FAIL_OPEN_WAIT_MS = 1_000;

const BEHIND = withoutWork(
  unjudged('late', unjudgedMessage('earlier reviews are waiting', 'retry; give rendergate more CPU if it persists')),
);

/** What the reviews of one configuration share, and their scheduling (docs/internals/architecture.md#scheduling). */
export class Admission {
  readonly config: RenderConfig;
  readonly host: RenderHost;
  readonly checker: Pick<Checker, 'identity'>;
  readonly policy: ScopePolicy;
  readonly ledger: Ledger;
  readonly backlog: Backlog;
  readonly concurrent = new ConcurrentReviews();
  readonly badObjects = new BadObjects();
  readonly renders: RenderQueue;
  /** Slow checks queue apart. Only they may run past a deadline, because ordinary reviews do not wait for them. */
  readonly batchers: Readonly<Record<'regular' | 'slow', CheckBatcher>>;
  readonly #queue: ReviewQueue;
  readonly #continued: ContinuedReviews;
  readonly #retryDelays = new RetryDelays();
  /** The requests that have no answer yet. Work that goes on in the background is not among them. */
  readonly #unanswered = new Set<Promise<unknown>>();

  constructor(private readonly options: AdmissionOptions) {
    const { host, checker, verdicts, policy, config } = options;
    this.config = config;
    this.host = host;
    this.checker = checker;
    this.policy = policy;
    // A new render thread starts with an empty ledger. That is safe, because the ledger only makes reviews stricter.
    this.ledger = new Ledger({
      remember: (body) => host.tell('remember', body),
      forget: (body) => host.tell('forget', body),
    });
    this.backlog = new Backlog(host);
    this.renders = new RenderQueue(host, this.ledger, this.concurrent, config.admission);
    const slowLimits = () => ({ isSlow: true, timeoutMs: options.fullCheckTimeoutMs?.() ?? config.check.timeoutMs });
    this.batchers = {
      regular: new CheckBatcher(host, checker, verdicts, policy, slotsPerLane(config.check.concurrency)),
      slow: new CheckBatcher(host, checker, verdicts, policy, 1, slowLimits),
    };
    this.#queue = new ReviewQueue(config.admission.queueLength);
    this.#continued = new ContinuedReviews(host);
  }

  get queueLength(): number {
    return this.#queue.entries.size;
  }

  /** Resolves when the requests that have arrived so far are answered. */
  async answered(): Promise<void> {
    await Promise.allSettled(this.#unanswered);
  }

  /** Stops the reviews that go on in the background. */
  close(): void {
    this.#continued.close();
  }

  /** Queues the work, and resolves by the request's deadline: with the work's result, or with the reason for a retry. */
  schedule(review: ScheduledReview, call: ReviewTimes, judge: Judge): Promise<ReviewResult> {
    const result = this.#schedule(review, call, judge);
    this.#unanswered.add(result);
    return result.finally(() => this.#unanswered.delete(result));
  }

  async #schedule(review: ScheduledReview, call: ReviewTimes, judge: Judge): Promise<ReviewResult> {
    const { host, config } = this;
    const { reviewed, isDeletion, need } = review;
    const { receivedAt, signal } = call;
    const budgetMs = budgetOf(call.timeout, config.admission);
    if (isDeletion && this.#isBehind()) return BEHIND;
    // A request that fails open is admitted anyway, so it waits only briefly at the cold gate, and takes no entry.
    if (review.failsOpen && (!host.rooted || host.rendersCold)) {
      const waitMs =
        isDeletion || this.options.renderProblem?.() !== undefined ? 0 : Math.min(FAIL_OPEN_WAIT_MS, budgetMs);
      if (host.rooted || !(await host.waitForRoot(waitMs, signal))) return withoutWork(this.whyCold());
    }

    // A deletion is only reviewed for its warnings.
    const maxMs = isDeletion ? config.admission.renderTimeoutMs + FAIL_OPEN_WAIT_MS : Infinity;
    const user = scheduledUser(review.request.user);
    const request = { reviewed, user, receivedAt, deadline: receivedAt + Math.min(budgetMs, maxMs), signal };
    const withDelay = need === 'required' ? this.#retryDelays.open(user, reviewed.label) : undefined;
    const result = await this.#continued.run(request, need, (progress) => this.#start(request, progress, judge));
    const isCold = ['late', 'overload', 'backlog'].includes(result.verdict.reason) && host.rendersCold;
    const verdict = isCold ? this.whyCold() : result.verdict;
    return { ...result, verdict: withDelay?.(verdict) ?? verdict };
  }

  /** Queues the work of a caller that does not retry. */
  async runOnce(request: ReviewRequest, handles: RenderHandles, judge: Judge): Promise<ReviewResult> {
    const { entry, result } = this.#start(request, new ReviewProgress(handles), judge);
    // As in the webhook, a check that starts after the budget gets the longer timeout.
    const budgetEnd = request.receivedAt + this.config.admission.budgetMs;
    entry.progress.hasMissedDeadline = !(await endsInTime({ ...request, deadline: budgetEnd }, result));
    await endsInTime(request, result);
    entry.done();
    return result;
  }

  /** The verdict while there is no accepted root, or a full render is running. */
  whyCold(): Verdict {
    const { host, renderProblem, unlisted } = this.options;
    const { progress } = host;
    if (host.rooted) {
      const cause = `a full render is running (${progress.done} of ${progress.known} instances)`;
      return unjudged('cold', unjudgedMessage(cause, 'retry; if it persists, check the rendergate log'));
    }
    const lists = unlisted?.() ?? [];
    if (lists.length > 0) return unjudged('cold', noRootMessage(`waits for its objects: ${lists.join('; ')}`));
    const problem = renderProblem?.();
    if (problem !== undefined) return unjudged('cold', noRootMessage(`has not passed its check yet: ${problem}`));
    return unjudged('cold', coldMessage(progress, host.coldForMs, host.firstCheckSeconds));
  }

  #isBehind(): boolean {
    const oldest = [...this.#queue.entries].find(({ progress }) => !progress.isLong);
    return oldest !== undefined && performance.now() - oldest.receivedAt > FAIL_OPEN_WAIT_MS;
  }

  #start(request: ReviewRequest, progress: ReviewProgress, judge: Judge): Attempt {
    const { user, receivedAt, deadline, reviewed } = request;
    const entry = this.#queue.add({ user, namespace: reviewed.change.namespace, receivedAt, deadline, progress });
    const run = async (): Promise<ReviewResult> => {
      if (entry.shedAs !== undefined) return withoutWork(entry.shedAs);
      const call = { ...request, entry, signal: entry.signal };
      const result = await judge(this, call).catch((error: unknown) => this.#onBug(error));
      entry.done();
      const { verdict } = result;
      return verdict.kind === 'unjudged' ? { ...result, verdict: entry.shedAs ?? verdict } : result;
    };
    return { entry, result: run() };
  }

  #onBug(error: unknown): ReviewResult {
    const text = error instanceof Error ? (error.message.split('\n')[0] ?? '') : 'unknown';
    this.options.onInternalError?.(text);
    const fix = 'retry; if it persists, report a bug with the rendergate log';
    return withoutWork(unjudged('internal', unjudgedMessage('internal error in rendergate', fix)));
  }
}
