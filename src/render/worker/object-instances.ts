import { type Generation, nodeByKey } from '../../graph/generation.js';
import { instanceKeyOf } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import { componentsFor, type RenderPlan } from '../session/plan.js';

/** Every instance that the object can have, whether or not it is active. */
export function instancesOfObject(plan: RenderPlan, ref: ObjectRef): readonly { key: string; group: string }[] {
  return componentsFor(plan, ref.alias).map(({ name, group }) => ({ key: instanceKeyOf(name, ref), group }));
}

/** The keys that a query read in its last committed run. */
export function committedReads(generation: Generation, key: string): readonly string[] {
  return (nodeByKey(generation, key)?.frame ?? []).flatMap((id) => generation.nodes.get(id)?.key ?? []);
}
