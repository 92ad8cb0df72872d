import type { ComponentSpec, RenderConfig } from '../../config/render-config.js';
import type { GraphSession, Reader } from '../../graph/session.js';
import { BindingRows, NO_PROPS, renderBindings } from './binding-rows.js';
import type { RenderFault } from '../protocol/render-fault.js';
import {
  bindingKey,
  bindingsKey,
  CONTEXT_KEY,
  gatesKey,
  instanceKey,
  parseBindingsKey,
  presenceKey,
} from '../protocol/keys.js';
import { type GatedComponent, isOwner, isProjection, isStripped, type RenderPlan } from '../session/plan.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderState } from '../session/render-state.js';
import type { TemplateHost } from '../../template/template-host.js';
import { RenderFailure } from './template-fault.js';

export interface BindingsHost {
  readonly templates: TemplateHost;
  /** `extraContext` of this render. */
  context(): RenderConfig['extraContext'];
  graph(): GraphSession;
  /** Marks the readers of an input as dirty. */
  invalidate(input: string): void;
  objects(alias: string): Iterable<ObjectRef>;
  enqueueInstance(key: string): void;
  retireInstance(key: string): void;
  /** Call this when the set of components with `whenAnyPathExists` for the alias has changed. */
  regate(alias: string): void;
}

const NONE: readonly never[] = Object.freeze([]);
const NO_KEYS: ReadonlySet<string> = new Set();
/** A resource projection has one instance for each alias, which looks up its object itself. */
const NO_OBJECT = { namespace: '', name: '' };

/**
 * Tracks which components run for which aliases, and with which props (docs/internals/architecture.md#rendering). A
 * bindings template is one query. Each of its rows is a separate input, so only the instances whose props changed run
 * again. Removing a row retires its instances, and so does the absence of a resource that the component requires.
 */
export class Bindings {
  #rows: ReadonlyMap<string, BindingRows>;
  #dirty: ReadonlySet<string> = NO_KEYS;
  readonly #gates: ReadonlyMap<string, GatedComponent>;
  /** The aliases of the optional resources that are absent. */
  #absent: ReadonlySet<string>;

  constructor(
    private readonly plan: RenderPlan,
    base: Pick<RenderState, 'bindings' | 'absent'>,
    private readonly host: BindingsHost,
  ) {
    this.#rows = base.bindings;
    this.#absent = base.absent;
    this.#gates = plan.boundGates;
    for (const { name, group } of plan.bound)
      if (!base.bindings.has(name) && plan.groups.get(group)?.chain === undefined) this.mark(bindingsKey(name));
  }

  get absent(): ReadonlySet<string> {
    return this.#absent;
  }

  /**
   * Retires the instances that require a resource which is now absent, and queues those whose resource has appeared.
   */
  followAbsence(absent: ReadonlySet<string>): void {
    const before = this.#absent;
    this.#absent = absent;
    for (const alias of this.plan.optional) {
      if (before.has(alias) !== absent.has(alias)) this.host.invalidate(presenceKey(alias));
    }
    for (const name of this.plan.needs.keys()) {
      const spec = this.plan.components.get(name);
      if (spec === undefined || isStripped(this.plan, name, before) === this.#isStripped(name)) continue;
      // A bound component was invalidated above. Its query returns no rows while it is stripped.
      if (this.plan.bound.includes(spec)) continue;
      for (const alias of spec.sources) this.#setSource(spec, alias, !this.#isStripped(name));
    }
  }

  #isStripped(component: string): boolean {
    return isStripped(this.plan, component, this.#absent);
  }

  #unstripped<T extends { readonly name: string }>(components: readonly T[]): readonly T[] {
    return this.#absent.size === 0 ? components : components.filter(({ name }) => !this.#isStripped(name));
  }

  get rows(): ReadonlyMap<string, BindingRows> {
    return this.#rows;
  }

  props(component: string, alias: string): unknown {
    return this.#rows.get(component)?.props(alias) ?? NO_PROPS;
  }

  /** The components that run for every object of the alias. */
  always(alias: string): readonly ComponentSpec[] {
    const fixed = this.#unstripped(this.plan.always.get(alias) ?? NONE);
    if (this.plan.bound.length === 0) return fixed;
    const bound = this.#boundTo(alias).filter((spec) => !this.#gates.has(spec.name) && !isProjection(spec));
    return [...fixed, ...bound];
  }

