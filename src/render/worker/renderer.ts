import { CheckPlanner } from '../scope/check-planner.js';
import type { RenderConfig } from '../../config/render-config.js';
import { nodeCount } from '../../graph/generation.js';
import { uidOf } from '../../store/canonical.js';
import { type StoreChange, overlay, type ObjectEdit } from '../../store/object-store.js';
import { cpuTimeMs } from '../../util/cpu-time.js';
import { CandidateContents } from './candidate-contents.js';
import { EventTimeline, expiriesOf } from '../effects/event-timeline.js';
import { explainObject } from '../output/explain.js';
import type { Explanation } from '../protocol/explanation.js';
import { refKey } from '../protocol/keys.js';
import { RetainedRenders } from './retained-renders.js';
import { type Answer, type Need, RenderSuspended } from '../protocol/need.js';
import { flatDigest, flatFiles, type Outputs, outputsDigest, sameChecked, sameOutputs } from '../output/output-tree.js';
import type { Accepted, EffectNews, ReconcileReply, ThreadApi, ThreadStatus } from '../protocol/messages.js';
import type { ObjectChange, ObjectRef, StoredQuarantine } from '../protocol/objects.js';
import { type Quarantine } from '../quarantine/quarantine.js';
import { QuarantineManager, ReconcileRender } from '../quarantine/quarantine-manager.js';
import { RenderTimeout } from './render-timeout.js';
import { instancesOf, readsOf } from './render-report.js';
import { renderedResources } from '../output/rendered-resources.js';
import type { RenderedResource } from '../protocol/outputs.js';
import type { RenderContext } from '../session/render-context.js';
import { bypassEvents } from '../traffic/bypasses.js';
import { lossEvents } from '../traffic/warnings.js';
import { RenderSession } from '../session/render-session.js';
import { completeState, emptyState, readsInput, type RenderState } from '../session/render-state.js';
import { runBounded, TimedOut } from './run-bounded.js';
import { isSealed } from '../session/seal.js';
import { type Cursors, StoreSet } from './store-set.js';
import { RenderFailure, RenderStopped } from '../stages/template-fault.js';
import { mayChangeVerdicts } from '../output/evidence.js';

/** A committed render and the store revisions it saw. */
interface Committed {
  readonly state: RenderState;
  readonly cursors: Cursors;
  /** The revision of the URL contents. */
  readonly contents: number;
  /** The digest of the files for the checker. */
  readonly digest: string;
}

/** A reconcile render that is running or suspended. */
interface OpenRender extends Omit<Committed, 'state' | 'digest'> {
  readonly render: ReconcileRender;
  readonly cold: boolean;
  /** The time so far, excluding suspensions, and the CPU time in it. */
  renderMs: number;
  cpuMs: number;
}

/**
 * All render state of the process: the stores, the newest committed graph, the accepted root and the quarantine. Every
 * method is synchronous.
 */
export class Renderer {
  readonly stores: StoreSet;
  readonly checks: CheckPlanner;
  readonly #quarantines: QuarantineManager;
  readonly #timeline = new EventTimeline();
  readonly #candidates: CandidateContents;
  readonly renders = new RetainedRenders<Committed>();
  #newest: Committed | undefined;
  readonly #timeout: RenderTimeout;
  #accepted: Committed | undefined;
  /** A cold render's graph and indexes are built after its outputs have been sent. */
  #unfinished: RenderState | undefined;
  #suspended: OpenRender | undefined;

