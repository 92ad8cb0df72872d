import { nodeByKey } from '../../graph/generation.js';
import { inOrder } from '../../graph/id-set.js';
import type { StoreChange } from '../../store/object-store.js';
import { inputsOfChange, rawAlias } from '../protocol/keys.js';
import type { RenderPlan } from '../session/plan.js';
import type { RenderState } from '../session/render-state.js';
import type { StoreSet } from './store-set.js';

/** The inputs that these changes can affect. Derived views are invalidated later, after their components have run. */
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

/** Whether an instance or an output that reads one of `keys` also reads a changed input. */
export function reachesReadersOf(keys: readonly string[], changed: ReadonlySet<string>, state: RenderState): boolean {
  const { generation, outputRuns } = state;
  const isChanged = (input: string): boolean => changed.has(input);
  const frameOf = (reader: number): readonly string[] =>
    (generation.nodes.get(reader)?.frame ?? []).map((id) => generation.nodes.get(id)?.key ?? '');
  return keys.some(
    (key) =>
      inOrder(nodeByKey(generation, key)?.observers ?? []).some((reader) => frameOf(reader).some(isChanged)) ||
      [...outputRuns.values()].some(({ reads }) => reads.includes(key) && reads.some(isChanged)),
  );
}