  /** The components that run only for objects with one of their paths, in canonical order. */
  gated(alias: string): readonly GatedComponent[] {
    const fixed = this.#unstripped(this.plan.gated.get(alias) ?? NONE);
    if (this.#gates.size === 0) return fixed;
    const bound = this.#boundTo(alias).flatMap(({ name }) => this.#gates.get(name) ?? []);
    return [...fixed, ...bound].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The component that derives the objects of the alias. */
  owner(alias: string): ComponentSpec | undefined {
    const owner = this.plan.owners.get(alias);
    return owner !== undefined && !this.#isStripped(owner.name) ? owner : this.#boundTo(alias).find(isOwner);
  }

  #boundTo(alias: string): readonly ComponentSpec[] {
    return this.plan.bound.filter(({ name }) => this.#rows.get(name)?.props(alias) !== undefined);
  }

  mark(key: string): void {
    this.#dirty = new Set([...this.#dirty, key]);
  }

  /** Queues the bindings of a demand-driven group that an output needs, unless they are evaluated already. */
  activateGroup(group: string): void {
    for (const { name } of this.#membersOf(group)) if (!this.#rows.has(name)) this.mark(bindingsKey(name));
  }

  /** Retires the instances of a demand-driven group that no output needs any more. */
  deactivateGroup(group: string): void {
    for (const { name } of this.#membersOf(group)) {
      if (!this.#rows.has(name)) continue;
      this.host.graph().retire(bindingsKey(name));
      this.#setRows(name, BindingRows.NONE);
      this.#rows = new Map([...this.#rows].filter(([component]) => component !== name));
    }
  }

  isGroupActive(group: string): boolean {
    return this.#membersOf(group).some(({ name }) => this.#rows.has(name));
  }

  #membersOf(group: string): readonly ComponentSpec[] {
    return this.plan.bound.filter((component) => component.group === group);
  }

  /** Records a dependency on the result of `gated`, if that can change. */
  readGates(alias: string, reader: Reader): void {
    if (this.#gates.size > 0 || this.plan.needs.size > 0) reader.input(gatesKey(alias));
  }

  /**
   * Evaluates the dirty bindings templates, and creates and retires instances to match. Throws RenderFailure with the
   * faults of all of them.
   */
  settle(): void {
    if (this.#dirty.size === 0) return;
    const faults = [...this.#dirty].sort().flatMap((key) => this.#evaluate(key));
    if (faults.length > 0) throw new RenderFailure(faults);
    this.#dirty = NO_KEYS;
    this.#refuseSecondOwners();
  }

  #evaluate(key: string): readonly RenderFault[] {
    try {
      const { value, changed } = this.host.graph().evaluate(key);
      if (changed) this.#setRows(parseBindingsKey(key), value as BindingRows);
      return NONE;
    } catch (error) {
      if (error instanceof RenderFailure) return error.faults;
      throw error;
    }
  }

  compute(key: string, reader: Reader): BindingRows {
    const spec = this.plan.components.get(parseBindingsKey(key));
    if (spec === undefined) throw new Error(`${key} is of no component`);
    for (const alias of this.plan.optional) reader.input(presenceKey(alias));
    if (this.#isStripped(spec.name)) return BindingRows.NONE;
    if (spec.bindings === undefined) return BindingRows.plain(spec.sources);
    reader.input(CONTEXT_KEY);
    return renderBindings(this.plan, this.host.templates, spec, spec.bindings, this.host.context(), this.#absent);
  }

  #setRows(component: string, after: BindingRows): void {
    const spec = this.plan.components.get(component);
    const before = this.#rows.get(component) ?? BindingRows.NONE;
    this.#rows = new Map([...this.#rows, [component, after]]);
    for (const alias of new Set([...before.aliases, ...after.aliases])) {
      if (spec === undefined || before.textOf(alias) === after.textOf(alias)) continue;
      this.host.invalidate(bindingKey(component, alias));
      if (before.textOf(alias) !== undefined && after.textOf(alias) !== undefined) continue;
      this.#setSource(spec, alias, after.textOf(alias) !== undefined);
    }
  }

  /** Creates or retires the component's instances for the alias. */
  #setSource(spec: ComponentSpec, alias: string, isBound: boolean): void {
    if (spec.whenAnyPathExists !== undefined) {
      this.host.invalidate(gatesKey(alias));
      return this.host.regate(alias);
    }
    const subjects = isProjection(spec) ? [NO_OBJECT] : this.host.objects(alias);
    for (const { namespace, name } of subjects) {
      const key = instanceKey({ component: spec.name, source: alias, namespace, name });
      if (isBound) this.host.enqueueInstance(key);
      else this.host.retireInstance(key);
    }
  }

  /** Validating the configuration cannot catch this, because a bindings template chooses its sources at render time. */
  #refuseSecondOwners(): void {
    const faults: RenderFault[] = [];
    for (const alias of this.plan.derivable) {
      const fixed = this.plan.owners.get(alias);
      const owners = [...(fixed === undefined ? [] : [fixed]), ...this.#boundTo(alias).filter(isOwner)];
      const names = owners.map(({ name }) => name).join(' and ');
      const reason = `the components ${names} both derive the objects of ${alias}; a source has one owner, so join them or bind one of them to another source`;
      if (owners.length > 1) faults.push({ instance: undefined, reason });
    }
    if (faults.length > 0) throw new RenderFailure(faults);
  }
}
