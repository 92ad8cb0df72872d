// Compares the trees of a cluster that rendergate serves, with the webhook's verdict on each change.
import { titleOf } from '../../input/summary.js';
import { refLabel } from '../../render/protocol/keys.js';
import { UsageError } from '../../util/usage-error.js';
import type { ReviewContext } from '../review/review-object.js';
import { applyChanges, reviewInFinalState } from './apply-changes.js';
import type { TreeChanges } from './changes.js';
import type { Comparison } from './report.js';
import { changeSince, stateOf } from './served-state.js';

export async function compareForRendergate(
  changes: TreeChanges,
  context: ReviewContext,
  assumed: readonly string[],
): Promise<Comparison> {
  const { engine } = context;
  const { host } = engine;
  if (!host.rooted) throw new UsageError(`not judged: the manifests fail even without the change: ${engine.problem}`);
  const servedTitles = async (): Promise<string[]> =>
    (await host.request('declaredObjects', null)).flatMap(({ object, fault }) =>
      fault === undefined ? titleOf(object) : [],
    );
  await host.request('markTraffic', null);
  const before = await stateOf(engine);
  const servedBefore = await servedTitles();
  const results = await applyChanges(changes, context);
  const errors = engine.problem === undefined ? [] : [`the new tree would not be published: ${engine.problem}`];
  const { impacts, isDeclared, reload, quarantined } = await changeSince(before, engine);
  const stillServed = new Set(await servedTitles());
  await reviewInFinalState(results, context);
  const notes = quarantined.map((entry) => `${refLabel(entry)} would be quarantined: ${entry.reason}`);
  notes.push(...engine.notChecked);
  const served = new Set([...servedBefore, ...stillServed]);
  return { results, impacts, isDeclared, reload, served, stillServed, problems: new Map(), assumed, errors, notes };
}
