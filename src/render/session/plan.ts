import { isController } from '../../config/resources/controller-resources.js';
import type { ComponentSpec, OutputSpec, RenderConfig, WatchedResource } from '../../config/render-config.js';
import { parsePath, type Path } from '../../store/json-path.js';
import { type GroupPlan, planGroups } from './group-plan.js';

/** A component with `whenAnyPathExists`. */
export interface GatedComponent {
  readonly name: string;
  readonly paths: readonly Path[];
}

/** A component with `whenPublished`. */
export interface Follower {
  readonly spec: ComponentSpec;
  readonly wave: number;
  /** The components of the groups that it consumes. */
  readonly producers: readonly string[];
}

/** What the configuration determines for every render: which component runs for which source, and in which wave. */
export interface RenderPlan extends GroupPlan {
  readonly config: RenderConfig;
  readonly components: ReadonlyMap<string, ComponentSpec>;
  readonly bySource: ReadonlyMap<string, readonly ComponentSpec[]>;
  /** By alias: the components that run for every object. */
  readonly always: ReadonlyMap<string, readonly ComponentSpec[]>;
  /** By alias: the components that run only for objects with one of their paths. */
  readonly gated: ReadonlyMap<string, readonly GatedComponent[]>;
  /** By component: those that its publications can activate. */
  readonly followers: ReadonlyMap<string, readonly Follower[]>;
  /** The aliases whose stores hold only references. */
  readonly onDemand: ReadonlySet<string>;
  /** The aliases of resources that may be absent from the cluster. */
  readonly optional: readonly string[];
  /** By component: the optional aliases that it requires. */
  readonly needs: ReadonlyMap<string, readonly string[]>;
  /** The components whose sources can change, because they have a bindings template or a demand-driven group. */
  readonly bound: readonly ComponentSpec[];
  /** The bound components with `whenAnyPathExists`, by name. */
  readonly boundGates: ReadonlyMap<string, GatedComponent>;
  /** By alias: the component that derives its objects, unless a bindings template chooses that. */
  readonly owners: ReadonlyMap<string, ComponentSpec>;
  /** The aliases whose objects a component may derive. Each has a stored snapshot besides the derived view. */
  readonly derivable: ReadonlySet<string>;
  /** Whether a component declares backends. */
  readonly hasBackendPlan: boolean;
  /** The groups with a component whose backends may depend on its publications (`backendWhenAny`). */
  readonly groupsWaitedFor: ReadonlySet<string>;
  /** Directory outputs by group and cell: each winner of that cell is a file. */
  readonly directories: ReadonlyMap<string, ReadonlyMap<string, OutputSpec>>;
}

/** Assumes a validated configuration: all groups exist, and they consume each other without a cycle. */
export function planRender(config: RenderConfig): RenderPlan {
  const plan = planGroups(config.components);
  const optional = optionalAliases(config);
  const owners = config.components.filter(isOwner);
  const isBound = ({ bindings, group }: ComponentSpec): boolean =>
    bindings !== undefined || plan.groups.get(group)?.chain !== undefined;
  const bound = config.components.filter(isBound);
  const fixed = config.components.filter((component) => !isBound(component));
  return {
    ...plan,
    config,
    components: new Map(config.components.map((component) => [component.name, component])),
    bySource: componentsBySource(fixed),
    always: componentsBySource(fixed.filter((component) => !isGated(component) && !component.whenPublished)),
    gated: gatedBySource(fixed),
    followers: followersByProducer(config.components, plan),
    onDemand: new Set(config.watchedResources.filter(isOnDemand).map(({ alias }) => alias)),
    optional,
    needs: new Map(config.components.flatMap((component) => needsOf(component, optional))),
    bound,
    boundGates: new Map(bound.filter(isGated).map((component) => [component.name, gatedComponent(component)])),
    owners: new Map(owners.flatMap((owner) => owner.sources.map((alias) => [alias, owner]))),
    derivable: derivableAliases(config, owners),
    groupsWaitedFor: groupsWaitedFor(config.components),
    hasBackendPlan: config.components.some(({ effects }) => effects.includes('backendPlan')),
    directories: directoriesOf(config.outputs),
  };
}

