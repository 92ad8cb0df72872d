import { PlanDraft } from '../effects/backend-plan.js';
import { type ChunkTree, withChunk, withoutChunk } from '../output/chunk-tree.js';
import type { WinnerChange } from '../effects/contribution-index.js';
import type { DeclaredPlan } from '../effects/declared-plan.js';
import { EffectDraft } from '../effects/effect-index.js';
import { GroupDrafts } from '../effects/group-drafts.js';
import { sameResult } from '../stages/instance-result.js';
import { TrafficDraft } from '../traffic/traffic-index.js';
import type { RenderPlan } from './plan.js';
import type { DeclarationFault } from '../effects/plan-faults.js';
import type { ChangedInstance } from '../stages/planned-instance.js';
import type { RenderState } from './render-state.js';
import { type GroupWinnerChange, SelectionInvalidation } from './selection-invalidation.js';

/**
 * Collects the results of a session's instances: the groups' texts and publications, files and effects. The readers of
 * a changed publication are invalidated when its group's wave ends.
 */
export class SessionResults {
  /** Stays empty in a cold render, where everything is new. */
  readonly changed = new Map<string, ChangedInstance>();
  /** The session was rebased, so `winnerChanges` also has those of its earlier runs. */
  hasMoved = false;
  readonly groups: GroupDrafts;
  readonly effects: EffectDraft;
  readonly traffic: TrafficDraft;
  readonly backendPlan: PlanDraft;
  readonly files: Map<string, ChunkTree>;
  readonly #selections: SelectionInvalidation;
  readonly #isCold: boolean;
  /** The latest wave that has begun in this session. The outputs count as the last. */
  #reached = 0;

  constructor(
    private readonly plan: RenderPlan,
    /** The state that changes are compared with, and whose declarations win a conflict. */
    public base: RenderState,
    touch: (input: string) => void,
    declared: (owner: string) => DeclaredPlan | undefined,
  ) {
    this.#isCold = base.generation.number === 0;
    this.backendPlan = new PlanDraft(base.backendPlan, this.#isCold, {
      winner: (group, cell, key) => this.groups.winner(group, cell, key),
      declared,
      invalidate: (input) => this.invalidate(input),
      hasLost: base.hasLost,
    });
    this.groups = new GroupDrafts(base.groups, plan.hasBackendPlan ? this.backendPlan.isInForce : undefined);
    this.effects = new EffectDraft(base.effects);
    this.traffic = new TrafficDraft(base.traffic);
    this.files = new Map(base.files);
    this.#selections = new SelectionInvalidation(plan.waves, {
      winner: (group, cell, key) => this.groups.winner(group, cell, key),
      count: (group, cell) => this.groups.count(group, cell),
      touch,
    });
  }

  get winnerChanges(): readonly GroupWinnerChange[] {
    return this.#selections.winnerChanges;
  }

  beginWave(number: number): void {
    this.#reached = Math.max(this.#reached, number);
  }

  beginOutputs(): void {
    this.#reached = Infinity;
  }

  /** The rank conflicts among a completed wave's publications. */
  rankFaults(wave: number): readonly DeclarationFault[] {
    return this.groups.rankFaults(
      (group) => this.plan.groups.get(group)?.wave === wave,
      this.base.groups,
      this.base.hasLost,
    );
  }

  endWave(number: number): void {
    this.#selections.settle(number);
  }

  install(change: ChangedInstance): void {
    const { instance, before, after } = change;
    const { key, spec } = instance;
    if (!this.#isCold) this.#remember(change);
    this.effects.install(key, before, after);
    this.traffic.install(before?.traffic, after?.traffic);
    const { group } = spec;
    this.backendPlan.install(group, key, before?.declared, after?.declared);
    const changes = this.groups.install(group, key, before, after);
    for (const change of changes) this.#note(group, change);
  }

  #remember(change: ChangedInstance): void {
    const { key } = change.instance;
    const first = this.changed.get(key);
    const net = first === undefined ? change : { ...change, before: first.before };
    if (this.hasMoved) this.compareAgain(net);
    else this.changed.set(key, net);
  }

  /** Replaces an entry of `changed`. What the session and its new base have in common is no change. */
  compareAgain(change: ChangedInstance): void {
    const { instance, before, after } = change;
    const isSame = before === after || (before !== undefined && after !== undefined && sameResult(before, after));
    if (isSame) this.changed.delete(instance.key);
    else this.changed.set(instance.key, change);
  }

  /** Passes a changed winner on to the backend plan, to its readers and to the directory output of its cell. */
  #note(group: string, change: WinnerChange): void {
    if (this.plan.groupsWaitedFor.has(group)) this.backendPlan.followPublication(group, change);
    const wave = this.plan.groups.get(group)?.wave ?? 0;
    if (!this.#isUnread(wave)) this.#selections.note(wave, group, change);
    const { cell, key, after } = change;
    const directory = this.plan.directories.get(group)?.get(cell);
    if (directory === undefined) return;
    const files = this.files.get(directory.name);
    const next =
      after === undefined
        ? withoutChunk(files, key)
        : withChunk(files, { key, text: String(after.value), owner: after.owner });
    this.files.set(directory.name, next);
  }

  /** After all waves: selects the winning backends, and returns the plan's faults. */
  settlePlan(): readonly DeclarationFault[] {
    return this.backendPlan.settle(this.base.backendPlan, (backend) => this.groups.followBackend(backend));
  }

  /** In a cold render, a wave's publications have no readers until a later wave or the outputs begin. */
  #isUnread(wave: number): boolean {
    return this.#isCold && wave >= this.#reached;
  }

  /** Marks the readers of an input as dirty. */
  invalidate(input: string): void {
    this.#selections.invalidate(input);
  }

  /** The reads of publications, bindings and derived views that have changed since the last call. */
  takeChangedSelections(): ReadonlySet<string> {
    return this.#selections.takeChanged();
  }
}
