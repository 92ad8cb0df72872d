import { MAIN_FILE } from '../../config/render-config.js';
import { IngestError } from '../../store/canonical.js';
import { runToEnd } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import { BacklogOverlay } from './backlog-overlay.js';
import { PendingOverlay, type ReviewedSession } from './pending-overlay.js';
import { RenderSuspended } from '../protocol/need.js';
import { type Analysis, OpenReview } from './open-review.js';
import { type Outputs, outputsDigest, sameOutputs } from '../output/output-tree.js';
import type { BacklogRelation, ReviewRender, ReviewReply, ThreadApi } from '../protocol/messages.js';
import type { ObjectChange, QuarantineEntry } from '../protocol/objects.js';
import { readsOf } from '../worker/render-report.js';
import type { Renderer } from '../worker/renderer.js';
import { type Candidate, combineReviews } from './combine-reviews.js';
import { applyChanges, outputsOf } from './overlay-outputs.js';
import { accessOf, isSmall } from './review-footprint.js';
import { isRenderError, reviewFailure } from './review-failure.js';
import { quarantinedReaders } from '../quarantine/suspects.js';
import { analyze, backlogRelation } from './review-analysis.js';
import { RenderSession } from '../session/render-session.js';
import { RenderPaused } from '../stages/instance-runner.js';
import { runBounded, TimedOut } from '../worker/run-bounded.js';
import { canRebase, rebase } from './rebase.js';
import { RenderFailure } from '../stages/template-fault.js';

/** What shared checks and the ledger need to know about a review's render. */
type ReviewedRender = Omit<Candidate, 'id'>;

type ReviewBody = ThreadApi['review'][0];

interface Reviewed extends ReviewedSession, Analysis {
  readonly outputs: Outputs;
  readonly digest: string;
  readonly unchanged: boolean;
  readonly needsCheck: boolean;
}

/** A reason quotes its object, which another namespace may not read. */
const HIDDEN_REASON = 'its Events have the cause';
/** How long reviews may still see an expired ledger entry. */
const LEDGER_LAG_MS = 250;
/** A review may exceed its timeout by this factor, so that consecutive reviews can share one `runBounded`. */
const TIMEOUT_SLACK = 1.2;

/**
 * Renders proposed changes on the accepted root, in sessions that are always dropped (docs/internals/architecture.md#admission). A
 * review cannot affect the graph, because a session writes only to its own layer.
 */
export class Reviewer {
  readonly backlog: BacklogOverlay;
  readonly #reviewed = new Map<number, ReviewedRender>();
  readonly #ledger: PendingOverlay;
  #open: OpenReview | undefined;
  /** Reviews that wait for answers, by number. */
  readonly #suspended = new Map<number, OpenReview>();
  #lastSuspended = 0;
  /** Reviews that have needed more than one slice, by handle. */
  readonly #long = new Map<number, OpenReview>();

  constructor(
    private readonly renderer: Renderer,
    ledgerLagMs = LEDGER_LAG_MS,
  ) {
    this.#ledger = new PendingOverlay(renderer, ledgerLagMs);
    this.backlog = new BacklogOverlay(renderer);
  }

  review(body: ReviewBody): ReviewReply {
    const review = this.#resumed(body) ?? this.#start(body);
    if (review === undefined) return this.#replyTo(body, { kind: 'cold' });
    try {
      return this.#render(review, body);
    } catch (error) {
      // A ledger that cannot be rendered is dropped. That is safe, because it only makes reviews stricter.
      if (review.session !== undefined || body.without === 'all' || !isLedgerError(error)) throw error;
      this.#ledger.clear();
      return this.review({ ...body, without: 'all' });
    }
  }

  #replyTo({ change }: ReviewBody, render: ReviewRender, backlog?: BacklogRelation): ReviewReply {
    const { quarantine } = this.renderer;
    const isQuarantined = render.kind !== 'refused' && quarantine.has(change);
    const own = isQuarantined ? quarantine.entryWith(change, this.renderer.parseEdit(change).object) : undefined;
    return { render, own, related: this.#related(change), ...(backlog && { backlog }) };
  }

  /** Called when the shared timeout fires. Returns the reply if it interrupted a review, and not work on the ledger. */
  stopped(): ReviewReply | undefined {
    const review = this.#open;
    this.#open = undefined;
    this.renderer.context.progress.stage('idle');
    if (review?.session !== undefined) return this.#replyTo(review.body, this.#failed(review, new TimedOut('stopped')));
    this.#ledger.clear();
    return review && this.review({ ...review.body, without: 'all' });
  }

  /** The latest time at which a review with this timeout is stopped. */
  maxTimeoutMs(timeoutMs: number): number {
    return timeoutMs * TIMEOUT_SLACK;
  }

  /** Whether work on the ledger should not wait for an idle moment. */
  get isBehind(): boolean {
    return this.#ledger.isBehind;
  }