function optionalAliases({ watchedResources }: RenderConfig): readonly string[] {
  return watchedResources.filter(({ optional }) => optional).map(({ alias }) => alias);
}

function needsOf({ name, requires }: ComponentSpec, optional: readonly string[]): [string, readonly string[]][] {
  const needs = requires.filter((alias) => optional.includes(alias));
  return needs.length === 0 ? [] : [[name, needs]];
}

/** Whether the component derives the objects of its sources. */
export function isOwner({ effects }: ComponentSpec): boolean {
  return effects.includes('deriveResource');
}

/** Whether the component publishes one stored object without running a template. */
export function isProjection({ mode }: ComponentSpec): boolean {
  return mode === 'resourceProjection';
}

/** If a bindings template chooses the sources of a deriving component, any source may be derived. */
function derivableAliases(config: RenderConfig, owners: readonly ComponentSpec[]): ReadonlySet<string> {
  const isAny = owners.some(({ bindings }) => bindings !== undefined);
  return new Set(isAny ? sourceAliases(config) : owners.flatMap(({ sources }) => sources));
}

/** The aliases that can be a component's source. */
export function sourceAliases({ watchedResources }: RenderConfig): readonly string[] {
  const sources = watchedResources.filter((resource) => !isController(resource) && !isOnDemand(resource));
  return sources.map(({ alias }) => alias);
}

function isOnDemand({ store }: WatchedResource): boolean {
  return store === 'onDemand';
}

/** Whether the component has no instances, because it requires an absent resource. */
export function isStripped({ needs }: RenderPlan, component: string, absent: ReadonlySet<string>): boolean {
  return absent.size > 0 && needs.get(component)?.some((alias) => absent.has(alias)) === true;
}

/** Components that run, or may run, for objects of the alias. */
export function componentsFor(plan: RenderPlan, alias: string): readonly ComponentSpec[] {
  return [...(plan.bySource.get(alias) ?? []), ...plan.bound];
}

function componentsBySource(components: readonly ComponentSpec[]): Map<string, ComponentSpec[]> {
  const bySource = new Map<string, ComponentSpec[]>();
  for (const component of components) {
    for (const source of component.sources) bySource.getOrInsert(source, []).push(component);
  }
  return bySource;
}

function groupsWaitedFor(components: readonly ComponentSpec[]): ReadonlySet<string> {
  const waiting = components.filter(
    ({ effects }) => effects.includes('backendPlan') && effects.includes('publishValue'),
  );
  return new Set(waiting.map(({ group }) => group));
}

function gatedBySource(components: readonly ComponentSpec[]): Map<string, GatedComponent[]> {
  const gated = componentsBySource(components.filter(isGated));
  return new Map([...gated].map(([source, list]) => [source, list.map(gatedComponent)]));
}

function followersByProducer(components: readonly ComponentSpec[], { groups }: GroupPlan): Map<string, Follower[]> {
  const byProducer = new Map<string, Follower[]>();
  for (const spec of components.filter(({ whenPublished }) => whenPublished !== undefined)) {
    const consumed = [...spec.consumes, ...spec.optionalConsumes];
    const producers = components.filter(({ group }) => consumed.includes(group)).map(({ name }) => name);
    const follower = { spec, wave: groups.get(spec.group)?.wave ?? 0, producers };
    for (const producer of producers) byProducer.getOrInsert(producer, []).push(follower);
  }
  return byProducer;
}

function isGated({ whenAnyPathExists }: ComponentSpec): boolean {
  return whenAnyPathExists !== undefined;
}

function gatedComponent({ name, whenAnyPathExists }: ComponentSpec): GatedComponent {
  return { name, paths: (whenAnyPathExists ?? []).map(parsePath) };
}

function directoriesOf(outputs: readonly OutputSpec[]): RenderPlan['directories'] {
  const directories = new Map<string, Map<string, OutputSpec>>();
  for (const output of outputs) {
    if (output.content.from !== 'cell') continue;
    const { group, cell } = output.content;
    directories.set(group, new Map([...(directories.get(group) ?? []), [cell, output]]));
  }
  return directories;
}
