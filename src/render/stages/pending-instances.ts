import { parseInstanceKey } from '../protocol/keys.js';
import type { RenderPlan } from '../session/plan.js';
import { PendingWave } from './pending-wave.js';
import {
  DERIVE_WAVE,
  plannedComponent,
  type PlannedInstance,
  plannedInstance,
  type Subject,
} from './planned-instance.js';

/** The instances that have to be evaluated, by wave. */
export class PendingInstances {
  /** The total ever queued, for progress reports. */
  known = 0;
  /** The instances that derive objects. They run before all waves. */
  readonly owners = new PendingWave();
  readonly waves: readonly PendingWave[];

  constructor(private readonly plan: RenderPlan) {
    this.waves = Array.from({ length: plan.waves }, () => new PendingWave());
  }

  enqueue(key: string): void {
    this.#add(plannedInstance(this.plan, parseInstanceKey(key), key));
  }

  /** Queues the component's first instance for the object. */
  enqueueNew(component: string, subject: Subject): void {
    const planned = plannedComponent(this.plan, component);
    this.#wave(planned.wave)?.addFirst(planned, subject);
    this.known++;
  }

  /** Queues the first instances for all objects of an alias in a cold render. `subjects` must be in canonical order. */
  enqueueAllNew(component: string, alias: string, subjects: readonly Subject[]): void {
    const planned = plannedComponent(this.plan, component);
    this.#wave(planned.wave)?.addAll({ ...planned, alias, subjects });
    this.known += subjects.length;
  }

  #add(instance: PlannedInstance): void {
    if (this.#wave(instance.wave)?.add(instance) === true) this.known++;
  }

  /** Queues an instance again that failed or was suspended. Progress counts each of its runs. */
  requeue(instance: PlannedInstance): void {
    this.#add(instance);
  }

  remove(key: string): void {
    this.owners.remove(key);
    for (const wave of this.waves) wave.remove(key);
  }

  #wave(number: number): PendingWave | undefined {
    return number === DERIVE_WAVE ? this.owners : this.waves[number];
  }
}
