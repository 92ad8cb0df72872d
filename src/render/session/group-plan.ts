import { demandDrivenGroups } from '../../config/checks/demand-driven.js';
import type { ComponentSpec, OutputKind } from '../../config/render-config.js';

export interface PlannedGroup {
  readonly name: string;
  readonly kind: OutputKind;
  /** Groups are evaluated wave by wave, producers before consumers. */
  readonly wave: number;
  /**
   * Of a demand-driven group: what has to run for it, itself last. Undefined for a group that every render brings up to date.
   */
  readonly chain: readonly string[] | undefined;
}

export interface GroupPlan {
  readonly groups: ReadonlyMap<string, PlannedGroup>;
  /** Number of all waves. */
  readonly waves: number;
  /** The first waves, which run in every render; each of the others is one demand-driven group. */
  readonly steadyWaves: number;
}

/** The groups have been checked: they do not consume each other in a circle. */
export function planGroups(components: readonly ComponentSpec[]): GroupPlan {
  const producers = producersOf(components);
  const order = waveNumbers(producers);
  const driven = demandDrivenGroups(components);
  const steadyWaves = Math.max(0, ...[...order].map(([group, wave]) => (driven.has(group) ? 0 : wave))) + 1;
  const inOrder = [...driven].sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0));
  const chainOf = (group: string): readonly string[] => {
    const needed = new Set([group]);
    for (const one of needed) for (const producer of producers.get(one) ?? []) needed.add(producer);
    return inOrder.filter((one) => needed.has(one));
  };
  const groups = components.map(({ group: name, kind }): [string, PlannedGroup] => {
    const isDriven = driven.has(name);
    const wave = isDriven ? steadyWaves + inOrder.indexOf(name) : (order.get(name) ?? 0);
    return [name, { name, kind, wave, chain: isDriven ? chainOf(name) : undefined }];
  });
  return { groups: new Map(groups), waves: steadyWaves + inOrder.length, steadyWaves };
}

/** By group: those that its components consume. */
type Producers = ReadonlyMap<string, ReadonlySet<string>>;

function producersOf(components: readonly ComponentSpec[]): Producers {
  const groups = new Map(components.map(({ group }) => [group, new Set<string>()]));
  for (const { group, consumes, optionalConsumes } of components)
    for (const producer of [...consumes, ...optionalConsumes])
      if (groups.has(producer)) groups.get(group)?.add(producer);
  return groups;
}

/** A group's wave is one more than the latest wave it consumes from. */
function waveNumbers(producers: Producers): ReadonlyMap<string, number> {
  const waves = new Map([...producers.keys()].map((group) => [group, 0]));
  for (let moved = true, round = 0; moved; round++) {
    if (round > waves.size) throw new Error('groups consume each other in a cycle');
    moved = false;
    for (const [group, consumed] of producers) {
      const needed = Math.max(0, ...[...consumed].map((producer) => (waves.get(producer) ?? 0) + 1));
      moved ||= needed !== waves.get(group);
      waves.set(group, needed);
    }
  }
  return waves;
}
