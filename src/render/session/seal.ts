import type { RenderState } from './render-state.js';

/** The exact roots of a committed render's graph, group indexes and backend plan, held and compared by identity. */
type Sealed = readonly unknown[];

const SEALS = new WeakMap<RenderState, Sealed>();

/** Seals the state as it is now (decision 0023, "Output and supported effects": "a process-local seal"). */
export function sealed(state: RenderState): RenderState {
  SEALS.set(state, Object.freeze(rootsOf(state)));
  return state;
}

/**
 * Whether the state is one that `sealed` has seen, with every root in its place. Nothing is read of them, so it costs the same
 * however large they are, and equal content is no excuse: only a commit makes a root.
 */
export function isSealed(state: RenderState): boolean {
  const seal = SEALS.get(state);
  const roots = rootsOf(state);
  return seal?.length === roots.length && roots.every((root, at) => root === seal[at]);
}

function rootsOf({ generation, groups, effects, backendPlan }: RenderState): unknown[] {
  const { backends, profiles, needs, backendTexts, profileTexts } = backendPlan;
  const roots: unknown[] = [generation, effects, backends, profiles, needs, backendTexts, profileTexts];
  for (const [name, { texts, uniqueTexts, uniques, publications, mentions }] of groups)
    roots.push(name, texts, uniqueTexts, uniques, publications, mentions);
  return roots;
}
