import type { Checker } from '../check/checker.js';
import { slotsPerLane } from '../check/lanes.js';
import type { ScopePolicy } from '../check/scope-policy.js';
import type { VerdictCache } from '../check/verdict-cache.js';
import type { RenderConfig } from '../config/render-config.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import type { RenderHost } from '../render/host/render-host.js';
import { answerReview, recordOf } from './answer.js';
import { Backlog } from './backlog.js';
import { BadObjects } from './bad-objects.js';
import { CheckBatcher } from './check-batcher.js';
import { budgetOf } from './deadline.js';
import { type AdmissionRequest, type DecodedReview, decodeReview } from './decode-review.js';
import { type Decision, denied, type Judgement, unjudged, withoutWork } from './decision.js';
import { admitUnjudged } from './fail-open.js';
import { Judge } from './judge.js';
import type { JudgeCall } from './judge-call.js';
import { Ledger } from './ledger.js';
import { coldMessage, noRootMessage, unjudgedMessage, warnModeWarning, warningLine, withBypass } from './messages.js';
import { OpenReviews } from './open-reviews.js';
import { overloaded, queueFull } from './overload.js';
import type { ReviewRecord } from './review-record.js';
import { rawLabel, type ReviewedChange, scopeOf } from './reviewed-change.js';

export interface AdmissionOptions {
  readonly config: RenderConfig;
  readonly host: RenderHost;
  readonly checker: Checker;
  readonly verdicts: VerdictCache;
  readonly policy: ScopePolicy;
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

/**
 * Answers an AdmissionReview (docs/internals/architecture.md#admission): decodes it, determines its scope and deadline, and judges
 * it. Never rejects: after an internal error the review is not judged.
 */
export class Admission {
  readonly ledger: Ledger;
  readonly backlog: Backlog;
  readonly #judge: Judge;
  readonly #bad = new BadObjects();
  readonly #pending: OpenReviews;

  constructor(private readonly options: AdmissionOptions) {
    const { host, checker, verdicts, policy, config } = options;
    const batcher = (seats: number): CheckBatcher => new CheckBatcher(host, checker, verdicts, policy, seats);
    const batchers = { regular: batcher(slotsPerLane(config.check.concurrency)), widened: batcher(1) };
    this.#pending = new OpenReviews(config.admission.queueLength);
    // A new render thread starts with an empty ledger. That is safe, because the ledger only makes reviews stricter.
    this.ledger = new Ledger({
      remember: (body) => host.tell('remember', body),
      forget: (body) => host.tell('forget', body),
    });
    this.backlog = new Backlog(host);
    this.#judge = new Judge({
      host,
      policy,
      batchers,
      ledger: this.ledger,
      backlog: this.backlog,
      bad: this.#bad,
      settings: config.admission,
      whyCold: () => this.#whyCold(),
    });
  }

  get queueLength(): number {
    return this.#pending.size;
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
      const judgement = this.#applyMode(withoutWork(denied('malformed', message, 400)));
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
    if (scope.kind === 'refused') return { label, judgement: withoutWork(denied('request', scope.message, 400)) };
    const { host, config, renderProblem } = this.options;
    const isDeletion = request.operation === 'DELETE';
    const overload = this.#overload(scope.change.change.namespace, isDeletion);
    if (overload !== undefined) return { label, judgement: overload };
    if (call.failsOpen === true && (!host.rooted || host.rendersCold)) {
      const waitMs =
        isDeletion || renderProblem?.() !== undefined ? 0 : Math.min(FAIL_OPEN_WAIT_MS, this.#budget(call));
      if (host.rooted || !(await host.waitForRoot(waitMs, call.signal)))
        return { label, judgement: withoutWork(this.#whyCold()) };
    }
    // A deletion is only reviewed for its warnings.
    const maxMs = isDeletion ? config.admission.renderTimeoutMs + FAIL_OPEN_WAIT_MS : Infinity;
    const deadline = call.receivedAt + Math.min(this.#budget(call), maxMs);
    const judgement = await host.withRenders((handles) => this.judge(scope.change, { ...call, deadline, handles }));
    const isCold = ['late', 'overload', 'backlog'].includes(judgement.decision.reason) && host.rendersCold;
    return { label, judgement: isCold ? { ...judgement, decision: this.#whyCold() } : judgement };
  }

  #budget({ timeout }: ReviewHttpCall): number {
    const { admission } = this.options.config;
    return Math.min(budgetOf(timeout, admission), admission.budgetMs);
  }

  #overload(namespace: string, isDeletion: boolean): Judgement | undefined {
    const { size, oldest } = this.#pending;
    const overload = this.#pending.overloadFor(namespace);
    if (overload !== undefined) return withoutWork(queueFull(size, namespace, overload));
    const isSlow = isDeletion && oldest !== undefined && performance.now() - oldest.receivedAt > FAIL_OPEN_WAIT_MS;
    if (!isSlow) return undefined;
    const fix = 'retry; give rendergate more CPU if it persists';
    return withoutWork(unjudged('late', unjudgedMessage('earlier reviews are waiting', fix)));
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

  /** Judges a change, and adds it to the ledger if it is admitted. The judgement's render lives as long as `call.handles`. */
  async judge(
    reviewed: ReviewedChange,
    call: Omit<JudgeCall, 'reviewed' | 'leaveOut' | 'backlog'>,
  ): Promise<Judgement> {
    const { receivedAt, deadline } = call;
    const entry = { namespace: reviewed.change.namespace, receivedAt, budgetMs: Math.round(deadline - receivedAt) };
    const overload = this.#pending.shedOnArrival(entry);
    if (overload !== undefined) return withoutWork(overloaded('the server', entry.namespace, overload));
    this.#pending.add(entry);
    const judgement = await this.#judge.judge({ reviewed, ...call }).catch((error: unknown) => this.#onBug(error));
    this.#pending.close(entry, judgement.decision);
    return judgement;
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
    const busyNamespace = original.kind === 'unjudged' ? original.busyNamespace : undefined;
    this.options.onReview(recordOf(request, { object, totalMs, busyNamespace }, judgement));
  }
}
