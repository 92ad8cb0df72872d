import { requestAbout } from '../offline/admission-request.js';
import type { ReviewJson } from '../review/output.js';
import { type ReviewContext, reviewObject } from '../review/review-object.js';
import type { TreeChange, TreeChanges } from './changes.js';

export type Results = Map<TreeChange, ReviewJson>;

/**
 * Stores every change that the webhook allows. A refused one is tried again after others were stored, as a GitOps
 * controller does, because it may have depended on them.
 */
export async function applyChanges({ reviewed, unreviewed }: TreeChanges, context: ReviewContext): Promise<Results> {
  if (unreviewed.length > 0) await context.engine.store(unreviewed);
  const results: Results = new Map();
  for (let pending = reviewed; pending.length > 0;) {
    const refused: TreeChange[] = [];
    let mayPassNow = false;
    for (const change of pending) {
      const result = await apply(change, context);
      results.set(change, result);
      if (result.verdict === 'allowed') mayPassNow ||= refused.length > 0;
      else if (change.object.rejection === undefined) refused.push(change);
    }
    pending = mayPassNow ? refused : [];
  }
  return results;
}

/**
 * A warning may be about a state between the two trees, such as a path whose former owner is deleted later. So each allowed
 * change with warnings is reverted and reviewed again, as the last one. That also finds a fault which such a state hid.
 */
export async function reviewInFinalState(results: Results, context: ReviewContext): Promise<void> {
  const allowed = [...results].filter(([, { verdict }]) => verdict === 'allowed');
  if (allowed.length < 2) return;
  for (const [change, first] of allowed) {
    if (first.warnings.length === 0 || change.writes.length === 0) continue;
    await context.engine.store(change.undo);
    const last = await apply(change, context);
    if (last.verdict === 'unjudged') await context.engine.store(change.writes);
    else results.set(change, last.verdict === 'allowed' ? { ...first, warnings: last.warnings } : last);
  }
}

async function apply({ object, operation, writes }: TreeChange, context: ReviewContext): Promise<ReviewJson> {
  const result = await reviewObject({ object, request: requestAbout(object, operation) }, context);
  // The review stores the object only for the reviewed watch.
  if (result.verdict === 'allowed' && writes.length > 1) await context.engine.store(writes);
  return result;
}
