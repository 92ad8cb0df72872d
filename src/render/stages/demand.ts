import type { Activation } from './activation.js';
import type { Bindings } from './bindings.js';
import type { RenderPlan } from '../session/plan.js';

export interface DemandParts {
  readonly bindings: Bindings;
  readonly activation: Activation;
  runWave(number: number): void;
  /** Invalidates the readers of what the wave published. */
  endWave(number: number): void;
}

/**
 * Runs the demand-driven groups. Such a group is brought up to date when an output reads it, and has instances only as
 * long as one does.
 */
export class Demand {
  /** The groups that were requested and brought up to date since `begin`. */
  readonly #settled = new Set<string>();

  constructor(
    private readonly plan: RenderPlan,
    private readonly parts: DemandParts,
  ) {}

  /** Call this when inputs may have changed. */
  begin(): void {
    this.#settled.clear();
  }

  /** Whether the group is up to date. Other groups than demand-driven ones always are when the outputs run. */
  isSettled(group: string): boolean {
    return this.#settled.has(group) || this.plan.groups.get(group)?.chain === undefined;
  }

  /** Brings the group and those that it consumes up to date. Throws RenderFailure or RenderSuspended. */
  ask(group: string): void {
    if (this.isSettled(group)) return;
    for (const name of this.plan.groups.get(group)?.chain ?? []) {
      if (this.#settled.has(name)) continue;
      this.#run(name);
      this.#settled.add(name);
    }
  }

  #run(group: string): void {
    const { bindings, activation } = this.parts;
    bindings.activateGroup(group);
    bindings.settle();
    activation.settle();
    this.parts.runWave(this.#waveOf(group));
  }

  /** For a run without outputs: updates the groups that the previous outputs needed. */
  askAgain(): void {
    for (const group of this.#activeGroups()) this.ask(group);
  }

  /** After the outputs have run, retires the groups that none of them needed. */
  end(): void {
    const { bindings, activation } = this.parts;
    for (const group of this.#activeGroups()) {
      if (this.#settled.has(group)) continue;
      bindings.deactivateGroup(group);
      activation.settle();
      this.parts.endWave(this.#waveOf(group));
    }
  }

  #activeGroups(): readonly string[] {
    const driven = [...this.plan.groups.values()].filter(({ chain }) => chain !== undefined);
    return driven.map(({ name }) => name).filter((group) => this.parts.bindings.isGroupActive(group));
  }

  #waveOf(group: string): number {
    return this.plan.groups.get(group)?.wave ?? 0;
  }
}
