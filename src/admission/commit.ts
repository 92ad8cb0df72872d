// Adds an admitted change to the ledger, unless changes that were admitted meanwhile make its render stale.
import { unlessAborted } from '../util/limited-signal.js';
import type { Admission } from './admission.js';
import { onLedger, TOO_LATE } from './fault-verdicts.js';
import { quarantineWarning, warningLines } from './messages.js';
import type { VersionedReply } from './render-queue.js';
import type { Rendered } from './review-checks.js';
import type { QueuedReview } from './review-queue.js';
import { ALLOWED_FAULTY, type ReviewResult } from './verdict.js';

/** Keeps a steady stream of related changes from starving a review. */
const MAX_RERENDERS = 3;
/** On a busy server, a render can take this many times as long as the one before it. */
const RENDER_TIME_MARGIN = 3;

/** Nothing may be awaited between the test for staleness and `admit`, or two reviews could miss each other. */
export async function commit(
  admission: Admission,
  call: QueuedReview,
  { render, since }: VersionedReply,
  result: ReviewResult,
): Promise<ReviewResult> {
  const { verdict } = result;
  if (render.kind !== 'rendered' || verdict.kind !== 'allowed' || ALLOWED_FAULTY.has(verdict.reason)) return result;
  const { reviewed, entry } = call;
  if (entry.isAnswered) return result;
  if (reviewed.exemption !== undefined || !admission.concurrent.isStale(render.access, since)) {
    admit(admission, call, render, result);
    return result;
  }
  const revised = admission.concurrent.rerenders.add(() => rerender(admission, call, result));
  return (await unlessAborted(revised, call.signal)) ? revised : { ...result, verdict: TOO_LATE };
}

/** Gets the warnings and template faults that concurrent changes cause. The change has passed its check already. */
async function rerender(
  admission: Admission,
  call: QueuedReview,
  result: ReviewResult,
  attempt = 1,
): Promise<ReviewResult> {
  const { reviewed } = call;
  // The warnings of such a review take so long that more changes would arrive meanwhile, and it would miss each deadline.
  const outcomeOnly = call.entry.progress.hasMissedDeadline && call.entry.progress.isLong;
  const startedAt = performance.now();
  const { render, related, since } = await admission.renders.render({ ...call, outcomeOnly });
  if (render.kind === 'late') return { ...result, verdict: TOO_LATE };
  if (render.kind !== 'rendered')
    return { ...result, verdict: onLedger(reviewed, render.kind === 'fault' ? 'clashes with' : 'may depend on') };
  const revised = {
    ...result,
    warnings: outcomeOnly
      ? result.warnings
      : warningLines([...render.warnings, ...related.map(quarantineWarning), ...(result.checkerWarnings ?? [])]),
    executed: result.executed + render.executed,
    phasesMs: { ...result.phasesMs, render: result.phasesMs.render + render.renderMs },
  };
  const isFinal =
    attempt === MAX_RERENDERS ||
    (outcomeOnly && !hasTimeForAnother(call, startedAt)) ||
    !admission.concurrent.isStale(render.access, since);
  if (isFinal) admit(admission, call, render, result);
  return isFinal ? revised : rerender(admission, call, revised, attempt + 1);
}

/** Any admitted change makes a long review stale. If its renders took it past the deadline, they would do so at each retry. */
function hasTimeForAnother({ deadline }: QueuedReview, startedAt: number): boolean {
  const now = performance.now();
  return deadline - now > RENDER_TIME_MARGIN * (now - startedAt);
}

function admit(
  admission: Admission,
  { reviewed, entry }: QueuedReview,
  { render, access }: Rendered,
  result: ReviewResult,
): void {
  if (reviewed.dryRun || entry.isAnswered) return;
  const hasPassed = result.verdict.reason === 'passed' || result.verdict.reason === 'known';
  admission.ledger.add(reviewed, { render, passed: hasPassed ? result.render : undefined });
  admission.concurrent.admit(access);
}
