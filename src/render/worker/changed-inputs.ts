import { nodeByKey } from '../../graph/generation.js';
import type { StoreChange } from '../../store/object-store.js';
import { inputsOfChange, rawAlias } from '../protocol/keys.js';
import type { RenderPlan } from '../session/plan.js';
import type { RenderState } from '../session/render-state.js';
import type { StoreSet } from './store-set.js';

/** Inputs of stored objects that these changes can affect. A derived view is told of when its owners have run. */
export function inputsOfChanges(
  changes: readonly StoreChange[],
  stores: StoreSet,
  { derivable }: RenderPlan,
): ReadonlySet<string> {
  const inputs = new Set<string>();
  for (const change of changes) {
    const { paths } = stores.store(change.alias).snapshot();
    const stored = derivable.has(change.alias) ? { ...change, alias: rawAlias(change.alias) } : change;
    for (const input of inputsOfChange(stored, paths)) inputs.add(input);
  }
  return inputs;
}

/** Whether anything that has moved was seen by an instance or an output which has also read one of `keys`. */
export function reachesReadersOf(keys: readonly string[], moved: ReadonlySet<string>, state: RenderState): boolean {
  const { generation, outputRuns } = state;
  const isMoved = (input: string): boolean => moved.has(input);
  const frameOf = (reader: number): readonly string[] =>
    (generation.nodes.get(reader)?.frame ?? []).map((id) => generation.nodes.get(id)?.key ?? '');
  return keys.some(
    (key) =>
      [...(nodeByKey(generation, key)?.observers ?? [])].some((reader) => frameOf(reader).some(isMoved)) ||
      [...outputRuns.values()].some(({ reads }) => reads.includes(key) && reads.some(isMoved)),
  );
}
