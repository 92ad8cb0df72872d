import type { GraphSession } from '../../graph/session.js';
import type { Follower, RenderPlan } from '../session/plan.js';
import type { InstanceResult } from './instance-result.js';
import type { ChangedInstance, Subject } from './planned-instance.js';

export interface FollowersHost {
  graph(): GraphSession;
  enqueueInstance(key: string): void;
  retireInstance(key: string): void;
}

/**
 * Creates and retires the instances of components with `whenPublished` (docs/reference/templates.md#components). An object
 * that never publishes to such a cell costs nothing, not even a query.
 */
export class Followers {
  /** The net number of instances that this session has activated. */
  gained = 0;
  /** By wave and instance key: the instances whose cells an object has started or stopped to use. */
  readonly #dirty = new Map<number, Map<string, { follower: Follower; subject: Subject }>>();

  constructor(
    private readonly plan: RenderPlan,
    private readonly host: FollowersHost,
  ) {}

  note({ instance: { spec, subject }, before, after }: ChangedInstance): void {
    if (spec.whenPublished !== undefined) this.gained += Number(after !== undefined) - Number(before !== undefined);
    for (const follower of this.plan.followers.get(spec.name) ?? []) {
      if (activates(before, follower) === activates(after, follower)) continue;
      if (!follower.spec.sources.includes(subject.ref.alias)) continue;
      const ofWave = this.#dirty.getOrInsertComputed(follower.wave, () => new Map());
      ofWave.set(follower.spec.name + subject.part, { follower, subject });
    }
  }

  /** Call this before the wave runs. All that its components consume is complete then. */
  settle(wave: number): void {
    for (const [key, { follower, subject }] of this.#dirty.get(wave) ?? []) {
      const graph = this.host.graph();
      const results = follower.producers.map(
        (name) => graph.valueOf(name + subject.part) as InstanceResult | undefined,
      );
      if (!results.some((result) => activates(result, follower))) this.host.retireInstance(key);
      else if (graph.valueOf(key) === undefined) this.host.enqueueInstance(key);
    }
    this.#dirty.delete(wave);
  }
}

function activates(result: InstanceResult | undefined, { spec }: Follower): boolean {
  return result?.publications.some(({ cell }) => spec.whenPublished?.includes(cell)) === true;
}
