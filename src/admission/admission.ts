import type { Checker } from '../check/checker.js';
import { slotsPerLane } from '../check/lanes.js';
import type { ScopePolicy } from '../check/scope-policy.js';
import type { VerdictCache } from '../check/verdict-cache.js';
import type { RenderConfig } from '../config/render-config.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import type { RenderHandles } from '../render/host/render-handles.js';
import type { RenderHost } from '../render/host/render-host.js';
import { answerReview, recordOf } from './answer.js';
import { Backlog } from './backlog.js';
import { BadObjects } from './bad-objects.js';
import { CheckBatcher } from './check-batcher.js';
import { type Attempt, ContinuedReviews, type VerdictNeed } from './continued-reviews.js';
import { budgetOf } from './deadline.js';
import { type AdmissionRequest, type DecodedReview, decodeReview } from './decode-review.js';
import { type Decision, denied, type Judgement, unjudged, withoutWork } from './decision.js';
import { admitUnjudged } from './fail-open.js';
import { Judge } from './judge.js';
import { endsInTime, type ReviewRequest } from './judge-call.js';
import { Ledger } from './ledger.js';
import { coldMessage, noRootMessage, unjudgedMessage, warnModeWarning, warningLine, withBypass } from './messages.js';
import { RenderQueue } from './render-queue.js';
import { RetryDelays } from './retry-delays.js';
import { ReviewLine } from './review-line.js';
import { ReviewProgress } from './review-progress.js';
import type { ReviewRecord } from './review-record.js';
import { rawLabel, type ReviewedChange, scopeOf } from './reviewed-change.js';
import { scheduledUser } from './scheduled-user.js';

export interface AdmissionOptions {
  readonly config: RenderConfig;
  readonly host: RenderHost;
  readonly checker: Checker;
  readonly verdicts: VerdictCache;
  readonly policy: ScopePolicy;
  /** The time that a check of the whole output may take. Default: `check.timeout`. */
  readonly fullCheckTimeoutMs?: () => number | undefined;
  /** Called once for each review, for the log and the metrics. */
  readonly onReview: (record: ReviewRecord) => void;
  /** Why the newest render was not accepted, if it was not. */
  readonly renderProblem?: () => string | undefined;
  /** The watches that the first render waits for, with their problems. */
  readonly unlisted?: () => readonly string[];
  /** Reports a bug. The text may name internals, so it is only for the log. */
  readonly onInternalError?: (text: string) => void;
}

/** The HTTP request for one review. */
export interface ReviewHttpCall {
  readonly body: string;
  readonly timeout: string | undefined;
  readonly receivedAt: number;
  readonly signal: AbortSignal;
  /** The ValidatingWebhookConfiguration that sent the request. */
  readonly registration?: string | undefined;
  /** The request is a deletion, or the API server admits it when no replica answers. */
  readonly failsOpen?: boolean;
}

/**
 * How long a request that fails open waits for a cold replica, and the queueing delay from which a deletion does not wait.
 */
const FAIL_OPEN_WAIT_MS = 1_000;

const BEHIND = withoutWork(
  unjudged('late', unjudgedMessage('earlier reviews are waiting', 'retry; give rendergate more CPU if it persists')),
);

/**
 * Answers an AdmissionReview (docs/internals/architecture.md#admission): decodes it, determines its scope and deadline, and judges
 * it. Never rejects: after an internal error the review is not judged.
 */
export class Admission {
  readonly ledger: Ledger;
  readonly backlog: Backlog;
  readonly #judge: Judge;
  readonly #bad = new BadObjects();
  readonly #line: ReviewLine;
  readonly #continued: ContinuedReviews;
  readonly #retryDelays = new RetryDelays();

