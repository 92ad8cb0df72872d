import type { GraphSession, Reader } from '../../graph/session.js';
import { pathExists } from '../../store/json-path.js';
import type { StoredObject } from '../../store/canonical.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { parseSignatureKey, signatureKeyOf } from '../protocol/keys.js';
import type { GatedComponent } from '../session/plan.js';
import { Subject } from './planned-instance.js';

export interface ActivationHost {
  graph(): GraphSession;
  snapshot(alias: string): ObjectSnapshot;
  /** Queues the component's first instance for the object. */
  enqueueNew(component: string, subject: Subject): void;
  retireInstance(key: string): void;
  /** The components with `whenAnyPathExists` that have this alias as a source. */
  gated(alias: string): readonly GatedComponent[];
  /** Records a dependency on the result of `gated`. */
  readGates(alias: string, reader: Reader): void;
}

/**
 * Creates and retires the instances of components with `whenAnyPathExists` (docs/internals/architecture.md#rendering).
 * Each source object has one query, its signature, which lists the components whose paths it has, in canonical order. A
 * change that keeps the signature creates and retires nothing.
 */
export class Activation {
  /** The net number of instances that this session has activated. */
  gained = 0;
  /** The objects whose signatures are dirty, by query key. */
  readonly #dirty = new Map<string, Subject>();
  #hasSettled = false;

  constructor(private readonly host: ActivationHost) {}

  /** Marks a signature as dirty. */
  mark(key: string): void {
    this.#dirty.set(key, Subject.of(parseSignatureKey(key)));
  }

  /** Queues the signature of a new object. */
  markObject(subject: Subject): void {
    if (this.#isGated(subject)) this.#dirty.set(signatureKeyOf(subject.part), subject);
  }

  /** Call this when the set of gated components for the object's alias has changed. */
  regate(subject: Subject): void {
    if (this.#isGated(subject)) this.markObject(subject);
    else this.#retire(subject);
  }

  /** Retires the signature and the active instances of a deleted object. */
  retireObject(subject: Subject): void {
    if (this.#isGated(subject)) this.#retire(subject);
  }

  #isGated({ ref }: Subject): boolean {
    return this.host.gated(ref.alias).length > 0;
  }

  #retire(subject: Subject): void {
    const key = signatureKeyOf(subject.part);
    this.#move(subject, (this.host.graph().valueOf(key) ?? NONE) as readonly string[], NONE);
    this.#dirty.delete(key);
    this.host.graph().retire(key);
  }

  /** Evaluates the dirty signatures, and creates and retires instances to match. */
  settle(): void {
    const graph = this.host.graph();
    for (const [key, subject] of this.#dirty) {
      // The first pass of a cold render has no previous signatures, so it can skip the lookup.
      const { value, before, changed } = this.#hasSettled ? graph.evaluate(key) : graph.evaluateNew(key);
      if (changed) this.#move(subject, (before ?? NONE) as readonly string[], value as readonly string[]);
    }
    this.#dirty.clear();
    this.#hasSettled = true;
  }

  compute(key: string, reader: Reader): readonly string[] {
    const subject = this.#dirty.get(key) ?? Subject.of(parseSignatureKey(key));
    const { alias } = subject.ref;
    reader.input(subject.findKey);
    this.host.readGates(alias, reader);
    return activeComponents(this.host.gated(alias), subject.itemIn(this.host.snapshot(alias)));
  }

  #move(subject: Subject, before: readonly string[], after: readonly string[]): void {
    if (before.length + after.length === 0) return;
    this.gained += after.length - before.length;
    for (const component of before) if (!after.includes(component)) this.host.retireInstance(component + subject.part);
    for (const component of after) if (!before.includes(component)) this.host.enqueueNew(component, subject);
  }
}

const NONE: readonly string[] = Object.freeze([]);

export function sameSignature(left: readonly string[], right: readonly string[]): boolean {
  return left.join() === right.join();
}

function activeComponents(gated: readonly GatedComponent[], item: StoredObject | undefined): readonly string[] {
  const active = gated.filter(({ paths }) => paths.some((path) => pathExists(item, path)));
  return active.length === 0 ? NONE : active.map(({ name }) => name);
}
