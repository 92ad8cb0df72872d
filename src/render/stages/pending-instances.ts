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

/** By wave: instances that have to be brought up to date. */
export class PendingInstances {
  /** How many there have been. */
  known = 0;
  /** Owners of derived views, which run before all waves. */
  readonly owners = new PendingWave();
  readonly waves: readonly PendingWave[];

  constructor(private readonly plan: RenderPlan) {
    this.waves = Array.from({ length: plan.waves }, () => new PendingWave());
  }

  await(key: string): void {
    this.#add(plannedInstance(this.plan, parseInstanceKey(key), key));
  }

  /** The component has had no instance of the object. */
  awaitNew(component: string, subject: Subject): void {
    const planned = plannedComponent(this.plan, component);
    this.#wave(planned.wave)?.addFirst(planned, subject);
    this.known++;
  }

  /** The same for all objects of an alias, which are in canonical order, in a render over an empty base. */
  awaitAllNew(component: string, alias: string, subjects: readonly Subject[]): void {
    const planned = plannedComponent(this.plan, component);
    this.#wave(planned.wave)?.addAll({ ...planned, alias, subjects });
    this.known += subjects.length;
  }

  #add(instance: PlannedInstance): void {
    if (this.#wave(instance.wave)?.add(instance) === true) this.known++;
  }

  /** One that did not come to an end. */
  putBack(instance: PlannedInstance): void {
    this.#wave(instance.wave)?.add(instance);
  }

  remove(key: string): void {
    this.owners.remove(key);
    for (const wave of this.waves) wave.remove(key);
  }

  #wave(number: number): PendingWave | undefined {
    return number === DERIVE_WAVE ? this.owners : this.waves[number];
  }
}
