import { IngestError } from '../../store/canonical.js';
import { refKey } from '../protocol/keys.js';
import { BacklogOverlay } from './backlog-overlay.js';
import { PendingOverlay, type ReviewedSession } from './pending-overlay.js';
import { RenderSuspended } from '../protocol/need.js';
import { OpenReview } from './open-review.js';
import { type Outputs, outputsDigest, sameOutputs } from '../output/output-tree.js';
import type { BacklogRelation, ReviewRender, ReviewReply, ThreadApi } from '../protocol/messages.js';
import type { ObjectChange, QuarantineEntry } from '../protocol/objects.js';
import { readsOf } from '../worker/render-report.js';
import type { Renderer } from '../worker/renderer.js';
import { type Candidate, combineReviews } from './combine-reviews.js';
import { applyChanges, outputsOf } from './overlay-outputs.js';
import { accessOf, isSmall, readsOfReview } from './review-footprint.js';
import { isRenderError, reviewFailure } from './review-failure.js';
import { quarantinedReaders } from '../quarantine/suspects.js';
import { denialsOf } from './review-denials.js';
import { warningsOf } from './review-warnings.js';
import { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';
import { runBounded, TimedOut } from '../worker/run-bounded.js';
import { sameAnswer } from './same-answer.js';
import { compareServedTraffic } from '../traffic/compare.js';
import { shadowWarnings } from '../traffic/shadowed-routes.js';
import { trafficWarnings } from '../traffic/warnings.js';
import { RenderFailure } from '../stages/template-fault.js';

/** What shared checks and the ledger need to know about a review's render. */
type ReviewedRender = Omit<Candidate, 'id' | 'isDryRun'>;

type ReviewBody = ThreadApi['review'][0];

interface Reviewed extends ReviewedSession {
  readonly outputs: Outputs;
  readonly digest: string;
  readonly unchanged: boolean;
  readonly needsCheck: boolean;
  /** A tenant's raw lines were rendered. */
  readonly raw: boolean;
  readonly trafficWarnings: readonly string[];
}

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
      const render = this.#render(review, body);
      const { session } = review;
      const isComplete = session !== undefined && (render.kind === 'rendered' || render.kind === 'fault');
      return this.#replyTo(
        body,
        render,
        body.backlog && isComplete ? this.backlog.relationTo(session, body.change) : undefined,
      );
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
    this.renderer.renders.release(render);
  }

  abandon(review: number): void {
    this.#suspended.delete(review);
  }

  #render(review: OpenReview, body: ReviewBody): ReviewRender {
    // The deferred work of a cold render must not count toward the review's timeout.
    this.renderer.finish();
    const expiresIn = body.expiresAt - Date.now();
    const left = Math.min(body.timeoutMs - review.busyMs, expiresIn);
    if (left <= 0) return { kind: 'late' };
    const { progress } = this.renderer.context;
    progress.instance('');
    this.#open = review;
    try {
      const latest = Math.min(this.maxTimeoutMs(body.timeoutMs) - review.busyMs, expiresIn);
      const done = runBounded(() => this.#run(review), left, latest);
      return this.#rendered(review, done);
    } catch (error) {
      if (error instanceof RenderSuspended) return this.#suspend(review, error);
      return this.#failed(review, error);
    } finally {
      this.#open = undefined;
      progress.stage('idle');
    }
  }

  #start(body: ReviewBody): OpenReview | undefined {
    const base = this.renderer.accepted;
    return base === undefined ? undefined : new OpenReview(body, base);
  }

  #resumed({ resumes = 0 }: ReviewBody): OpenReview | undefined {
    const review = this.#suspended.get(resumes);
    this.#suspended.delete(resumes);
    review?.resume();
    return review;
  }

  #suspend(review: OpenReview, { needs }: RenderSuspended): ReviewRender {
    review.suspend();
    review.raw ||= this.renderer.context.host.rawLinesUsed;
    this.#suspended.set(++this.#lastSuspended, review);
    return { kind: 'suspended', needs, review: this.#lastSuspended };
  }

  #failed({ body, session, stats }: OpenReview, error: unknown): ReviewRender {
    if (session === undefined) throw error;
    if (error instanceof IngestError) return { kind: 'refused', reason: error.message };
    const executed = session.executedKeys.length;
    return { ...reviewFailure(error, session, body.change), executed, ...stats() };
  }

  #run(review: OpenReview): Reviewed {
    const session = review.session ?? this.#overlaid(review);
    const { parent, base } = review;
    const { change } = review.body;
    const { host, plan } = this.renderer.context;
    const { config } = plan;
    host.rawLinesUsed = false;
    session.run();
    const outputs = session.outputs();
    const raw = host.rawLinesUsed || review.raw;
    const unchanged = sameOutputs(base.outputs, outputs);
    const traffic = compareServedTraffic(config, review.parent.traffic, session.traffic);
    // A deletion is never denied. Its author gets the Events as warnings.
    const denials = change.text === undefined ? [] : denialsOf(session, change, traffic);
    if (denials.length > 0) throw new RenderFailure(denials);
    const shadowed = shadowWarnings(config, review.parent.traffic, session.traffic);
    return {
      ...{ session, parent, base, outputs, unchanged, raw },
      digest: outputsDigest(outputs),
      needsCheck: !unchanged && !this.#addsNothing(review, session, outputs),
      trafficWarnings: [...trafficWarnings(config, traffic), ...shadowed],
    };
  }

  #overlaid(review: OpenReview): RenderSession {
    const { body, base } = review;
    // The ledger is rendered separately, so that its executions and warnings are not attributed to this change.
    const stored = body.backlog === 'include' || body.backlog === 'alone' ? this.backlog.state : undefined;
    if (stored !== undefined) {
      const ledger = body.without === 'all' ? undefined : this.#ledger.onto(stored, body.without);
      review.stored = stored;
      review.parent = ledger?.state ?? stored;
      review.parentTouched = [this.backlog.touched, ...(ledger ? [ledger.touched] : [])];
      review.includesLedger = review.parent !== stored;
    } else if (body.without !== 'all') {
      review.parent = this.#ledger.over(base, body.change, body.without);
      review.parentTouched = [this.#ledger.touched];
      review.includesLedger = this.#ledger.holdsOthers(body.without);
    }
    const session = (review.session = new RenderSession(this.renderer.context, review.parent));
    const leftOut = (body.leaveOut ?? []).map((ref) => ({ ...ref, text: undefined }));
    if (body.backlog !== 'alone') applyChanges(this.renderer, session, [...leftOut, body.change]);
    review.overlaid();
    return session;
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

  #rendered({ body, stored, parentTouched, includesLedger, stats }: OpenReview, done: Reviewed): ReviewRender {
    const { session, parent, base, outputs, digest, unchanged, needsCheck, raw } = done;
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
      warnings: [...done.trafficWarnings, ...warningsOf(session, body.change)],
      shareable: !raw && body.leaveOut === undefined && body.backlog !== 'alone' && isSmall(session),
      access: accessOf(session),
      dependsOnLedger: this.#readsDiffer(session, parent, stored, parentTouched),
      ...stats(),
    };
  }

  /** Whether the review would read other values on another parent state. The two differ only in `touched` inputs. */
  #readsDiffer(
    session: RenderSession,
    parent: RenderState,
    other: RenderState,
    touched: readonly ReadonlySet<string>[],
  ): boolean {
    if (parent === other) return false;
    const suspect = readsOfReview(session).filter((input) => touched.some((some) => some.has(input)));
    if (suspect.length === 0) return false;
    const { context } = this.renderer;
    const [left, right] = [new RenderSession(context, parent), new RenderSession(context, other)];
    return suspect.some((input) => !sameAnswer(input, left, right));
  }

  /** The quarantined objects that the author of this change is warned about (docs/internals/architecture.md#admission). */
  #related(change: ObjectChange): readonly QuarantineEntry[] {
    const { quarantine } = this.renderer;
    if (quarantine.size === 0) return [];
    const touched = new Set(quarantinedReaders(this.renderer, change).map(refKey));
    return quarantine.entries().filter((entry) => {
      if (refKey(entry) === refKey(change)) return false;
      return (change.namespace !== '' && entry.namespace === change.namespace) || touched.has(refKey(entry));
    });
  }

  combine({ renders, dryRuns = [], timeoutMs }: ThreadApi['combine'][0]): ThreadApi['combine'][1] {
    const candidates = renders.flatMap((id) => {
      const reviewed = this.#reviewed.get(id);
      return reviewed === undefined ? [] : [{ ...reviewed, id, isDryRun: dryRuns.includes(id) }];
    });
    return combineReviews(this.renderer, candidates, timeoutMs);
  }
}

function isLedgerError(error: unknown): boolean {
  return isRenderError(error) || error instanceof IngestError;
}
