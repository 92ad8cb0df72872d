import type { Checker } from '../check/checker.js';
import type { ScopePolicy } from '../check/scope-policy.js';
import type { VerdictCache } from '../check/verdict-cache.js';
import type { RenderConfig } from '../config/render-config.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import type { RenderHost } from '../render/host/render-host.js';
import { answerReview, recordOf } from './answer.js';
import { BadObjects } from './bad-objects.js';
import { CheckBatcher } from './check-batcher.js';
import { budgetOf } from './deadline.js';
import { type AdmissionRequest, type DecodedReview, decodeReview } from './decode-review.js';
import { denied, type Judgement, unjudged, withoutWork } from './decision.js';
import { admitUnjudged } from './fail-open.js';
import { Judge, type JudgeCall } from './judge.js';
import { Ledger } from './ledger.js';
import { coldMessage, noRootMessage, unjudgedMessage, warningLine, withBypass } from './messages.js';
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
  /** A fault of ours; the text may name internals and belongs into the log only. */
  readonly onInternalError?: (text: string) => void;
}

/** One HTTP request for a review; the shape that the server hands over. */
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

/** How long a request that fails open waits for a replica that is cold, and the backlog at which a deletion does not wait. */
const PATIENCE_MS = 1_000;

/**
 * From the text of an AdmissionReview to the text of its answer (docs/architecture.md#admission): decode, scope, deadline, queue, judge. Never
 * rejects: a fault of our own is an unjudged review with the uid of its request.
 */
export class Admission {
  readonly ledger: Ledger;
  readonly #judge: Judge;
  readonly #bad = new BadObjects();
  /** The reviews that are waiting or being judged, oldest first. */
  readonly #under = new Set<{ readonly receivedAt: number }>();

