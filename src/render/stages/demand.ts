import type { Activation } from './activation.js';
import type { Bindings } from './bindings.js';
import type { RenderPlan } from '../session/plan.js';

/** Parts of the session that demand-driven groups belong to. */
export interface DemandParts {
  readonly bindings: Bindings;
  readonly activation: Activation;
  runWave(number: number): void;
  /** Tells who has read what the wave published. */
  endWave(number: number): void;
}

/**
 * Demand-driven groups (decision 0023, "Exact resource projection"): they are brought up to date when an output asks for
 * them, and exist only as long as one does.
 */
export class Demand {
  /** Asked for, and up to date since the session's last changes. */
  readonly #settled = new Set<string>();

  constructor(
    private readonly plan: RenderPlan,
    private readonly parts: DemandParts,
  ) {}

  /** There may have been changes. */
  begin(): void {
    this.#settled.clear();
  }

  /** Whether the group is up to date; one that is not demand-driven always is when outputs are made. */
  isSettled(group: string): boolean {
    return this.#settled.has(group) || this.plan.groups.get(group)?.chain === undefined;
  }

  /** Brings the group and what it consumes up to date. Throws RenderFailure and RenderSuspended. */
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
    bindings.wake(group);
    bindings.settle();
    activation.settle();
    this.parts.runWave(this.#waveOf(group));
  }

  /** Where no outputs are made: what the last ones asked for is all that is known. */
  askAgain(): void {
    for (const group of this.#awake()) this.ask(group);
  }

  /** All outputs are there: what none of them has asked for is given up. */
  end(): void {
    const { bindings, activation } = this.parts;
    for (const group of this.#awake()) {
      if (this.#settled.has(group)) continue;
      bindings.sleep(group);
      activation.settle();
      this.parts.endWave(this.#waveOf(group));
    }
  }

  #awake(): readonly string[] {
    const driven = [...this.plan.groups.values()].filter(({ chain }) => chain !== undefined);
    return driven.map(({ name }) => name).filter((group) => this.parts.bindings.isAwake(group));
  }

  #waveOf(group: string): number {
    return this.plan.groups.get(group)?.wave ?? 0;
  }
}