  constructor(private readonly options: AdmissionOptions) {
    const { host, checker, verdicts, policy, config } = options;
    const slowLimits = () => ({ isSlow: true, timeoutMs: options.fullCheckTimeoutMs?.() ?? config.check.timeoutMs });
    const batchers = {
      regular: new CheckBatcher(host, checker, verdicts, policy, slotsPerLane(config.check.concurrency)),
      slow: new CheckBatcher(host, checker, verdicts, policy, 1, slowLimits),
    };
    this.#line = new ReviewLine(config.admission.queueLength);
    this.#continued = new ContinuedReviews(host, (request, progress) => this.#start(request, progress));
    // A new render thread starts with an empty ledger. That is safe, because the ledger only makes reviews stricter.
    this.ledger = new Ledger({
      remember: (body) => host.tell('remember', body),
      forget: (body) => host.tell('forget', body),
    });
    this.backlog = new Backlog(host);
    this.#judge = new Judge({
      host,
      checker,
      policy,
      batchers,
      renders: new RenderQueue(host, this.ledger, config.admission),
      ledger: this.ledger,
      backlog: this.backlog,
      bad: this.#bad,
      settings: config.admission,
      whyCold: () => this.#whyCold(),
    });
  }

  get queueLength(): number {
    return this.#line.places.size;
  }

  /** Stops the reviews that go on in the background. */
  close(): void {
    this.#continued.close();
  }

  /** The watch has delivered these changes, and `revision` includes them. */
  shown(changes: readonly ObjectChange[], revision: number): void {
    this.ledger.shown(changes, revision);
  }

  async handle(
    call: ReviewHttpCall,
    decoded: DecodedReview = decodeReview(call.body),
  ): Promise<{ readonly status: number; readonly body: string }> {
    if (decoded.kind === 'malformed') {
      const { uid, apiVersion, message } = decoded;
      const judgement = this.#applyMode(withoutWork(denied('malformed', message)));
      this.#report({ uid }, '', call, judgement);
      return { status: uid === '' ? 400 : 200, body: answerReview(apiVersion, uid, judgement) };
    }
    const { request } = decoded;
    const { judgement, label } = await this.#decide(request, call);
    const answered = withBypass(
      this.#applyMode(call.failsOpen === true ? admitUnjudged(judgement) : judgement),
      call.registration,
    );
    this.#report(request, label, call, answered, judgement.decision);
    return { status: 200, body: answerReview(request.apiVersion, request.uid, answered) };
  }

  async #decide(request: AdmissionRequest, call: ReviewHttpCall): Promise<{ judgement: Judgement; label: string }> {
    const scope = scopeOf(request, this.options.config);
    const label = scope.kind === 'change' ? scope.change.label : rawLabel(request);
    if (scope.kind === 'outside') {
      const warnings = scope.warning === undefined ? [] : [warningLine(scope.warning)];
      return { label, judgement: { ...withoutWork({ kind: 'allowed', reason: scope.reason }), warnings } };
    }
    if (scope.kind === 'refused') return { label, judgement: withoutWork(denied('request', scope.message)) };
    const { host, config, renderProblem } = this.options;
    const isDeletion = request.operation === 'DELETE';
    if (isDeletion && this.#isBehind()) return { label, judgement: BEHIND };
    if (call.failsOpen === true && (!host.rooted || host.rendersCold)) {
      const waitMs =
        isDeletion || renderProblem?.() !== undefined ? 0 : Math.min(FAIL_OPEN_WAIT_MS, this.#budget(call));
      if (host.rooted || !(await host.waitForRoot(waitMs, call.signal)))
        return { label, judgement: withoutWork(this.#whyCold()) };
    }
    // A deletion is only reviewed for its warnings.
    const maxMs = isDeletion ? config.admission.renderTimeoutMs + FAIL_OPEN_WAIT_MS : Infinity;
    const deadline = call.receivedAt + Math.min(this.#budget(call), maxMs);
    const user = scheduledUser(request.user);
    const need = this.#verdictNeed(scope.change, call);
    const withDelay = need === 'required' ? this.#retryDelays.open(user, label) : undefined;
    const asked = { reviewed: scope.change, user, deadline, receivedAt: call.receivedAt, signal: call.signal };
    const judgement = await this.#continued.judge(asked, need);
    const isCold = ['late', 'overload', 'backlog'].includes(judgement.decision.reason) && host.rendersCold;
    const decision = isCold ? this.#whyCold() : judgement.decision;
    return { label, judgement: { ...judgement, decision: withDelay?.(decision) ?? decision } };
  }

  #verdictNeed({ operation, dying }: ReviewedChange, { failsOpen }: ReviewHttpCall): VerdictNeed {
    if (this.options.config.admission.mode === 'warn') return 'optional';
    if (failsOpen !== true) return 'required';
    // These are never denied.
    return operation === 'DELETE' || dying ? 'optional' : 'wanted';
  }

  #budget({ timeout }: ReviewHttpCall): number {
    const { admission } = this.options.config;
    return Math.min(budgetOf(timeout, admission), admission.budgetMs);
  }

  #isBehind(): boolean {
    const oldest = [...this.#line.places].find(({ progress }) => !progress.isLong);
    return oldest !== undefined && performance.now() - oldest.receivedAt > FAIL_OPEN_WAIT_MS;
  }

  #whyCold(): Decision {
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

  /**
   * Judges a change for an offline command, and adds it to the ledger if it is admitted.
   * The judgement's render lives as long as `call.handles`.
   */
  async judge(
    reviewed: ReviewedChange,
    call: Omit<ReviewRequest, 'reviewed' | 'user'> & { readonly handles: RenderHandles },
  ): Promise<Judgement> {
    const request = { ...call, reviewed, user: '' };
    const { place, judgement } = this.#start(request, new ReviewProgress(call.handles));
    // As in the webhook, a check that starts after the budget gets the longer timeout.
    const budgetEnd = call.receivedAt + this.options.config.admission.budgetMs;
    place.progress.hasMissedDeadline = !(await endsInTime({ ...request, deadline: budgetEnd }, judgement));
    await endsInTime(request, judgement);
    place.leave();
    return judgement;
  }

  #start(request: ReviewRequest, progress: ReviewProgress): Attempt {
    const { user, receivedAt, deadline, reviewed } = request;
    const place = this.#line.enter({ user, namespace: reviewed.change.namespace, receivedAt, deadline, progress });
    const judge = async (): Promise<Judgement> => {
      if (place.shedAs !== undefined) return withoutWork(place.shedAs);
      const call = { ...request, place, signal: place.signal };
      const judgement = await this.#judge.judge(call).catch((error: unknown) => this.#onBug(error));
      place.leave();
      const { decision } = judgement;
      return decision.kind === 'unjudged' ? { ...judgement, decision: place.shedAs ?? decision } : judgement;
    };
    return { place, judgement: judge() };
  }

  #onBug(error: unknown): Judgement {
    const text = error instanceof Error ? (error.message.split('\n')[0] ?? '') : 'unknown';
    this.options.onInternalError?.(text);
    const fix = 'retry; if it persists, report a bug with the rendergate log';
    return withoutWork(unjudged('internal', unjudgedMessage('internal error in rendergate', fix)));
  }

  /** In `warn` mode, every change is still judged, but a rejection becomes a warning. */
  #applyMode(judgement: Judgement): Judgement {
    const { decision } = judgement;
    if (this.options.config.admission.mode === 'enforce' || decision.kind === 'allowed') return judgement;
    const warning = warnModeWarning(decision);
    return {
      ...judgement,
      decision: { kind: 'allowed', reason: `warn-${decision.reason}` },
      warnings: [warning, ...judgement.warnings],
    };
  }

  #report(
    request: Parameters<typeof recordOf>[0],
    object: string,
    call: ReviewHttpCall,
    judgement: Judgement,
    original = judgement.decision,
  ): void {
    const totalMs = performance.now() - call.receivedAt;
    // A review that was shed counts as such even if it is admitted unchecked.
    const busy = original.kind === 'unjudged' ? original.busy : undefined;
    this.options.onReview(recordOf(request, { object, totalMs, ...busy }, judgement));
  }
}
