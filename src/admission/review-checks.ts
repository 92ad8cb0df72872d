// Runs the check of a review, and turns what the checker prints into what the sender may see.
import { type CheckIsolated, concealed, isForeign, isOf, Refusal } from '../check/refusal.js';
import { isWidened, type PlannedCheck } from '../check/scope-policy.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { Reported } from '../render/protocol/finding.js';
import { refLabel } from '../render/protocol/keys.js';
import type { LatentFaults, ReviewRender, TracedFault } from '../render/protocol/messages.js';
import { orTimeout, unlessAborted } from '../util/limited-signal.js';
import type { Admission } from './admission.js';
import type { CheckBatcher, CheckedJob, PlannedRender } from './check-batcher.js';
import type { QueuedReview } from './review-queue.js';
import type { ReviewedChange } from './reviewed-change.js';

export type Rendered = ReviewRender & { readonly kind: 'rendered' };

/** Plans and runs the check of a review's render. Undefined if the render thread did not answer in time. */
export async function checkRender(
  { host, checker, policy, renders, batchers }: Admission,
  call: QueuedReview,
  rendered: Rendered,
): Promise<(CheckedJob & { plan: PlannedCheck; warnings: readonly string[] }) | undefined> {
  const { render, digest, shareable } = rendered;
  const { entry, signal } = call;
  const { progress } = entry;
  const { identity } = checker;
  const hasChange = call.backlog !== 'alone';
  const passed = hasChange && progress.passed?.checker === identity ? progress.passed : undefined;
  const planned = policy.plan(render, passed?.render);
  if (!(await unlessAborted(planned, signal))) return undefined;
  const plan = await planned;
  if (passed?.digest === digest && policy.doubt === undefined)
    return { outcome: passed.outcome, warnings: passed.warnings, runs: 0, plan };

  if (shareable) await renders.awaitOthers(call);
  const isSlow = isWidened(plan) || progress.hasMissedDeadline;
  progress.hasSlowCheck ||= isSlow;
  const limit = isSlow ? signal : orTimeout(signal, call.deadline - performance.now());
  const job = { plan, render, digest, shareable, entry, object: call.reviewed.change, signal: limit };
  const { outcome, runs } = await batchers[isSlow ? 'slow' : 'regular'].check(job);
  if (outcome.kind !== 'passed') return { outcome, runs, plan, warnings: [] };

  // The check of a retry has only what others have changed since, so the earlier warnings stay.
  const warnings = [...(passed?.warnings ?? [])];
  if (outcome.warnings.length > 0) {
    const reported = { render, scope: plan.scope, findings: outcome.warnings };
    const added = addedWarnings(host, call.reviewed, reported, rendered);
    if (!(await unlessAborted(added, signal))) return undefined;
    warnings.push(...(await added));
  }
  if (hasChange && progress.isLong) progress.passed = { render, digest, outcome, warnings, checker: identity };
  return { outcome, runs, plan, warnings };
}

/** The verdict is known, so a check for its message must leave the time to answer. */
const SHARE_OF_TIME_LEFT = 0.5;

export interface ReviewFaults {
  readonly faults: readonly TracedFault[];
  readonly latent: LatentFaults;
  /** The checks of the sender's objects alone. */
  readonly runs: number;
}

/** `isRootInvalid`: the accepted root fails without this change too, so only the object's own faults count. */
export async function faultsOfReview(
  { host, batchers }: Admission,
  call: QueuedReview,
  reported: Reported,
  isRootInvalid: boolean,
): Promise<ReviewFaults> {
  const { change: object, exemption } = call.reviewed;
  let runs = 0;
  const check: CheckIsolated = async (isolated) => {
    const checked = await checkAlone(batchers.regular, call, isolated);
    runs += checked.runs;
    return checked.outcome;
  };
  const refusal = await Refusal.of(host, check, reported);
  const counted = refusal.faults.filter((fault) => !isRootInvalid || isOf(fault, object));
  const latent = await host.request('latentFaults', { render: reported.render, object, faults: counted });

  // These stay with the objects that the checker names, and the change is not denied for them.
  const isOfOthers = ({ id }: TracedFault): boolean => exemption === 'deletion' || latent.ids.includes(id);
  const others = counted.filter(isOfOthers).map((fault) => (isForeign(fault, object) ? concealed(fault, '') : fault));
  const caused = counted.filter((fault) => !isOfOthers(fault));
  const explained = await refusal.explain(object, caused);
  return { faults: [...explained, ...others], latent, runs };
}

function checkAlone(batcher: CheckBatcher, call: QueuedReview, isolated: PlannedRender): Promise<CheckedJob> {
  const signal = orTimeout(call.signal, (call.deadline - performance.now()) * SHARE_OF_TIME_LEFT);
  const job = { ...isolated, entry: call.entry, object: call.reviewed.change, shareable: false, signal };
  return batcher.check(job);
}

/** The warnings of a passed check about the lines that the change adds in its own namespace. */
async function addedWarnings(
  host: RenderHost,
  { change }: ReviewedChange,
  reported: Reported,
  { includesLedger, warnings: ofTemplates }: { readonly includesLedger: boolean; readonly warnings: readonly string[] },
): Promise<readonly string[]> {
  const warnings = await host.request('traceAdded', reported);
  // With the ledger, a neighbor's new line can be that of an earlier review.
  const own = warnings.filter((warning) => (includesLedger ? isOf(warning, change) : !isForeign(warning, change)));
  return own.flatMap(({ object, field, text }) => {
    if (object === undefined || text === '' || isWarnedOf(field, ofTemplates)) return [];
    return [`${refLabel(object)}: ${field === undefined ? '' : `${field}: `}the checker warns: ${text}`];
  });
}

/** A template's own warning about an annotation is the clearer one. */
function isWarnedOf(field: string | undefined, warnings: readonly string[]): boolean {
  const annotation = /^metadata\.annotations\[".*\/(.+)"\]$/.exec(field ?? '')?.[1];
  return annotation !== undefined && warnings.some((warning) => warning.includes(` ${annotation} `));
}
