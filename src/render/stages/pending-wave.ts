import { SEPARATOR } from '../../store/snapshot.js';
import { newInstance, type PlannedComponent, type PlannedInstance, type Subject } from './planned-instance.js';

/** A component's first instances of all objects of one alias, which are in canonical order. */
export interface FirstInstances extends PlannedComponent {
  readonly alias: string;
  readonly subjects: readonly Subject[];
}

/** Instances that may run in any order and have to be brought up to date. */
export class PendingWave {
  /** As long as there are no others: nobody has to find one by its key, and each is made when its turn comes. */
  #first: FirstInstances[] = [];
  /** The same of components that have them for some objects only, which come one by one. */
  #some: (FirstInstances & { readonly subjects: Subject[] })[] = [];
  readonly #byKey = new Map<string, PlannedInstance>();

  get size(): number {
    return [...this.#first, ...this.#some].reduce((sum, { subjects }) => sum + subjects.length, this.#byKey.size);
  }

  addAll(instances: FirstInstances): void {
    this.#first.push(instances);
  }

  /** A component's first instance of an object. */
  addFirst(component: PlannedComponent, subject: Subject): void {
    if (this.#byKey.size > 0) return void this.add(newInstance(component, subject));
    const { spec, wave } = component;
    const { alias } = subject.ref;
    const held = this.#some.find((some) => some.spec === spec && some.alias === alias);
    if (held === undefined) this.#some.push({ spec, wave, alias, subjects: [subject] });
    else held.subjects.push(subject);
  }

  /** False when it was there already. */
  add(instance: PlannedInstance): boolean {
    const { key } = instance;
    if (this.#indexed().has(key)) return false;
    this.#byKey.set(key, instance);
    return true;
  }

  remove(key: string): void {
    this.#indexed().delete(key);
  }

  /** All of them, in canonical order; none is left. */
  take(): Iterable<PlannedInstance> {
    if (this.#byKey.size === 0) return this.#takeFirst();
    const all = [...this.#indexed().values()];
    this.#byKey.clear();
    return all.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  #indexed(): Map<string, PlannedInstance> {
    if (this.#first.length + this.#some.length > 0)
      for (const instance of this.#takeFirst()) this.#byKey.set(instance.key, instance);
    return this.#byKey;
  }

  #takeFirst(): Iterable<PlannedInstance> {
    for (const { subjects } of this.#some) subjects.sort((a, b) => (a.part < b.part ? -1 : 1));
    const all = [...this.#first, ...this.#some].sort((a, b) => (placeOf(a) < placeOf(b) ? -1 : 1));
    this.#first = [];
    this.#some = [];
    return instancesOf(all);
  }
}

function* instancesOf(all: readonly FirstInstances[]): Iterable<PlannedInstance> {
  for (const first of all) for (const subject of first.subjects) yield newInstance(first, subject);
}

function placeOf({ spec, alias }: FirstInstances): string {
  return spec.name + SEPARATOR + alias;
}