  /** Does one step of the work on the ledger ahead of the next review. Returns false if there is none. */
  catchUp(): boolean {
    const base = this.renderer.accepted;
    if (base === undefined) return false;
    try {
      return this.#ledger.catchUp(base);
    } catch (error) {
      // The next review will request the missing input.
      if (error instanceof RenderSuspended) return false;
      if (!isLedgerError(error)) throw error;
      this.#ledger.clear();
      return false;
    }
  }

  remember({ number, change, render, passed }: ThreadApi['remember'][0]): void {
    const { checks, renders } = this.renderer;
    const checked = passed === undefined ? undefined : renders.find(passed);
    if (checked !== undefined) checks.admit(checked);
    this.#ledger.remember(number, change, render === undefined ? undefined : this.#reviewed.get(render));
  }

  forget({ number }: ThreadApi['forget'][0]): void {
    this.#ledger.forget(number);
  }

  /** Throws if the review's render was released. */
  sessionOf(render: number): RenderSession {
    const reviewed = this.#reviewed.get(render);
    if (reviewed === undefined) throw new Error(`render ${render} is not kept any more`);
    return reviewed.session;
  }

  release(render: number): void {
    this.#reviewed.delete(render);
    this.#long.delete(render);
    this.renderer.renders.release(render);
  }

  abandon(review: number): void {
    this.#suspended.delete(review);
  }

  #render(review: OpenReview, body: ReviewBody): ReviewReply {
    // The deferred work of a cold render must not count toward the review's timeout.
    this.renderer.finish();
    const expiresIn = body.expiresAt - Date.now();
    // The engine's work after the instances cannot pause, and grows with their number.
    const timeoutMs = body.timeoutMs + review.slice.spentMs;
    const left = Math.min(timeoutMs, expiresIn);
    if (left <= 0) return this.#replyTo(body, { kind: 'late' });
    const { progress } = this.renderer.context;
    progress.instance('');
    this.#open = review;
    try {
      const latest = Math.min(this.maxTimeoutMs(timeoutMs), expiresIn);
      const done = runBounded(() => this.#run(review, body.sliceMs), left, latest);
      return this.#replyTo(body, this.#rendered(review, done), done.relation);
    } catch (error) {
      if (error instanceof RenderSuspended) return this.#replyTo(body, this.#suspend(review, error));
      if (error instanceof RenderPaused) return this.#replyTo(body, this.#pause(review));
      const render = this.#failed(review, error);
      const faulty = render.kind === 'fault' ? review.session : undefined;
      return this.#replyTo(body, render, faulty && runToEnd(backlogRelation(review, faulty)));
    } finally {
      this.#open = undefined;
      progress.stage('idle');
    }
  }

  #start(body: ReviewBody): OpenReview | undefined {
    const base = this.renderer.accepted;
    if (base === undefined) return undefined;
    return new OpenReview(body, base, this.backlog.rendered, this.#long.get(body.session ?? 0));
  }