  constructor(private readonly options: AdmissionOptions) {
    const { host, checker, verdicts, policy, config } = options;
    const batcher = (): CheckBatcher => new CheckBatcher(host, checker, verdicts, policy);
    const batchers = { regular: batcher(), widened: batcher() };
    // A thread that is lost forgets what it was told, which is allowed: the ledger only ever adds strictness.
    this.ledger = new Ledger({
      remember: (body) => host.tell('remember', body),
      forget: (body) => host.tell('forget', body),
    });
    this.#judge = new Judge({
      host,
      policy,
      batchers,
      ledger: this.ledger,
      bad: this.#bad,
      settings: config.admission,
    });
  }

  /** Reviews waiting or being judged. */
  get queueLength(): number {
    return this.#under.size;
  }

  /** The watch has shown these changes; `revision` is the store's with them in. */
  shown(changes: readonly ObjectChange[], revision: number): void {
    this.ledger.shown(changes, revision);
  }

  async handle(
    call: ReviewHttpCall,
    decoded: DecodedReview = decodeReview(call.body),
  ): Promise<{ readonly status: number; readonly body: string }> {
    if (decoded.kind === 'malformed') {
      const { uid, apiVersion, message } = decoded;
      const judgement = this.#inMode(withoutWork(denied('malformed', message, 400)));
      this.#report({ uid, operation: '', label: '', dryRun: false }, call, judgement);
      return { status: uid === '' ? 400 : 200, body: answerReview(apiVersion, uid, judgement) };
    }
    const { request } = decoded;
    const { judgement, label } = await this.#guarded(request, call);
    const answered = withBypass(
      this.#inMode(call.failsOpen === true ? admitUnjudged(judgement) : judgement),
      call.registration,
    );
    this.#report({ uid: request.uid, operation: request.operation, label, dryRun: request.dryRun }, call, answered);
    return { status: 200, body: answerReview(request.apiVersion, request.uid, answered) };
  }

  async #guarded(request: AdmissionRequest, call: ReviewHttpCall): Promise<{ judgement: Judgement; label: string }> {
    const scope = scopeOf(request, this.options.config);
    const label = scope.kind === 'change' ? scope.change.label : rawLabel(request);
    if (scope.kind === 'outside') return { label, judgement: withoutWork({ kind: 'allowed', reason: scope.reason }) };
    if (scope.kind === 'refused') return { label, judgement: withoutWork(denied('request', scope.message, 400)) };
    const { host, config, renderProblem } = this.options;
    const isDeletion = request.operation === 'DELETE';
    const overload = this.#overload(isDeletion);
    if (overload !== undefined) return { label, judgement: overload };
    if (call.failsOpen === true && (!host.rooted || host.rendersCold)) {
      const waitMs = isDeletion || renderProblem?.() !== undefined ? 0 : Math.min(PATIENCE_MS, this.#budget(call));
      if (host.rooted || !(await host.waitForRoot(waitMs, call.signal))) return { label, judgement: this.#cold() };
    }
    // A deletion is only reviewed for its warnings.
    const mostMs = isDeletion ? config.admission.renderTimeoutMs + PATIENCE_MS : Infinity;
    const deadline = call.receivedAt + Math.min(this.#budget(call), mostMs);
    const judgement = await host.withRenders((handles) => this.judge(scope.change, { ...call, deadline, handles }));
    const isCold = judgement.decision.reason === 'cold' || (judgement.decision.reason === 'late' && host.rendersCold);
    return { label, judgement: isCold ? { ...judgement, decision: this.#cold().decision } : judgement };
  }

  #budget({ timeout }: ReviewHttpCall): number {
    const { admission } = this.options.config;
    return Math.min(budgetOf(timeout, admission), admission.budgetMs);
  }

  #overload(isDeletion: boolean): Judgement | undefined {
    const { size } = this.#under;
    const [oldest] = this.#under;
    const isFull = size >= this.options.config.admission.queueLength;
    const isSlow = isDeletion && oldest !== undefined && performance.now() - oldest.receivedAt > PATIENCE_MS;
    if (!isFull && !isSlow) return undefined;
    const cause = isFull ? `${size} reviews are already queued (admission.queueLength)` : 'earlier reviews are waiting';
    const fix = 'retry; give rendergate more CPU if it persists';
    return withoutWork(unjudged(isFull ? 'queue-full' : 'late', unjudgedMessage(cause, fix)));
  }

  #cold(): Judgement {
    const { host, renderProblem } = this.options;
    const { progress } = host;
    if (host.rooted) {
      const cause = `a full render is running (${progress.done} of ${progress.known} instances)`;
      return withoutWork(unjudged('cold', unjudgedMessage(cause, 'retry; if it persists, check the rendergate log')));
    }
    const problem = renderProblem?.();
    const text =
      problem === undefined ? coldMessage(progress, host.coldForMs, host.firstCheckSeconds) : noRootMessage(problem);
    return withoutWork(unjudged('cold', text));
  }

  /** Judges a change and remembers it when it is admitted. The judgement's render lives as long as `call.handles`. */
  async judge(reviewed: ReviewedChange, call: Omit<JudgeCall, 'reviewed' | 'leaveOut'>): Promise<Judgement> {
    const entry = { receivedAt: call.receivedAt };
    this.#under.add(entry);
    try {
      return await this.#judge.judge({ reviewed, ...call });
    } catch (error) {
      const text = error instanceof Error ? (error.message.split('\n')[0] ?? '') : 'unknown';
      this.#internal(text);
      return withoutWork(
        unjudged(
          'internal',
          unjudgedMessage(
            'internal error in rendergate',
            'retry; if it persists, report a bug with the rendergate log',
          ),
        ),
      );
    } finally {
      this.#under.delete(entry);
    }
  }

  /** `warn`: everything is judged all the same, and would-be denies become warnings (for the first week). */
  #inMode(judgement: Judgement): Judgement {
    const { decision } = judgement;
    if (this.options.config.admission.mode === 'enforce' || decision.kind === 'allowed') return judgement;
    const warning = warningLine(`would be ${decision.kind === 'denied' ? 'denied' : 'unjudged'}: ${decision.message}`);
    return {
      ...judgement,
      decision: { kind: 'allowed', reason: `warn-${decision.reason}` },
      warnings: [warning, ...judgement.warnings],
    };
  }

  #internal(text: string): void {
    this.options.onInternalError?.(text);
  }

  #report(
    about: { uid: string; operation: string; label: string; dryRun: boolean },
    call: ReviewHttpCall,
    judgement: Judgement,
  ): void {
    const { uid, operation, label, dryRun } = about;
    const totalMs = performance.now() - call.receivedAt;
    this.options.onReview(recordOf({ uid, operation, object: label, dryRun, totalMs }, judgement));
  }
}
