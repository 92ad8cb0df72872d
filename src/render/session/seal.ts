import type { RenderState } from './render-state.js';

/** The roots of a committed render's graph, group indexes and backend plan. They are compared by identity. */
type Sealed = readonly unknown[];

const SEALS = new WeakMap<RenderState, Sealed>();

/** Records the state's current roots (docs/internals/architecture.md#rendering). */
export function sealed(state: RenderState): RenderState {
  SEALS.set(state, Object.freeze(rootsOf(state)));
  return state;
}

/**
 * Whether the state was sealed and still has the same roots. The cost does not depend on their size. A root with equal
 * content does not count, because only a commit may create one.
 */
export function isSealed(state: RenderState): boolean {
  const seal = SEALS.get(state);
  const roots = rootsOf(state);
  return seal?.length === roots.length && roots.every((root, at) => root === seal[at]);
}

function rootsOf({ generation, groups, effects, traffic, backendPlan }: RenderState): unknown[] {
  const { backends, profiles, needs, backendTexts, profileTexts } = backendPlan;
  const roots: unknown[] = [generation, effects, traffic, backends, profiles, needs, backendTexts, profileTexts];
  for (const [name, { texts, uniqueTexts, uniques, publications, mentions }] of groups)
    roots.push(name, texts, uniqueTexts, uniques, publications, mentions);
  return roots;
}
