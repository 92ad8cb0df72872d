import type { CheckScope } from '../protocol/check-scope.js';
import { CheckPlanner } from '../scope/check-planner.js';
import type { CheckFinding } from '../protocol/finding.js';
import type { RenderConfig } from '../../config/render-config.js';
import { nodeCount } from '../../graph/generation.js';
import { uidOf } from '../../store/canonical.js';
import { type StoreChange, overlay, type ObjectEdit } from '../../store/object-store.js';
import { CandidateContents } from './candidate-contents.js';
import { EventTimeline, expiriesOf } from '../effects/event-timeline.js';
import { explainObject } from '../output/explain.js';
import type { Explanation } from '../protocol/explanation.js';
import { identityKey, objectLabel } from '../protocol/keys.js';
import { RetainedRenders } from './retained-renders.js';
import { type Answer, type Need, RenderSuspended } from '../protocol/need.js';
import { flatDigest, flatFiles, type Outputs, outputsDigest, sameChecked, sameOutputs } from '../output/output-tree.js';
import type { PlannedInstance } from '../stages/planned-instance.js';
import type {
  Accepted,
  EffectNews,
  ReconcileReply,
  ThreadApi,
  ThreadStatus,
  TracedFault,
} from '../protocol/messages.js';
import type { ObjectChange, ObjectRef, StoredQuarantine } from '../protocol/objects.js';
import { addEdit, type Quarantine } from '../quarantine/quarantine.js';
import { QuarantineManager, RepairedRender } from '../quarantine/quarantine-manager.js';
import { instancesOf, readsOf } from './render-report.js';
import { renderedResources } from '../output/rendered-resources.js';
import type { RenderedResource } from '../protocol/outputs.js';
import type { RenderContext } from '../session/render-context.js';
import { RenderSession } from '../session/render-session.js';
import { completeState, emptyState, readsContent, type RenderState } from '../session/render-state.js';
import { runBounded, TimedOut } from './run-bounded.js';
import { isSealed } from '../session/seal.js';
import { type Cursors, StoreSet } from './store-set.js';
import { RenderFailure, RenderStopped } from '../stages/template-fault.js';
import { traceFinding } from '../output/tracer.js';

/** An instance is to blame for a render's end when it alone has taken so much of its time. */
const GUILTY_SHARE = 0.1;
/** While no instance runs, an output's own template may be one that never returns: then others have to have their turn. */
const MOST_PATIENCE = 4;

/** A committed render and the store revisions it saw. */
interface Committed {
  readonly state: RenderState;
  readonly cursors: Cursors;
  /** Of the contents of URLs. */
  readonly contents: number;
  /** Of what a checker gets. */
  readonly digest: string;
}

/** A reconcile render that is under way, or waits for answers. */
interface OpenRender extends Omit<Committed, 'state' | 'digest'> {
  readonly repaired: RepairedRender;
  readonly cold: boolean;
  /** Milliseconds that it has taken so far; to wait costs it nothing. */
  renderMs: number;
}

/**
 * All render state of the process: stores, the newest committed graph, the accepted root, quarantine. Works synchronously;
 * the render thread feeds it one request after the other.
 */
export class Renderer {
  readonly stores: StoreSet;
  readonly checks: CheckPlanner;
  readonly #keeper: QuarantineManager;
  readonly #timeline = new EventTimeline();
  readonly #candidates: CandidateContents;
  readonly renders = new RetainedRenders<Committed>();
  #newest: Committed | undefined;
  /** A warm render may take so many times its time limit. */
  #patience = 1;
  #accepted: Committed | undefined;
  /** Graph and indexes of a cold render are built after its outputs are on their way. */
  #unfinished: RenderState | undefined;
  #suspended: OpenRender | undefined;

