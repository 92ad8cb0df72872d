import type { ComponentSpec } from '../../config/render-config.js';
import type { ObjectSnapshot } from '../../store/snapshot.js';
import type { StoredObject } from '../../store/canonical.js';
import type { InstanceResult } from './instance-result.js';
import {
  findKey,
  findKeyOf,
  type InstanceId,
  instanceKey,
  objectPart,
  parseInstanceKey,
  rawAlias,
} from '../protocol/keys.js';
import { isOwner, isProjection, type RenderPlan } from '../session/plan.js';
import type { ObjectRef } from '../protocol/objects.js';

/**
 * The source object of an instance. In a cold render all components share one Subject for each object, so the object is
 * looked up and its key built only once.
 */
export class Subject {
  /** What templates see as `renderSubject`. */
  readonly ref: ObjectRef;
  /** The suffix of every graph key for this object. */
  readonly part: string;
  readonly findKey: string;
  #snapshot: ObjectSnapshot | undefined;
  #item: StoredObject | undefined;

  constructor(
    alias: string,
    namespace: string,
    name: string,
    snapshot?: ObjectSnapshot,
    item?: StoredObject,
    part = objectPart(alias, namespace, name),
  ) {
    this.ref = Object.freeze({ alias, namespace, name });
    this.part = part;
    this.findKey = findKeyOf(this.part);
    this.#snapshot = snapshot;
    this.#item = item;
  }

  static of({ alias, namespace, name }: ObjectRef): Subject {
    return new Subject(alias, namespace, name);
  }

  /** All objects of the snapshot, in canonical order. */
  static allOf(snapshot: ObjectSnapshot): readonly Subject[] {
    const subjects: Subject[] = [];
    snapshot.forEach((item, namespace, name) => {
      subjects.push(new Subject(snapshot.alias, namespace, name, snapshot, item));
    });
    return subjects;
  }

  /** The input key of the stored object, for an alias with a derived view. */
  get storedKey(): string {
    const { alias, namespace, name } = this.ref;
    return findKey(rawAlias(alias), namespace, name);
  }

  itemIn(snapshot: ObjectSnapshot): StoredObject | undefined {
    if (snapshot !== this.#snapshot) {
      this.#item = snapshot.find(this.ref.namespace, this.ref.name);
      this.#snapshot = snapshot;
    }
    return this.#item;
  }
}

/** The components that derive objects run before all waves. */
export const DERIVE_WAVE = -1;

/** An instance with its key already parsed. */
export interface PlannedInstance {
  readonly key: string;
  readonly spec: ComponentSpec;
  readonly wave: number;
  readonly subject: Subject;
  /** Whether it is known to have no previous result, so that the lookup can be skipped. */
  readonly isNew: boolean;
}

/** An instance whose result has changed in this session. */
export interface ChangedInstance {
  readonly instance: PlannedInstance;
  readonly before: InstanceResult | undefined;
  readonly after: InstanceResult | undefined;
}

/** A component, and the wave that its instances run in. */
export type PlannedComponent = Pick<PlannedInstance, 'spec' | 'wave'>;

/** Throws if the component does not exist. */
export function plannedInstance(plan: RenderPlan, id: InstanceId, key: string): PlannedInstance {
  const part = key.slice(id.component.length);
  const subject = new Subject(id.source, id.namespace, id.name, undefined, undefined, part);
  return { key, ...plannedComponent(plan, id.component), subject, isNew: false };
}

/** The component's first instance for an object. */
export function newInstance({ spec, wave }: PlannedComponent, subject: Subject): PlannedInstance {
  return { key: spec.name + subject.part, spec, wave, subject, isNew: true };
}

/** The query that produced an owner's contributions. A resource projection has one query for its whole alias. */
export function queryOf({ components }: RenderPlan, owner: string): string {
  const { component, source } = parseInstanceKey(owner);
  const spec = components.get(component);
  if (spec === undefined || !isProjection(spec)) return owner;
  return instanceKey({ component, source, namespace: '', name: '' });
}

/** Throws if the component does not exist. */
export function plannedComponent(plan: RenderPlan, name: string): PlannedComponent {
  const spec = plan.components.get(name);
  if (spec === undefined) throw new Error(`no component is called ${name}`);
  return { spec, wave: isOwner(spec) ? DERIVE_WAVE : (plan.groups.get(spec.group)?.wave ?? 0) };
}
