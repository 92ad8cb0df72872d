import { IngestError } from '../../store/canonical.js';
import type { ObjectEdit } from '../../store/object-store.js';
import { TemplateFault } from '../../template/faults.js';
import type { RenderFault } from '../protocol/render-fault.js';
import { inputsOfChange, instanceKey, isInstanceOf, rawAlias, refKey } from '../protocol/keys.js';
import { PendingOverlay, type ReviewedSession } from './pending-overlay.js';
import { RenderSuspended } from '../protocol/need.js';
import { OpenReview } from './open-review.js';
import { type Outputs, outputsDigest, sameOutputs } from '../output/output-tree.js';
import type { ReviewRender, ReviewReply, ThreadApi, TracedFault } from '../protocol/messages.js';
import type { ObjectChange, ObjectRef, QuarantineEntry } from '../protocol/objects.js';
import { readsOf } from '../worker/render-report.js';
import type { Renderer } from '../worker/renderer.js';
import { accessOf, footprintOf, IndependentReviews, readsOfReview } from './review-footprint.js';
import { latentFaults } from './latent-faults.js';
import { denialsOf } from './review-denials.js';
import { warningsOf } from './review-warnings.js';
import { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';
import { runBounded, TimedOut } from '../worker/run-bounded.js';
import { sameAnswer } from './same-answer.js';
import { faultId, RenderFailure, RenderStopped } from '../stages/template-fault.js';
import { blamedRef } from '../output/tracer.js';

/** What a shared check and the ledger have to know of a review's render. */
interface ReviewedRender extends ReviewedSession {
  readonly change: ObjectChange;
  /** Instances executed and cell keys written; undefined when they are too many to compare. */
  readonly footprint: ReadonlySet<string> | undefined;
  /** Inputs in which its ground may differ from its base. */
  readonly groundTouched: ReadonlySet<string>;
}

type ReviewBody = ThreadApi['review'][0];

interface Finished extends ReviewedSession {
  readonly outputs: Outputs;
  readonly digest: string;
  readonly unchanged: boolean;
  /** Raw lines of a tenant are among what was rendered. */
  readonly raw: boolean;
}

/** So long at most what has left the ledger may still be seen. */
const LEDGER_LAG_MS = 250;
/** A review may take so many times its time limit where that saves a time bound of its own. */
const PATIENCE = 1.2;

/**
 * Renders hypothetical changes over the accepted root, in sessions that are always dropped (docs/architecture.md#admission). Nothing of a
 * review can reach the graph: it is persistent, and a session only ever adds to its own layer.
 */
export class Reviewer {
  readonly #reviewed = new Map<number, ReviewedRender>();
  readonly #ground: PendingOverlay;
  #open: OpenReview | undefined;
  /** Reviews that wait for answers, by number. */
  readonly #suspended = new Map<number, OpenReview>();
  #lastSuspended = 0;

  constructor(
    private readonly renderer: Renderer,
    ledgerLagMs = LEDGER_LAG_MS,
  ) {
    this.#ground = new PendingOverlay(renderer, ledgerLagMs);
  }

  review(body: ReviewBody): ReviewReply {
    return this.#replyTo(body, this.#render(body));
  }

  #replyTo({ change }: ReviewBody, render: ReviewRender): ReviewReply {
    const { quarantine } = this.renderer;
    const isHeld = render.kind !== 'refused' && quarantine.has(change);
    const own = isHeld ? quarantine.entryWith(change, this.renderer.parseEdit(change).object) : undefined;
    return { render, own, standing: this.#standing(change) };
  }

  /** Answers the review that a time bound around it has stopped, if it was one; else that was work on the ledger. */
  stopped(): ReviewReply | undefined {
    const review = this.#open;
    this.#open = undefined;
    this.renderer.context.progress.stage('idle');
    if (review !== undefined) return this.#replyTo(review.body, this.#failed(review, new TimedOut('stopped')));
    this.#ground.clear();
    return undefined;
  }

  /** Milliseconds after which a review is stopped at the latest, where its bound is this. */
  patience(timeoutMs: number): number {
    return timeoutMs * PATIENCE;
  }

  /** Whether the work on the ledger can't wait for a pause in which nobody asks for a review. */
  get isBehind(): boolean {
    return this.#ground.isBehind;
  }

  /** A little of the work on the ledger, which the next review need not wait for then; false when there is none. */
  settle(): boolean {
    const base = this.renderer.accepted;
    if (base === undefined) return false;
    try {
      return this.#ground.settle(base);
    } catch (error) {
      // A review asks for what is needed.
      if (error instanceof RenderSuspended) return false;
      if (!isLedgerEnd(error)) throw error;
      this.#ground.clear();
      return false;
    }
  }

  /** `render`: the review's own, if it came to one; the ground goes on from it when nothing has moved meanwhile. */
  remember({ number, change, render }: ThreadApi['remember'][0]): void {
    this.#ground.remember(number, change, render === undefined ? undefined : this.#reviewed.get(render));
  }

  forget({ number }: ThreadApi['forget'][0]): void {
    this.#ground.forget(number);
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

  /** Nobody provides what the review needs. */
  abandon(review: number): void {
    this.#suspended.delete(review);
  }

  #render(body: ReviewBody): ReviewRender {
    const review = this.#resumed(body) ?? this.#begun(body);
    if (review === undefined) return { kind: 'cold' };
    // What a cold render has left for later is part of no review's time.
    this.renderer.finish();
    const expiresIn = body.expiresAt - Date.now();
    const left = Math.min(body.timeoutMs - review.busyMs, expiresIn);
    if (left <= 0) return { kind: 'late' };
    const { progress } = this.renderer.context;
    progress.instance('');
    this.#open = review;
    try {
      const latest = Math.min(this.patience(body.timeoutMs) - review.busyMs, expiresIn);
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

  #begun(body: ReviewBody): OpenReview | undefined {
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

  #failed({ body, session, course }: OpenReview, error: unknown): ReviewRender {
    if (session === undefined) return this.#renderWithoutLedger(body, error);
    if (error instanceof IngestError) return { kind: 'refused', reason: error.message };
    const executed = session.executedKeys.length;
    return { ...this.#ended(error, session, body.change), executed, ...course() } as ReviewRender;
  }

  /** The ledger only adds strictness: what can't be rendered of it is forgotten. */
  #renderWithoutLedger(body: ReviewBody, error: unknown): ReviewRender {
    if (body.without === 'all' || !isLedgerEnd(error)) throw error;
    this.#ground.clear();
    return this.#render({ ...body, without: 'all' });
  }

  #run(review: OpenReview): Finished {
    const session = review.session ?? this.#overlaid(review);
    const done = this.#finish(session, review.ground, review.base);
    // A deletion is never denied. Its author gets the Events as warnings.
    const denials = review.body.change.text === undefined ? [] : denialsOf(session, review.body.change);
    if (denials.length > 0) throw new RenderFailure(denials);
    return { ...done, raw: done.raw || review.raw };
  }

  #overlaid(review: OpenReview): RenderSession {
    const { body, base } = review;
    // What was admitted a moment ago is ground: its executions and warnings are not this change's.
    if (body.without !== 'all') {
      review.ground = this.#ground.over(base, body.change, body.without);
      review.groundTouched = this.#ground.touched;
      review.isOverLedger = this.#ground.holdsOthers(body.without);
    }
    const session = (review.session = new RenderSession(this.renderer.context, review.ground));
    this.#apply(session, [...(body.leaveOut ?? []).map((ref) => ({ ...ref, text: undefined })), body.change]);
    review.overlaid();
    return session;
  }

  #apply(session: RenderSession, changes: readonly ObjectChange[]): void {
    const byAlias = new Map<string, Map<string, ObjectEdit>>();
    for (const change of changes) {
      const edits = byAlias.get(change.alias) ?? new Map<string, ObjectEdit>();
      edits.set(`${change.namespace}/${change.name}`, this.renderer.parseEdit(change));
      byAlias.set(change.alias, edits);
    }
    for (const [alias, edits] of byAlias) {
      session.appear(alias);
      session.applyEdits(alias, [...edits.values()]);
    }
  }

  #finish(session: RenderSession, ground: RenderState, base: RenderState): Finished {
    const { host } = this.renderer.context;
    host.rawLinesUsed = false;
    session.run();
    const outputs = session.outputs();
    return {
      session,
      ground,
      base,
      outputs,
      digest: outputsDigest(outputs),
      unchanged: sameOutputs(base.outputs, outputs),
      raw: host.rawLinesUsed,
    };
  }

  #rendered({ body, groundTouched, course }: OpenReview, done: Finished): ReviewRender {
    const { session, ground, base, outputs, digest, unchanged, raw } = done;
    const render = this.renderer.renders.keep({ outputs, hasRawLines: raw, ...readsOf(session) });
    const footprint = raw || body.leaveOut !== undefined ? undefined : footprintOf(session);
    this.#reviewed.set(render, { session, ground, base, change: body.change, footprint, groundTouched });
    return {
      kind: 'rendered',
      render,
      unchanged,
      digest,
      executed: session.executedKeys.length,
      warnings: warningsOf(session, body.change),
      shareable: footprint !== undefined,
      access: accessOf(session),
      leansOnLedger: this.#seesOther(session, ground, base, [groundTouched]),
      ...course(),
    };
  }

  /** Whether the review would see something else over another ground; they differ in the touched inputs at most. */
  #seesOther(
    session: RenderSession,
    ground: RenderState,
    other: RenderState,
    touched: readonly ReadonlySet<string>[],
  ): boolean {
    if (ground === other) return false;
    const suspect = readsOfReview(session).filter((input) => touched.some((some) => some.has(input)));
    if (suspect.length === 0) return false;
    const { context } = this.renderer;
    const [left, right] = [new RenderSession(context, ground), new RenderSession(context, other)];
    return suspect.some((input) => !sameAnswer(input, left, right));
  }

  #ended(error: unknown, session: RenderSession, change: ObjectChange): object {
    const { running: instance } = this.renderer.context.progress.read();
    const own = isInstanceOf(instance, change);
    if (error instanceof RenderFailure) {
      const faults = error.faults.map((fault) => tracedFault(session, fault));
      return { kind: 'fault', faults, latent: latentFaults(session, change, faults) };
    }
    if (error instanceof TimedOut) return { kind: 'timeout', own, instance };
    // Looked at before an instance runs: the one that is named had no part in it.
    if (error instanceof RenderStopped && error.why === 'heap')
      return { kind: 'heap', own: false, message: error.message };
    // A template that grows a string past the engine's limit, or recurses too deep, outside of an instance.
    if (error instanceof TemplateFault || error instanceof RangeError)
      return { kind: 'heap', own, message: error.message };
    throw error;
  }

  /** Quarantines that a person who changes this object should hear of (docs/architecture.md#admission). */
  #standing(change: ObjectChange): readonly QuarantineEntry[] {
    const { quarantine } = this.renderer;
    if (quarantine.size === 0) return [];
    const touched = new Set(this.readersAside(change).map(refKey));
    return quarantine.entries().filter((entry) => {
      if (refKey(entry) === refKey(change)) return false;
      return (change.namespace !== '' && entry.namespace === change.namespace) || touched.has(refKey(entry));
    });
  }

  /** Objects in quarantine that have read this one, as it is stored. */
  readersAside(ref: ObjectRef): readonly ObjectRef[] {
    const { quarantine, stores } = this.renderer;
    const before = stores.find(ref.alias, ref.namespace, ref.name);
    const { paths } = stores.store(ref.alias).snapshot();
    const inputs = [ref.alias, rawAlias(ref.alias)].flatMap((alias) =>
      inputsOfChange({ ...ref, alias, before, after: before }, paths),
    );
    return quarantine.readersOf(new Set(inputs)).map(({ alias, namespace, name }) => ({ alias, namespace, name }));
  }

  // --- Shared checks

  /**
   * Renders the changes of several reviews together, for one check (docs/architecture.md#admission). Those that depend on others, or stand on another
   * root than the first, are left for later. The ground is that of the last one, which has most in.
   */
  combine({ renders, timeoutMs }: ThreadApi['combine'][0]): ThreadApi['combine'][1] {
    const independent = this.#independent(renders);
    const latest = independent.at(-1);
    if (latest === undefined) return { render: undefined };
    const members = independent.filter(
      ({ session, ground, groundTouched }) =>
        !this.#seesOther(session, ground, latest.ground, [groundTouched, latest.groundTouched]),
    );
    // The first has waited longest: it is not left behind again and again.
    if (members.length < 2 || members[0]?.id !== renders[0]) return { render: undefined };
    const session = new RenderSession(this.renderer.context, latest.ground);
    try {
      this.#apply(
        session,
        members.map((member) => member.change),
      );
      const run = (): Finished => this.#finish(session, latest.ground, latest.base);
      const { outputs, digest } = runBounded(run, timeoutMs);
      const taken = new Set(members.map(({ id }) => id));
      return {
        render: this.renderer.renders.keep({ outputs, ...readsOf(session) }),
        digest,
        left: renders.filter((id) => !taken.has(id)),
      };
    } catch (error) {
      if (isRenderEnd(error)) return { render: undefined };
      throw error;
    }
  }

  #independent(renders: readonly number[]): readonly (ReviewedRender & { readonly id: number })[] {
    const together = new IndependentReviews();
    let base: RenderState | undefined;
    return renders.flatMap((id) => {
      const reviewed = this.#reviewed.get(id);
      if (reviewed?.footprint === undefined || (base !== undefined && reviewed.base !== base)) return [];
      const { session, change, footprint } = reviewed;
      if (!together.join([...footprint, refKey(change)], readsOfReview(session), [...session.touched])) return [];
      base = reviewed.base;
      return [{ id, ...reviewed }];
    });
  }
}

function isLedgerEnd(error: unknown): boolean {
  return isRenderEnd(error) || error instanceof IngestError;
}

function isRenderEnd(error: unknown): boolean {
  return (
    error instanceof RenderFailure ||
    error instanceof TimedOut ||
    error instanceof RenderStopped ||
    error instanceof RenderSuspended
  );
}

export function tracedFault(session: RenderSession, fault: RenderFault): TracedFault {
  const { instance, field, place, excerpt, reason, derivedBy, value, expected, fix } = fault;
  return {
    id: faultId(fault),
    object: instance && blamedRef(session.context.plan, session, instance),
    instance: instance && instanceKey(instance),
    field,
    ...(derivedBy === undefined ? {} : { derivedBy }),
    value,
    expected,
    fix,
    template: place && { name: place.template, file: place.file, line: place.line, column: place.column },
    excerpt,
    rendered: undefined,
    text: reason,
  };
}
