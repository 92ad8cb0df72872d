import { SEPARATOR } from '../../store/snapshot.js';
import { newInstance, type PlannedComponent, type PlannedInstance, type Subject } from './planned-instance.js';

/** A component's first instances for the objects of one alias. */
export interface FirstInstances extends PlannedComponent {
  readonly alias: string;
  readonly subjects: readonly Subject[];
}

/** The queue of one wave. Its instances do not depend on each other. */
export class PendingWave {
  /**
   * The fast path of a cold render: sorted batches whose instances are created on demand, until a lookup by key is
   * needed.
   */
  #batches: FirstInstances[] = [];
  /** Like `#batches`, but for gated components, whose objects arrive one by one and unsorted. */
  #gatedBatches: (FirstInstances & { readonly subjects: Subject[] })[] = [];
  readonly #byKey = new Map<string, PlannedInstance>();

  get size(): number {
    return [...this.#batches, ...this.#gatedBatches].reduce(
      (sum, { subjects }) => sum + subjects.length,
      this.#byKey.size,
    );
  }

  addAll(instances: FirstInstances): void {
    this.#batches.push(instances);
  }

  /** Queues a component's first instance for an object. */
  addFirst(component: PlannedComponent, subject: Subject): void {
    if (this.#byKey.size > 0) return void this.add(newInstance(component, subject));
    const { spec, wave } = component;
    const { alias } = subject.ref;
    const batch = this.#gatedBatches.find((some) => some.spec === spec && some.alias === alias);
    if (batch === undefined) this.#gatedBatches.push({ spec, wave, alias, subjects: [subject] });
    else batch.subjects.push(subject);
  }

  /** Returns false if the instance is already queued. */
  add(instance: PlannedInstance): boolean {
    const { key } = instance;
    if (this.#indexed().has(key)) return false;
    this.#byKey.set(key, instance);
    return true;
  }

  remove(key: string): void {
    this.#indexed().delete(key);
  }

  /** Empties the queue, in canonical order. */
  take(): Iterable<PlannedInstance> {
    if (this.#byKey.size === 0) return this.#takeBatches();
    const all = [...this.#indexed().values()];
    this.#byKey.clear();
    return all.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  #indexed(): Map<string, PlannedInstance> {
    if (this.#batches.length + this.#gatedBatches.length > 0)
      for (const instance of this.#takeBatches()) this.#byKey.set(instance.key, instance);
    return this.#byKey;
  }

  #takeBatches(): Iterable<PlannedInstance> {
    for (const { subjects } of this.#gatedBatches) subjects.sort((a, b) => (a.part < b.part ? -1 : 1));
    const all = [...this.#batches, ...this.#gatedBatches].sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
    this.#batches = [];
    this.#gatedBatches = [];
    return instancesOf(all);
  }
}

function* instancesOf(all: readonly FirstInstances[]): Iterable<PlannedInstance> {
  for (const first of all) for (const subject of first.subjects) yield newInstance(first, subject);
}

function sortKey({ spec, alias }: FirstInstances): string {
  return spec.name + SEPARATOR + alias;
}