  constructor(readonly context: RenderContext) {
    this.stores = new StoreSet(context.plan.config, context.bodies);
    this.checks = new CheckPlanner(context.plan.config.check);
    this.#candidates = new CandidateContents(context, this.stores, () => this.#accepted?.state);
    const roots = () => ({ accepted: this.#accepted?.state, newest: this.#newest?.state });
    this.#quarantines = new QuarantineManager(context, this.stores, roots, this.#candidates.fresh);
    this.#timeout = new RenderTimeout(this.#quarantines);
  }

  get quarantine(): Quarantine {
    return this.#quarantines.quarantine;
  }

  get verdictContext(): string {
    return this.#quarantines.verdictContext;
  }

  /** The newest generation whose outputs passed their check. */
  get accepted(): RenderState | undefined {
    const state = this.#accepted?.state;
    return state !== undefined && this.#isReusable(state) ? state : undefined;
  }

  /** The root that a refused render is compared with. After a failed audit, that is the last one that passed in full. */
  get lastPassed(): RenderState | undefined {
    return this.quarantine.fallback ?? this.#accepted?.state;
  }

  get acceptedCursors(): Cursors | undefined {
    return this.#accepted?.cursors;
  }

  /**
   * Changes `extraContext` for the next reconcile. If only bindings templates read it, the instances whose props change run
   * again. Otherwise its readers are unknown, so that render is cold and there is no accepted root until it has passed its
   * check.
   */
  changeContext(extraContext: RenderConfig['extraContext']): void {
    const { host } = this.context;
    const before = host.extraContext;
    host.changeContext(extraContext);
    if (before === host.extraContext || host.contextIsTracked) return;
    for (const entry of this.quarantine.entries()) this.#quarantines.reconsider(entry);
  }

  #isReusable(state: RenderState): boolean {
    const { host } = this.context;
    return isSealed(state) && (state.context === host.extraContext || host.contextIsTracked);
  }

  // --- Reconcile

  /**
   * Renders the newest state of the stores, quarantines objects whose templates throw, and commits. A cold render has
   * no timeout unless `boundsCold` is set. A stopped render leaves nothing behind. `number` identifies the render for
   * cancellation.
   */
  reconcile(body: ThreadApi['reconcile'][0], number?: number): ThreadApi['reconcile'][1] {
    const reply = this.#attempt(body, number);
    // A cold render that timed out on a slow machine. No review can use a turn before it has ended.
    const isHeldUp = reply.kind === 'stopped' && reply.again === 'now' && this.#newest === undefined;
    return isHeldUp ? this.reconcile({ ...body, resumes: false }, number) : reply;
  }

  #attempt(
    { timeoutMs, boundsCold = false, resumes = false, time = Date.now() }: ThreadApi['reconcile'][0],
    number?: number,
  ): ThreadApi['reconcile'][1] {
    const started = performance.now();
    const cpuBefore = cpuTimeMs();
    this.context.progress.begin(number);
    const open = (resumes ? this.#suspended : undefined) ?? this.#open(time);
    this.#suspended = undefined;
    const { render, cold } = open;
    this.context.progress.isCold = cold;
    try {
      const isUnbounded = timeoutMs === undefined || (cold && !boundsCold);
      const bound = isUnbounded ? undefined : timeoutMs * this.#timeout.factor - open.renderMs;
      const outputs = runBounded(() => this.#quarantines.run(render), bound);
      open.renderMs += performance.now() - started;
      return this.#commit(open, outputs);
    } catch (error) {
      open.renderMs += performance.now() - started;
      open.cpuMs += cpuTimeMs() - cpuBefore;
      if (error instanceof RenderSuspended) return this.#suspend(open, error.needs);
      if (error instanceof RenderFailure) return { kind: 'failed', faults: error.faults };
      if (error instanceof RenderStopped) return { kind: 'stopped', why: error.why, message: error.message };
      if (error instanceof TimedOut) return this.#timeout.expired(render.session, open, timeoutMs ?? 0, cold);
      throw error;
    } finally {
      this.context.progress.end();
      this.context.progress.stage(this.#suspended === undefined ? 'idle' : 'fetching');
    }
  }

  #suspend(open: OpenRender, needs: readonly Need[]): ThreadApi['reconcile'][1] {
    this.#suspended = open;
    return { kind: 'suspended', needs };
  }

  /** Drops the suspended render. */
  abandon(): void {
    this.#suspended = undefined;
    this.context.progress.stage('idle');
  }

  supply(answers: readonly Answer[]): void {
    for (const answer of answers) {
      if (answer.kind === 'object') this.stores.supply(answer);
      else this.context.contents.put(answer.key, answer.content);
    }
  }

  #commit({ render: { session }, cursors, contents, cold, renderMs }: OpenRender, outputs: Outputs): ReconcileReply {
    const state = session.toState(outputs);
    this.quarantine.committed();
    if (cold) this.#unfinished = state;
    const digest = this.#digestOf(outputs, cold);
    // The assignment that publishes the render: graph, indexes and outputs at once, or nothing.
    this.#newest = { state, cursors, contents, digest };
    this.#candidates.fresh.note(session.freshContents);
    const reads = readsOf(new RenderSession(this.context, state));
    const render = this.renders.keep({ outputs, ...reads }, this.#newest);
    const accepted = this.#accepted?.state.outputs;
    return {
      kind: 'rendered',
      render,
      cold,
      executed: session.executedKeys.length,
      verified: session.graph.counters.verified,
      instances: instancesOf(this.context, state),
      unchanged: accepted !== undefined && sameOutputs(accepted, outputs),
      digest,
      quarantined: this.quarantine.entries(),
      renderMs,
    };
  }

  #digestOf(outputs: Outputs, cold: boolean): string {
    const last = this.#newest;
    if (last !== undefined && sameChecked(last.state.outputs, outputs)) return last.digest;
    return cold ? flatDigest(outputs) : outputsDigest(outputs);
  }

  /** The render is warm if the journal has every change since the newest graph. */
  #open(time: number): OpenRender {
    const cursors = this.stores.cursors();
    const contents = this.context.contents.revision;
    const { session, cold, hasNewInputs } = this.#openSession(time);
    return { render: new ReconcileRender(session, hasNewInputs), cursors, contents, cold, renderMs: 0, cpuMs: 0 };
  }

