/** Turns what the checker has printed about a review into what its sender may see. */
import { type CheckIsolated, concealed, isForeign, isOf, Refusal } from '../check/refusal.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { Reported } from '../render/protocol/finding.js';
import { refLabel } from '../render/protocol/keys.js';
import type { LatentFaults, TracedFault } from '../render/protocol/messages.js';
import { orTimeout } from '../util/limited-signal.js';
import type { CheckBatcher, CheckedJob, PlannedRender } from './check-batcher.js';
import type { JudgeCall } from './judge-call.js';
import type { ReviewedChange } from './reviewed-change.js';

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
  { host, batcher }: { readonly host: RenderHost; readonly batcher: CheckBatcher },
  call: JudgeCall,
  reported: Reported,
  isRootInvalid: boolean,
): Promise<ReviewFaults> {
  const { change: object, operation } = call.reviewed;
  let runs = 0;
  const check: CheckIsolated = async (isolated) => {
    const checked = await checkAlone(batcher, call, isolated);
    runs += checked.runs;
    return checked.outcome;
  };
  const refusal = await Refusal.of(host, check, reported);
  const counted = refusal.faults.filter((fault) => !isRootInvalid || isOf(fault, object));
  const latent = await host.request('latentFaults', { render: reported.render, object, faults: counted });

  // These stay with the objects that the checker names, and the change is not denied for them.
  const isOfOthers = ({ id }: TracedFault): boolean => operation === 'DELETE' || latent.ids.includes(id);
  const others = counted.filter(isOfOthers).map((fault) => (isForeign(fault, object) ? concealed(fault, '') : fault));
  const caused = counted.filter((fault) => !isOfOthers(fault));
  const explained = await refusal.explain(object, caused);
  return { faults: [...explained, ...others], latent, runs };
}

function checkAlone(batcher: CheckBatcher, call: JudgeCall, isolated: PlannedRender): Promise<CheckedJob> {
  const signal = orTimeout(call.signal, (call.deadline - performance.now()) * SHARE_OF_TIME_LEFT);
  const job = { ...isolated, place: call.place, object: call.reviewed.change, shareable: false, signal };
  return batcher.check(job);
}

/** The warnings of a passed check about the lines that the change adds in its own namespace. */
export async function addedWarnings(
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
