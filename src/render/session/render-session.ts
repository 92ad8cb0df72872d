import type { RenderConfig } from '../../config/render-config.js';
import { differingKeys, nodeByKey } from '../../graph/generation.js';
import type { GraphSession } from '../../graph/session.js';
import type { ObjectEdit, StoreChange } from '../../store/object-store.js';
import type { HttpContent } from '../../store/http-store.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { Activation, type ActivationHost } from '../stages/activation.js';
import type { PlanDraft } from '../effects/backend-plan.js';
import { Bindings, type BindingsHost } from '../stages/bindings.js';
import type { ChunkTree } from '../output/chunk-tree.js';
import type { Contribution } from '../effects/contribution.js';
import { Demand } from '../stages/demand.js';
import { DerivedViews, type ViewsHost } from '../stages/derived-views.js';
import { Followers } from '../stages/followers.js';
import type { InstanceResult } from '../stages/instance-result.js';
import { InstanceRunner, type Pacer } from '../stages/instance-runner.js';
import { clockKey, CONTEXT_KEY, instanceKey, isInstanceKey, parseInstanceKey } from '../protocol/keys.js';
import type { Outputs } from '../output/output-tree.js';
import { OutputRuns } from '../output/output-runs.js';
import { PendingInstances } from '../stages/pending-instances.js';
import type { PendingWave } from '../stages/pending-wave.js';
import { type HttpContents, PinnedContents } from './pinned-contents.js';
import { PinnedBodies } from './pinned-bodies.js';
import { nearestTime, PinnedClock } from './pinned-clock.js';
import { PinnedSnapshots } from './pinned-snapshots.js';
import type { DeclarationFault } from '../effects/plan-faults.js';
import {
  type ChangedInstance,
  DERIVE_WAVE,
  type PlannedInstance,
  plannedInstance,
  queryOf,
  Subject,
} from '../stages/planned-instance.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderContext } from './render-context.js';
import { renderOutputs } from '../output/render-outputs.js';
import { NOBODY_LOST, type RenderState } from './render-state.js';
import { refusedUpdates, takeovers } from './refused-updates.js';
import { sealed } from './seal.js';
import { RenderFailure } from '../stages/template-fault.js';
import { placeOfGiven } from '../output/tracer.js';
import type { GroupWinnerChange } from './selection-invalidation.js';
import { SessionResults } from './session-results.js';
import { openStageGraph } from './stage-graph.js';

/**
 * One render's private changes on top of a committed state (docs/internals/architecture.md#rendering). `applyEdits`
 * takes changes, `run` brings the instances up to date, `outputs` assembles the files, and `toState` returns the next
 * committed state. A session that is dropped leaves no trace.
 */
export class RenderSession {
  #graph: GraphSession | undefined;
  readonly outputRuns: OutputRuns;
  readonly bodies: PinnedBodies | undefined;
  readonly demand: Demand;
  readonly #snapshots: PinnedSnapshots;
  readonly #contents: PinnedContents;
  readonly #clock: PinnedClock;
  readonly #results: SessionResults;
  readonly #pending: PendingInstances;
  readonly #runner: InstanceRunner;
  readonly #touched = new Set<string>();
  readonly #bindings: Bindings;
  readonly #views: DerivedViews;
  readonly #activation: Activation;
  readonly #followers: Followers;
  #context: RenderConfig['extraContext'];
  /** Whether an instance may have read a binding or a derived view in this session. */
  #hasViewReaders = false;
  /** The state below the session's own layer. */
  readonly #origin: RenderState;

  constructor(
    readonly context: RenderContext,
    base: RenderState,
    pacer?: Pacer,
  ) {
    const { plan } = context;
    this.#origin = base;
    this.#snapshots = new PinnedSnapshots(plan, base.snapshots);
    this.#contents = new PinnedContents(base.contents, context.contents);
    this.#clock = new PinnedClock(base.clock);
    this.#results = new SessionResults(
      plan,
      base,
      (key) => this.#touch(key),
      (instance) => (this.graph.valueOf(instance) as InstanceResult | undefined)?.declared,
    );
    this.#pending = new PendingInstances(plan);
    this.#runner = new InstanceRunner(context, this, this.#pending, pacer);
    this.outputRuns = new OutputRuns(base.outputRuns, this.#touched);
    this.#context = base.context ?? context.host.extraContext;
    const stages = this.#stagesHost();
    this.bodies = plan.onDemand.size === 0 ? undefined : new PinnedBodies(plan.onDemand, context.bodies);
    this.#bindings = new Bindings(plan, base, stages);
    this.#views = new DerivedViews(stages);
    this.#activation = new Activation(stages);
    this.#followers = new Followers(plan, stages);
    this.demand = new Demand(plan, {
      bindings: this.#bindings,
      activation: this.#activation,
      runWave: (number) => this.#runWave(number),
      endWave: (number) => this.#results.endWave(number),
    });
  }