  #openSession(time: number): { session: RenderSession; cold: boolean; hasNewInputs: boolean } {
    const newest = this.#newest;
    const reading = newest === undefined ? undefined : this.stores.changesSince(newest.cursors);
    const isWarm = reading?.kind === 'exact' && newest !== undefined && this.#isReusable(newest.state);
    this.#quarantines.retryChanged(isWarm, this.context.contents);
    const contents = this.context.contents.changesSince(newest?.contents ?? 0);
    if (newest === undefined || !isWarm) return { session: this.#coldSession(time), cold: true, hasNewInputs: false };
    const session = new RenderSession(this.context, newest.state);
    for (const [alias, edits] of mergedEdits(reading.changes, this.quarantine)) session.applyEdits(alias, edits);
    session.followContents(contents);
    const moments = session.followClock(time, (key) => this.#isRead(key));
    for (const reader of this.quarantine.readersOf(new Set(moments))) this.#quarantines.reconsider(reader);
    this.#quarantines.apply(session);
    const { context, absent } = newest.state;
    const hasNewSettings = context !== this.context.host.extraContext || absent !== this.stores.absent;
    if (context !== this.context.host.extraContext) session.followContext();
    if (absent !== this.stores.absent) session.followAbsence(this.stores.absent);
    const hasNewInputs = reading.changes.length + contents.length + moments.length > 0 || hasNewSettings;
    return { session, cold: false, hasNewInputs };
  }

  #coldSession(time: number): RenderSession {
    const session = new RenderSession(this.context, emptyState(this.stores.absent, this.#quarantines.hasLost));
    session.followClock(time);
    const edits = this.quarantine.allEdits(this.#quarantines.find);
    for (const [alias, snapshot] of this.stores.snapshots())
      session.enumerate(overlay(snapshot, edits.get(alias) ?? []));
    return session;
  }

  // --- After the check

  /** The statuses and Events in which this render differs from the accepted root. */
  effects(id: number): EffectNews {
    const { snapshots, effects, traffic, clock } = this.renders.committed(id).state;
    const uid = ({ alias, namespace, name }: ObjectRef): string | undefined =>
      uidOf(snapshots.get(alias)?.find(namespace, name));
    const news = this.#timeline.news(this.#accepted?.state.effects, effects, uid);
    const losses = lossEvents(this.context.plan.config, this.accepted?.traffic ?? traffic, traffic, uid);
    const bypasses = bypassEvents(this.context.plan.config, traffic, this.context.host.extraContext);
    // Those Events would describe fields that the author never wrote.
    const events = [...news.events, ...losses, ...bypasses].filter((event) => !this.quarantine.isSubstituted(event));
    const dueAt = Math.min(news.dueAt ?? Infinity, clock.until);
    return { ...news, events, ...(dueAt < Infinity && { dueAt }) };
  }

  /** Returns null if the render read new URL contents whose readers' inputs have changed since. */
  accept(id: number): Accepted | null {
    const committed = this.renders.committed(id);
    const contents = this.#candidates.accept(committed.state, committed.cursors);
    if (contents === undefined) return null;
    this.checks.accept(committed.state.outputs);
    const before = this.#accepted?.state.outputs;
    this.#accepted = committed;
    this.#timeline.accept();
    this.#timeout.factor = 1;
    this.quarantine.accepted(() => before !== undefined && mayChangeVerdicts(before, committed.state.outputs));
    // The newest graph and the quarantine have both seen these changes, so the journal can drop them.
    this.stores.forgetBefore(committed.cursors);
    this.context.contents.forget(committed.contents);
    return {
      quarantine: { entries: this.quarantine.records() },
      contents,
      hasRetries: this.quarantine.retries.hasReady,
    };
  }

  /** See `ThreadApi`. */
  refuseContents(id: number, blamed: readonly ObjectRef[]): boolean {
    const session = new RenderSession(this.context, this.renders.committed(id).state);
    const { contents } = this.#quarantines;
    if (blamed.length === 0) return contents.refuseAll(session);
    const faults = blamed.map((object) => ({ object, reads: this.#quarantines.readsOfObject(object) }));
    contents.noteFaults(session, faults);
    return false;
  }

  /** Whether any template reads the content. If not, it is evicted. */
  holdsContent(key: string): boolean {
    // A suspended render's reads are in no state yet, and it could not be accepted without the content.
    if (this.#suspended !== undefined) return true;
    const isRead = this.#isRead(key);
    if (!isRead) this.context.contents.evict(key);
    return isRead;
  }

  #isRead(key: string): boolean {
    const states = [this.#newest?.state, this.#accepted?.state].filter((state) => state !== undefined);
    return states.some((state) => readsInput(state, key)) || this.quarantine.readersOf(new Set([key])).length > 0;
  }

  /** The graph of the newest render, even if that was refused. */
  get newestGraph(): RenderState['generation'] | undefined {
    return this.#newest?.state.generation;
  }

  quarantineBlamed(objects: ThreadApi['quarantine'][0]['objects']): void {
    this.#quarantines.putBlamed(objects);
  }

  unquarantine(objects: readonly ObjectRef[]): void {
    for (const object of objects) this.quarantine.lift(object);
  }

  restore(stored: StoredQuarantine): void {
    this.#quarantines.restore(stored);
  }

  /** Does the work that a cold render has deferred. */
  finish(): void {
    const state = this.#unfinished;
    this.#unfinished = undefined;
    if (state === undefined) return;
    completeState(state);
    this.checks.prepare(state.outputs);
  }

  get isUnfinished(): boolean {
    return this.#unfinished !== undefined;
  }

  // --- For checks and inspection

  files(id: number, all = false): ReturnType<typeof flatFiles> {
    return flatFiles(this.renders.of(id).outputs, all ? 'all' : 'haproxy');
  }

  resources(id: number): readonly RenderedResource[] {
    return renderedResources(this.renders.of(id).outputs, this.context.plan.config.apply);
  }

  acceptedFiles(): ReturnType<typeof flatFiles> {
    return this.#accepted === undefined ? [] : flatFiles(this.#accepted.state.outputs);
  }

  acceptedText(name: string): string {
    const output = this.#accepted?.state.outputs.get(name);
    return output === undefined ? '' : (flatFiles(new Map([[name, output]]))[0]?.text ?? '');
  }

  explain(ref: ObjectRef): Explanation {
    const state = this.#newest?.state ?? emptyState();
    return { ...explainObject(this.context.plan, state, ref), quarantine: this.quarantine.entry(ref) };
  }

  status(): ThreadStatus {
    const state = this.#newest?.state;
    return {
      objects: this.stores.sizes(),
      instances: state === undefined ? 0 : instancesOf(this.context, state),
      nodes: state === undefined ? 0 : nodeCount(state.generation),
      heapBytes: process.memoryUsage().heapUsed,
      expiries: expiriesOf(this.#accepted?.state.effects),
      quarantined: this.quarantine.entries(),
    };
  }

  parseEdit(change: ObjectChange): ObjectEdit {
    const { alias, namespace, name, text } = change;
    return { namespace, name, object: text === undefined ? undefined : this.stores.parse(alias, text) };
  }
}

/** The last edit of each object. Objects that are still in quarantine keep their fallbacks. */
function mergedEdits(changes: readonly StoreChange[], quarantine: Quarantine): Map<string, ObjectEdit[]> {
  const last = new Map<string, StoreChange>();
  for (const change of changes) {
    if (!quarantine.has(change)) last.set(refKey(change), change);
  }
  const edits = new Map<string, ObjectEdit[]>();
  for (const { alias, namespace, name, after } of last.values()) {
    edits.getOrInsert(alias, []).push({ namespace, name, object: after });
  }
  return edits;
}
