import type { GraphSession, Reader } from '../../graph/session.js';
import { pathExists } from '../../store/json-path.js';
import type { StoredObject } from '../../store/canonical.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import { parseSignatureKey, signatureKeyOf } from '../protocol/keys.js';
import type { GatedComponent } from '../session/plan.js';
import { Subject } from './planned-instance.js';

/** What activation asks of the session it belongs to. */
export interface ActivationHost {
  graph(): GraphSession;
  snapshot(alias: string): ObjectSnapshot;
  /** The component has had no instance of the object. */
  awaitNew(component: string, subject: Subject): void;
  retireInstance(key: string): void;
  /** Components with `whenAnyPathExists` that run for objects of the alias. */
  gated(alias: string): readonly GatedComponent[];
  /** Observes what decides which these are. */
  readGates(alias: string, reader: Reader): void;
}

/**
 * Which components with `whenAnyPathExists` have an instance for which object (decision 0023, "Activation signatures").
 * One query for each object of a source that has such components gives their names, in canonical order; an object that
 * changes and keeps its signature neither creates nor retires anything.
 */
export class Activation {
  /** Active instances that this session has come to have beyond those of its base. */
  gained = 0;
  /** Objects whose signatures have to be brought up to date, by their queries. */
  readonly #due = new Map<string, Subject>();
  #hasSettled = false;

  constructor(private readonly host: ActivationHost) {}

  /** Something that the signature depends on has changed. */
  mark(key: string): void {
    this.#due.set(key, Subject.of(parseSignatureKey(key)));
  }

  /** The object is there for the first time. */
  markObject(subject: Subject): void {
    if (this.#isGated(subject)) this.#due.set(signatureKeyOf(subject.part), subject);
  }

  /** Other components may be active for the object, or none. */
  regate(subject: Subject): void {
    if (this.#isGated(subject)) this.markObject(subject);
    else this.#retire(subject);
  }

  /** The object is gone, and what was active of it. */
  retireObject(subject: Subject): void {
    if (this.#isGated(subject)) this.#retire(subject);
  }

  #isGated({ ref }: Subject): boolean {
    return this.host.gated(ref.alias).length > 0;
  }

  #retire(subject: Subject): void {
    const key = signatureKeyOf(subject.part);
    this.#move(subject, (this.host.graph().valueOf(key) ?? NONE) as readonly string[], NONE);
    this.#due.delete(key);
    this.host.graph().retire(key);
  }

  /** Brings the signatures up to date, and creates and retires instances as they say. */
  settle(): void {
    const graph = this.host.graph();
    for (const [key, subject] of this.#due) {
      // Over an empty base there is no signature before: none has to be looked for.
      const { value, before, changed } = this.#hasSettled ? graph.evaluate(key) : graph.evaluateNew(key);
      if (changed) this.#move(subject, (before ?? NONE) as readonly string[], value as readonly string[]);
    }
    this.#due.clear();
    this.#hasSettled = true;
  }

  compute(key: string, reader: Reader): readonly string[] {
    const subject = this.#due.get(key) ?? Subject.of(parseSignatureKey(key));
    const { alias } = subject.ref;
    reader.input(subject.findKey);
    this.host.readGates(alias, reader);
    return activeComponents(this.host.gated(alias), subject.itemIn(this.host.snapshot(alias)));
  }

  #move(subject: Subject, before: readonly string[], after: readonly string[]): void {
    if (before.length + after.length === 0) return;
    this.gained += after.length - before.length;
    for (const component of before) if (!after.includes(component)) this.host.retireInstance(component + subject.part);
    for (const component of after) if (!before.includes(component)) this.host.awaitNew(component, subject);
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