  constructor(readonly context: RenderContext) {
    this.stores = new StoreSet(context.plan.config, context.bodies);
    this.checks = new CheckPlanner(context.plan.config.check);
    this.#candidates = new CandidateContents(context, this.stores, () => this.#accepted?.state);
    this.#keeper = new QuarantineManager(
      context,
      this.stores,
      () => ({
        accepted: this.#accepted?.state,
        newest: this.#newest?.state,
      }),
      this.#candidates.fresh,
    );
  }

  get quarantine(): Quarantine {
    return this.#keeper.quarantine;
  }

  get verdictContext(): string {
    return this.#keeper.verdictContext;
  }

  /** The newest generation whose outputs passed their check. */
  get accepted(): RenderState | undefined {
    const state = this.#accepted?.state;
    return state !== undefined && this.#holds(state) ? state : undefined;
  }

  /**
   * Other values of `extraContext` from the next reconcile on. Those instances run again whose props have changed, and no
   * others; where something else than a bindings template reads `extraContext`, what depends on it is not known, so that
   * render is cold, and there is no accepted root until it has passed its check.
   */
  changeContext(extraContext: RenderConfig['extraContext']): void {
    const { host } = this.context;
    const before = host.extraContext;
    host.changeContext(extraContext);
    if (before === host.extraContext || host.contextIsTracked) return;
    for (const entry of this.quarantine.entries()) this.#keeper.reconsider(entry);
  }

  #holds(state: RenderState): boolean {
    const { host } = this.context;
    return isSealed(state) && (state.context === host.extraContext || host.contextIsTracked);
  }

  // --- Reconcile

  /**
   * Brings the graph to the stores' newest state, quarantining objects that throw, and commits it. A cold render runs to
   * completion, unless nobody would end one that never does (decision 0029, 1); a render that is stopped leaves nothing
   * behind. `number` is what it is cancelled by. With `resumes` the suspended render goes on, if there still is one.
   */
  reconcile(
    { timeoutMs, boundsCold = false, resumes = false }: ThreadApi['reconcile'][0],
    number?: number,
  ): ThreadApi['reconcile'][1] {
    const started = performance.now();
    this.context.progress.begin(number);
    const open = (resumes ? this.#suspended : undefined) ?? this.#open();
    this.#suspended = undefined;
    const { repaired, cold } = open;
    this.context.progress.isCold = cold;
    try {
      const isFree = timeoutMs === undefined || (cold && !boundsCold);
      const bound = isFree ? undefined : timeoutMs * this.#patience - open.renderMs;
      const outputs = runBounded(() => this.#keeper.run(repaired), bound);
      open.renderMs += performance.now() - started;
      return this.#commit(open, outputs);
    } catch (error) {
      if (error instanceof RenderSuspended) return this.#suspend(open, started, error.needs);
      if (error instanceof RenderFailure) return { kind: 'failed', faults: error.faults };
      if (error instanceof RenderStopped) return { kind: 'stopped', why: error.why, message: error.message };
      if (error instanceof TimedOut) return this.#timedOut(repaired.session, timeoutMs ?? 0, cold);
      throw error;
    } finally {
      this.context.progress.end();
      this.context.progress.stage(this.#suspended === undefined ? 'idle' : 'fetching');
    }
  }

  #suspend(open: OpenRender, started: number, needs: readonly Need[]): ThreadApi['reconcile'][1] {
    open.renderMs += performance.now() - started;
    this.#suspended = open;
    return { kind: 'suspended', needs };
  }

  /** Nobody provides what the suspended render needs. */
  abandon(): void {
    this.#suspended = undefined;
    this.context.progress.stage('idle');
  }

  /** Answers to what renders need, and news of what they have read. */
  supply(answers: readonly Answer[]): void {
    for (const answer of answers) {
      if (answer.kind === 'object') this.stores.supply(answer);
      else this.context.contents.put(answer.key, answer.content);
    }
  }

  /**
   * The object whose instance ran when a warm render's time was up is held back, so that the next one gets on. If it had not run
   * for long, there was simply much to do, and the next one has twice the time: in the same it would never end.
   */
  #timedOut({ running, runningMs }: RenderSession, timeoutMs: number, cold: boolean): ReconcileReply {
    const message = `the render took longer than ${timeoutMs * this.#patience} ms (render.timeout)`;
    if (!cold && runningMs < timeoutMs * GUILTY_SHARE) {
      if (running === undefined && this.#patience >= MOST_PATIENCE)
        return { kind: 'stopped', why: 'timeout', message, again: 'later' };
      this.#patience *= 2;
      return { kind: 'stopped', why: 'timeout', message: `${message}; the next may take twice as long`, again: 'now' };
    }
    if (cold) {
      const who = running === undefined ? '' : `; ${labelOf(running)} was running`;
      return { kind: 'stopped', why: 'timeout', message: message + who };
    }
    // A resource projection runs for no single object.
    if (running !== undefined && running.subject.ref.name !== '')
      this.#keeper.putLate(running.subject.ref, running.spec.name);
    return { kind: 'stopped', why: 'timeout', message, again: 'now' };
  }

  #commit({ repaired: { session }, cursors, contents, cold, renderMs }: OpenRender, outputs: Outputs): ReconcileReply {
    const state = session.toState(outputs);
    this.quarantine.committed();
    if (cold) this.#unfinished = state;
    const digest = this.#digestOf(outputs, cold);
    // The assignment that publishes the render (decision 0023): graph, indexes and outputs at once, or nothing.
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

  /** Over the newest graph when every change since is known; else from nothing against new snapshots. */
  #open(): OpenRender {
    const cursors = this.stores.cursors();
    const contents = this.context.contents.revision;
    const { session, cold, follows } = this.#openSession();
    return { repaired: new RepairedRender(session, follows), cursors, contents, cold, renderMs: 0 };
  }

  /** `follows`: warm, and the stores have changed. */
  #openSession(): { session: RenderSession; cold: boolean; follows: boolean } {
    const newest = this.#newest;
    const reading = newest === undefined ? undefined : this.stores.changesSince(newest.cursors);
    const isWarm = reading?.kind === 'exact' && newest !== undefined && this.#holds(newest.state);
    this.#keeper.liftWhatMayHaveMended(isWarm, this.context.contents);
    const contents = this.context.contents.changesSince(newest?.contents ?? 0);
    if (newest === undefined || !isWarm) return { session: this.#coldSession(), cold: true, follows: false };
    const session = new RenderSession(this.context, newest.state);
    for (const [alias, edits] of mergedEdits(reading.changes, this.quarantine)) session.applyEdits(alias, edits);
    session.followContents(contents);
    this.#keeper.apply(session);
    const { context, absent } = newest.state;
    const isOther = context !== this.context.host.extraContext || absent !== this.stores.absent;
    if (context !== this.context.host.extraContext) session.followContext();
    if (absent !== this.stores.absent) session.followAbsence(this.stores.absent);
    return { session, cold: false, follows: reading.changes.length > 0 || contents.length > 0 || isOther };
  }

  #coldSession(): RenderSession {
    const session = new RenderSession(this.context, emptyState(this.stores.absent, this.#keeper.hasLost));
    const edits = this.quarantine.allEdits(this.#keeper.find);
    for (const [alias, snapshot] of this.stores.snapshots())
      session.enumerate(overlay(snapshot, edits.get(alias) ?? []));
    return session;
  }

  // --- After the check

  /** What the cluster is to be told when this render, and not the accepted root, is what there is. */
  effects(id: number): EffectNews {
    const { snapshots, effects } = this.renders.committed(id).state;
    const news = this.#timeline.news(this.#accepted?.state.effects, effects, ({ alias, namespace, name }) =>
      uidOf(snapshots.get(alias)?.find(namespace, name)),
    );
    // Those Events would describe fields that the author never wrote.
    return { ...news, events: news.events.filter((event) => !this.quarantine.isSubstituted(event)) };
  }

  /** Null: not accepted, since it would accept contents of URLs whose readers saw what has moved meanwhile. */
  accept(id: number): Accepted | null {
    const committed = this.renders.committed(id);
    const contents = this.#candidates.accept(committed.state, committed.cursors);
    if (contents === undefined) return null;
    this.checks.accept(committed.state.outputs);
    this.#accepted = committed;
    this.#timeline.accept();
    this.#patience = 1;
    this.quarantine.accepted();
    // The newest root and the quarantine have seen as much, and more: older changes would only fill the memory.
    this.stores.forgetBefore(committed.cursors);
    this.context.contents.forget(committed.contents);
    return {
      quarantine: { entries: this.quarantine.records() },
      contents,
      hasRetries: this.quarantine.retries.hasReady,
    };
  }

  /** The check refuses the render; says whether new contents of URLs were taken back in place of the blamed objects. */
  refuseContents(id: number, blamed: readonly ObjectRef[]): boolean {
    const reads = (): readonly string[] => blamed.flatMap((ref) => this.#keeper.readsOfObject(ref));
    return this.#candidates.refuse(this.renders.committed(id).state, blamed.length === 0 ? undefined : reads);
  }

  /** Whether anybody reads the content; if not, it is forgotten. */
  holdsContent(key: string): boolean {
    // What a render under way has read is in no state yet, and without it that render could not be accepted.
    if (this.#suspended !== undefined) return true;
    const states = [this.#newest?.state, this.#accepted?.state].filter((state) => state !== undefined);
    const isRead =
      states.some((state) => readsContent(state, key)) || this.quarantine.readersOf(new Set([key])).length > 0;
    if (!isRead) this.context.contents.evict(key);
    return isRead;
  }

  /** Holds objects back that the check blames; they are left out of the next render. */
  putAside(objects: ThreadApi['quarantine'][0]['objects']): void {
    this.#keeper.putAside(objects);
  }

  unquarantine(objects: readonly ObjectRef[]): void {
    for (const object of objects) this.quarantine.lift(object);
  }

  /** Objects changed since the accepted root, the newest change first; without a root, every source object. */
  suspects(): readonly ObjectRef[] {
    const reading = this.#accepted === undefined ? undefined : this.stores.changesSince(this.#accepted.cursors);
    const refs = new Map<string, ObjectRef>();
    const note = ({ alias, namespace, name }: ObjectRef): unknown =>
      refs.set(identityKey(alias, namespace, name), { alias, namespace, name });
    if (reading?.kind === 'exact') [...reading.changes.toReversed(), ...this.quarantine.released()].forEach(note);
    else {
      for (const [alias, snapshot] of this.stores.snapshots()) {
        for (const { namespace, name } of snapshot.identities()) note({ alias, namespace, name });
      }
    }
    return [...refs.values()].filter((ref) => !this.quarantine.has(ref));
  }

  /** Takes over quarantines of an earlier run whose objects are still the refused revisions. */
  restore(stored: StoredQuarantine): void {
    this.#keeper.restore(stored);
  }

  /** Builds what a cold render has left for later (decision 0023), if nobody has needed it before. */
  finish(): void {
    const state = this.#unfinished;
    this.#unfinished = undefined;
    if (state !== undefined) completeState(state);
  }

  get isUnfinished(): boolean {
    return this.#unfinished !== undefined;
  }

  // --- For checks and people

  files(id: number, all = false): ReturnType<typeof flatFiles> {
    return flatFiles(this.renders.of(id).outputs, all ? 'all' : 'haproxy');
  }

  resources(id: number): readonly RenderedResource[] {
    return renderedResources(this.renders.of(id).outputs, this.context.plan.config.apply);
  }

  acceptedFiles(): ReturnType<typeof flatFiles> {
    return this.#accepted === undefined ? [] : flatFiles(this.#accepted.state.outputs);
  }

  trace(id: number, findings: readonly CheckFinding[], scope: CheckScope = 'full'): readonly TracedFault[] {
    const render = this.renders.of(id);
    return findings.map((finding) => traceFinding(this.context, render, this.checks.restore(render, scope, finding)));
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

function labelOf({ spec, subject: { ref } }: PlannedInstance): string {
  return `${spec.name} of ${objectLabel(ref.alias, ref.namespace, ref.name)}`;
}

/** The last edit of each identity; a quarantined object's own change was lifted before, so its new content goes in. */
function mergedEdits(changes: readonly StoreChange[], quarantine: Quarantine): Map<string, ObjectEdit[]> {
  const last = new Map<string, StoreChange>();
  for (const change of changes) {
    if (!quarantine.has(change)) last.set(identityKey(change.alias, change.namespace, change.name), change);
  }
  const edits = new Map<string, ObjectEdit[]>();
  for (const { alias, namespace, name, after } of last.values()) {
    addEdit(edits, alias, { namespace, name, object: after });
  }
  return edits;
}