  #resumed({ resumes = 0, session = 0, continues }: ReviewBody): OpenReview | undefined {
    const review = this.#suspended.get(resumes) ?? (continues === true ? this.#long.get(session) : undefined);
    this.#suspended.delete(resumes);
    review?.resume();
    return review;
  }

  #suspend(review: OpenReview, { needs }: RenderSuspended): ReviewRender {
    review.suspend();
    this.#suspended.set(++this.#lastSuspended, review);
    return { kind: 'suspended', needs, review: this.#lastSuspended };
  }

  #pause(review: OpenReview): ReviewRender {
    review.suspend();
    review.handle ??= this.renderer.renders.reserve();
    this.#long.set(review.handle, review);
    return { kind: 'paused', session: review.handle };
  }

  #failed({ body, session, handle, stats }: OpenReview, error: unknown): ReviewRender {
    if (session === undefined) throw error;
    // Only the faults of templates leave a session that can run on.
    if (handle !== undefined && !(error instanceof RenderFailure)) this.#long.delete(handle);
    if (error instanceof IngestError) return { kind: 'refused', reason: error.message };
    const executed = session.executedKeys.length;
    return { ...reviewFailure(error, session, body.change), executed, ...stats() };
  }

  #run(review: OpenReview, sliceMs: number | undefined): Reviewed {
    const session = review.session ?? this.#overlaid(review);
    const { parent, base, analyzing } = review;
    // An analysis that throws cannot go on, so a suspended review starts it again.
    review.analyzing = undefined;
    review.slice.begin(sliceMs);
    const outputs = analyzing?.outputs ?? this.#runTemplates(review, session);
    const rest = analyzing?.rest ?? analyze(review, session);
    const analysis = review.slice.run(rest);
    if (analysis === undefined) {
      review.analyzing = { outputs, rest };
      throw new RenderPaused();
    }
    const unchanged = sameOutputs(base.outputs, outputs);
    const needsCheck = !unchanged && !this.#addsNothing(review, session, outputs);
    return { ...analysis, session, parent, base, outputs, unchanged, needsCheck, digest: outputsDigest(outputs) };
  }

  #runTemplates(review: OpenReview, session: RenderSession): Outputs {
    const { host } = this.renderer.context;
    host.rawLinesUsed = false;
    try {
      session.run();
      return session.outputs();
    } finally {
      review.raw ||= host.rawLinesUsed;
    }
  }

  #overlaid(review: OpenReview): RenderSession {
    const { body, base, backlog } = review;
    // The ledger is rendered separately, so that its executions and warnings are not attributed to this change.
    if (backlog !== undefined && (body.backlog === 'include' || body.backlog === 'alone')) {
      const stored = backlog.state;
      const ledger = body.without === 'all' ? undefined : this.#ledger.onto(stored, body.without);
      review.stored = stored;
      review.parent = ledger?.state ?? stored;
      review.parentTouched = [backlog.access.writes, ...(ledger ? [ledger.touched] : [])];
      review.includesLedger = review.parent !== stored;
    } else if (body.without !== 'all') {
      review.parent = this.#ledger.over(base, body.change, body.without);
      review.parentTouched = [this.#ledger.touched];
      review.includesLedger = this.#ledger.holdsOthers(body.without);
    }
    const session = this.#openSession(review);
    review.overlaid();
    return session;
  }

  /** Takes over the session of an earlier review of the change, if there is one. */
  #openSession(review: OpenReview): RenderSession {
    const { body, parent, earlier, handle } = review;
    const leftOut = (body.leaveOut ?? []).map((ref) => ({ ...ref, text: undefined }));
    const changes = body.backlog === 'alone' ? [] : [...leftOut, body.change];
    review.earlier = undefined;
    review.slice.begin();
    if (handle !== undefined) this.#long.set(handle, review);
    if (earlier?.session !== undefined && canRebase(earlier.session, parent)) {
      review.session = earlier.session;
      review.raw = earlier.raw;
      rebase(this.renderer, review.session, parent, changes);
    } else {
      review.session = new RenderSession(this.renderer.context, parent, review.slice);
      applyChanges(this.renderer, review.session, changes);
    }
    return review.session;
  }

  /**
   * Whether the outputs differ from the accepted ones only by the ledger or the backlog. Quarantine may yet remove a part of the
   * backlog and bring the change to effect, so there the object itself must be unchanged.
   */
  #addsNothing({ body, parent, stored, base }: OpenReview, session: RenderSession, outputs: Outputs): boolean {
    if (body.backlog === 'alone' || parent === base) return false;
    if (session.touched.size === 0) return true;
    if (stored !== base || session.changed.size > 0) return false;
    try {
      return sameOutputs(outputsOf(this.renderer, parent, base), outputs);
    } catch (error) {
      if (error instanceof RenderFailure) return false;
      throw error;
    }
  }

  #rendered(review: OpenReview, done: Reviewed): ReviewRender {
    const { body, stored, includesLedger, raw, stats } = review;
    const { session, parent, base, outputs, digest, unchanged, needsCheck } = done;
    const isOrdinary = body.leaveOut === undefined && body.backlog !== 'alone' && review.handle === undefined;
    // In the files of another program, any text may refer to any other.
    const isOpaque = !outputs.has(MAIN_FILE);
    const isIndependent = this.renderer.context.plan.config.check.scope === 'independent';
    const includesBacklog = stored !== base;
    const checked = { outputs, hasRawLines: raw, includesLedger: includesLedger || includesBacklog };
    const render = this.renderer.renders.keep({ ...checked, ...readsOf(session) });
    this.#reviewed.set(render, { session, parent, base, outputs, change: body.change, includesBacklog });
    return {
      kind: 'rendered',
      render,
      unchanged,
      needsCheck,
      digest,
      executed: session.executedKeys.length,
      warnings: done.warnings,
      shareable: isOrdinary && !raw && !isOpaque && isSmall(session),
      access: accessOf(session),
      dependsOnLedger: (isOpaque && !isIndependent && needsCheck && includesLedger) || done.readsLedger,
      ...stats(),
    };
  }

  /** The quarantined objects that the author of this change is warned about (docs/internals/architecture.md#admission). */
  #related(change: ObjectChange): readonly QuarantineEntry[] {
    const { quarantine } = this.renderer;
    if (quarantine.size === 0) return [];
    const touched = new Set(quarantinedReaders(this.renderer, change).map(refKey));
    const related = quarantine.entries().filter((entry) => {
      if (refKey(entry) === refKey(change)) return false;
      return (change.namespace !== '' && entry.namespace === change.namespace) || touched.has(refKey(entry));
    });
    return related.map((entry) => (entry.namespace === change.namespace ? entry : { ...entry, reason: HIDDEN_REASON }));
  }

  combine({ renders, timeoutMs }: ThreadApi['combine'][0]): ThreadApi['combine'][1] {
    const candidates = renders.flatMap((id) => {
      const reviewed = this.#reviewed.get(id);
      return reviewed === undefined ? [] : [{ ...reviewed, id }];
    });
    return combineReviews(this.renderer, candidates, timeoutMs);
  }
}

function isLedgerError(error: unknown): boolean {
  return isRenderError(error) || error instanceof IngestError;
}