  /** One object serves all stages, because every review creates a session. */
  #stagesHost(): BindingsHost & ViewsHost & ActivationHost {
    return {
      templates: this.context.host,
      context: () => this.#context,
      graph: () => this.graph,
      invalidate: (input) => this.#invalidate(input),
      enqueueInstance: (key) => this.#pending.enqueue(key),
      enqueueNew: (component, subject) => this.#pending.enqueueNew(component, subject),
      retireInstance: (key) => this.#retire(key),
      snapshot: (alias) => this.snapshot(alias),
      objects: (alias) => this.#snapshots.objects(alias),
      regate: (alias) => [...this.#snapshots.objects(alias)].forEach((ref) => this.#activation.regate(Subject.of(ref))),
      derived: (ref) => this.#ownerResult(ref)?.derived,
      setView: (view) => this.#snapshots.setView(view),
      gated: (alias) => this.#bindings.gated(alias),
      readGates: (alias, reader) => this.#bindings.readGates(alias, reader),
    };
  }

  /** The state that the session's changes are compared with. */
  get base(): RenderState {
    return this.#results.base;
  }

  /** Makes `changed` relative to another state. The caller applies the edits that lead to its objects. */
  moveTo(base: RenderState): void {
    for (const key of differingKeys(this.base.generation, base.generation)) {
      if (!isInstanceKey(key)) continue;
      this.#results.compareAgain({
        instance: plannedInstance(this.context.plan, parseInstanceKey(key), key),
        before: nodeByKey(base.generation, key)?.value as InstanceResult | undefined,
        after: this.graph.valueOf(key) as InstanceResult | undefined,
      });
    }
    this.#results.base = base;
    this.#results.hasMoved = true;
    if (base.absent !== this.absent) this.followAbsence(base.absent);
    this.followClock(nearestTime(base.clock));
  }

  get hasMoved(): boolean {
    return this.#results.hasMoved;
  }

  get isPaused(): boolean {
    return this.#runner.isPaused;
  }

  /** Created on first use. Reading committed results needs no graph, and the base's graph may not be built yet. */
  get graph(): GraphSession {
    this.#graph ??= openStageGraph(
      this.#origin.generation,
      this.#runner,
      this.#pending,
      this.#activation,
      this.#bindings,
    );
    return this.#graph;
  }

  snapshot(alias: string): ObjectSnapshot {
    return this.#snapshots.of(alias);
  }

  winner(group: string, cell: string, key: string): Contribution | undefined {
    return this.#results.groups.winner(group, cell, key);
  }

  winners(group: string, cell: string): readonly Contribution[] {
    return this.#results.groups.winners(group, cell);
  }

  count(group: string, cell: string): number {
    return this.#results.groups.count(group, cell);
  }

  props(component: string, alias: string): unknown {
    return this.#bindings.props(component, alias);
  }

  content(key: string): HttpContent | undefined {
    return this.#contents.read(key);
  }

  hasPassed(moment: number): boolean {
    return this.#clock.hasPassed(moment);
  }

  owner(alias: string): string | undefined {
    return this.#bindings.owner(alias)?.name;
  }

  get backendPlan(): PlanDraft {
    return this.#results.backendPlan;
  }

  get traffic(): RenderState['traffic'] {
    return this.#results.traffic.toIndex();
  }

  get absent(): ReadonlySet<string> {
    return this.#bindings.absent;
  }

  groupKeys(): ReadonlySet<string> {
    return this.#results.groups.keys();
  }

  groupTrees(group: string): { readonly texts: ChunkTree; readonly uniqueTexts: ChunkTree } {
    return this.#results.groups.trees(group);
  }

  fileTree(output: string): ChunkTree {
    return this.#results.files.get(output);
  }

  get changed(): ReadonlyMap<string, ChangedInstance> {
    return this.#results.changed;
  }

  get winnerChanges(): readonly GroupWinnerChange[] {
    return this.#results.winnerChanges;
  }

  get executedKeys(): readonly string[] {
    return this.#runner.executedKeys;
  }

  /** The inputs that failed instances (by key) and failed outputs (by name) had read. */
  get failedReads(): Map<string, readonly string[]> {
    return this.#runner.failedReads;
  }

  /** The instance that is running, or was when the render was interrupted. */
  get running(): PlannedInstance | undefined {
    return this.#runner.running;
  }

  /** How long that instance has been running, or 0. */
  get runningMs(): number {
    return this.running === undefined ? 0 : performance.now() - this.#runner.runningSince;
  }

  /** Inputs that have changed since the base. */
  get touched(): ReadonlySet<string> {
    return this.#touched;
  }

  /** The reads of publications, bindings and derived views that have changed since the last call. */
  takeChangedSelections(): ReadonlySet<string> {
    return this.#results.takeChangedSelections();
  }

  /** The contents of the URLs that it has read. */
  get contents(): HttpContents {
    return this.#contents.all;
  }

  /** The keys of the contents that are new or have changed since the base. */
  get freshContents(): ReadonlySet<string> {
    return this.#contents.fresh;
  }

  /** Applies edits to the pinned snapshot of one alias. Those that change nothing are ignored. */
  applyEdits(alias: string, edits: readonly ObjectEdit[]): void {
    const isDerivable = this.#snapshots.isDerivable(alias);
    for (const change of this.#snapshots.edit(alias, edits)) {
      for (const key of this.#snapshots.inputsOf(change)) this.#touch(key);
      if (isDerivable) this.#views.note(change);
      this.#followSource(change);
    }
  }

  /** Takes the host's changed `extraContext`, which reruns the bindings templates. */
  followContext(): void {
    this.#context = this.context.host.extraContext;
    this.#touch(CONTEXT_KEY);
  }

  /** Takes these URLs' contents from the store, and invalidates the readers of those that changed. */
  followContents(keys: readonly string[]): void {
    for (const key of this.#contents.follow(keys)) this.#touch(key);
  }

  /** Sets the clock, and invalidates the readers of the moments that it crosses. Returns the keys of those. */
  followClock(time: number, isRead: (key: string) => boolean = () => true): readonly string[] {
    const keys = this.#clock.follow(time, (moment) => isRead(clockKey(moment))).map(clockKey);
    for (const key of keys) this.#touch(key);
    return keys;
  }

  followAbsence(absent: ReadonlySet<string>): void {
    this.#bindings.followAbsence(absent);
  }

  /** Marks an optional resource as present, because an object of it exists. */
  appear(alias: string): void {
    if (this.absent.has(alias)) this.followAbsence(this.absent.difference(new Set([alias])));
  }

  /** For a cold render: pins the snapshot and queues all of its instances. */
  enumerate(snapshot: ObjectSnapshot): void {
    const { alias } = snapshot;
    const { plan } = this.context;
    this.#snapshots.pin(snapshot);
    if (!plan.bySource.has(alias)) return;
    const subjects = Subject.allOf(snapshot);
    for (const subject of subjects) this.#activation.markObject(subject);
    for (const { name } of this.#bindings.always(alias)) this.#pending.enqueueAllNew(name, alias, subjects);
  }

  #followSource(change: StoreChange): void {
    if ((change.before === undefined) === (change.after === undefined)) return;
    if (change.after === undefined) this.#activation.retireObject(Subject.of(change));
    else this.#activation.markObject(Subject.of(change));
    const { alias: source, namespace, name } = change;
    for (const component of this.#bindings.always(source)) {
      const key = instanceKey({ component: component.name, source, namespace, name });
      if (change.after === undefined) this.#retire(key);
      else this.#pending.enqueue(key);
    }
  }

  #retire(key: string): void {
    this.#pending.remove(key);
    const before = this.graph.valueOf(key) as InstanceResult | undefined;
    this.graph.retire(key);
    if (before === undefined) return;
    const instance = plannedInstance(this.context.plan, parseInstanceKey(key), key);
    this.#install({ instance, before, after: undefined });
  }

  /**
   * Brings all pending instances up to date. Throws:
   * - RenderFailure, with every fault of the first wave that has any. The session can continue once the cause is
   *   removed.
   * - RenderStopped, if it is cancelled or out of heap.
   * - RenderSuspended, if a wave needs data from the main thread. The next call resumes that wave. Later waves wait,
   *   because they may read what it publishes.
   * - RenderPaused, if the pacer says so. The next call goes on with the next instance.
   */
  run(): void {
    this.context.progress.stage('instances');
    const { owners } = this.#pending;
    const refetched = this.isPaused ? undefined : this.bodies?.takeChanged();
    for (const { alias, edit } of refetched ?? []) this.applyEdits(alias, [edit]);
    this.demand.begin();
    this.#bindings.settle();
    if (owners.size > 0 || this.isPaused) this.#runner.run(owners, this.#install);
    this.#views.settle();
    this.#hasViewReaders = true;
    this.#activation.settle();
    for (let number = 0; number < this.context.plan.steadyWaves; number++) this.#runWave(number);
    this.#refuse(this.#results.settlePlan());
    const refused = [...refusedUpdates(this.changed.values(), this.base, this)];
    for (const [key, { fault, holder }] of takeovers(this.changed)) {
      // Quarantine retries the object when one of these changes.
      this.#runner.failedReads.set(key, [holder, ...this.graph.frameOf(key)]);
      refused.push(fault);
    }
    if (refused.length > 0) throw new RenderFailure(refused);
  }

  #runWave(number: number): void {
    this.#results.beginWave(number);
    this.#followers.settle(number);
    this.#runner.run(this.#pending.waves[number] as PendingWave, this.#install);
    this.#refuse(this.#results.rankFaults(number));
    this.#results.endWave(number);
  }

  /** Fails the instances whose declarations conflict with those of others. */
  #refuse(faults: readonly DeclarationFault[]): void {
    if (faults.length === 0) return;
    const { failedReads } = this.#runner;
    for (const { owner } of faults) failedReads.set(owner, this.graph.frameOf(queryOf(this.context.plan, owner)));
    for (const { owner, input } of faults) failedReads.set(owner, [...(failedReads.get(owner) ?? []), input]);
    throw new RenderFailure(
      faults.map(({ owner, given, reason }) => ({
        instance: parseInstanceKey(owner),
        reason,
        ...placeOfGiven(this.context, this, owner, given),
      })),
    );
  }

  /** `run` for callers that render no outputs. It also updates the demand-driven groups that the base needed. */
  runWithoutOutputs(): void {
    this.run();
    this.demand.askAgain();
  }

  isSettled(group: string): boolean {
    return this.demand.isSettled(group);
  }

  readonly #install = (change: ChangedInstance): void => {
    const { instance } = change;
    if (instance.wave === DERIVE_WAVE) this.#views.note(instance.subject.ref);
    this.#followers.note(change);
    this.#results.install(change);
  };

  /** The result of the instance that derives the object. */
  #ownerResult(ref: ObjectRef): InstanceResult | undefined {
    const key = this.#ownerKey(ref);
    return key === undefined ? undefined : (this.graph.valueOf(key) as InstanceResult | undefined);
  }

  #ownerKey({ alias, namespace, name }: ObjectRef): string | undefined {
    const component = this.owner(alias);
    return component === undefined ? undefined : instanceKey({ component, source: alias, namespace, name });
  }

  /** The inputs of the object's derived view. A change to one may repair an instance that failed on that view. */
  ownerReads(ref: ObjectRef): readonly string[] {
    const key = this.#snapshots.isDerivable(ref.alias) ? this.#ownerKey(ref) : undefined;
    return key === undefined ? NO_READS : this.graph.frameOf(key);
  }

  /** In a cold render, bindings and views have no readers until both are settled. */
  #invalidate(input: string): void {
    if (this.#hasViewReaders || this.base.generation.number > 0) this.#results.invalidate(input);
  }

  #touch(key: string): void {
    this.#touched.add(key);
    this.outputRuns.touch(key);
    this.graph.touch(key);
  }

  /** Assembles the files. An output template runs only if one of its inputs has changed. */
  outputs(): Outputs {
    this.context.progress.stage('outputs');
    this.#results.beginOutputs();
    return renderOutputs(this);
  }

  toState(outputs: Outputs): RenderState {
    const { groups, effects, files } = this.#results;
    return sealed({
      generation: this.graph.toGeneration(),
      gatedInstances: this.#origin.gatedInstances + this.#activation.gained + this.#followers.gained,
      snapshots: this.#snapshots.all,
      contents: this.#contents.all,
      clock: this.#clock.reads,
      bindings: this.#bindings.rows,
      absent: this.absent,
      context: this.#context,
      groups: groups.toStates(),
      backendPlan: this.backendPlan.toPlan(),
      files,
      outputs,
      outputRuns: this.outputRuns.all(),
      effects: effects.toIndex(),
      traffic: this.traffic,
      hasLost: NOBODY_LOST,
    });
  }
}

const NO_READS: readonly string[] = [];
