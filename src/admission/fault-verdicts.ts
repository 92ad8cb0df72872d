import { objectLabel, refKey } from '../render/protocol/keys.js';
import type { LatentFaults, ReviewReply, TracedFault } from '../render/protocol/messages.js';
import type { QuarantineEntry } from '../render/protocol/objects.js';
import { denied, type Judgement } from './decision.js';
import { denyMessage, latentWarning, standingWarning, stillQuarantined, warningLines } from './messages.js';
import type { ReviewedChange } from './reviewed-change.js';

/**
 * The verdict is on the change. A fault that stood before is not its doing; a deletion and the removal of a finalizer are
 * never held up, what they break is quarantined (docs/architecture.md#admission).
 */
export function onFaults(
  reviewed: ReviewedChange,
  reply: ReviewReply,
  all: readonly TracedFault[],
  latent: LatentFaults,
): Pick<Judgement, 'decision' | 'warnings' | 'faults' | 'exposed'> {
  const faults = all.filter(({ id }) => !latent.ids.includes(id));
  if (faults.length === 0 && all.length > 0 && reviewed.operation !== 'DELETE' && !reviewed.dying) {
    const decision = denied('refused', denyMessage(reviewed, all));
    return { decision, warnings: all.map(latentWarning), exposed: latent.objects };
  }
  if (reviewed.operation === 'DELETE')
    return { decision: { kind: 'allowed', reason: 'deletion' }, warnings: warningLines(all.map(breaksWarning)) };
  const reason = oneLine(faults[0]?.text ?? 'the checker refuses it');
  if (reviewed.dying) return allowedFaulty('dying', reviewed, reason, reply.own);
  const fresh = faults.filter((fault) => !stoodBefore(fault, reply.own));
  if (faults.length > 0 && fresh.length === 0) return sameFault(reviewed, reason, reply.own);
  const standing = warningLines(reply.standing.map(standingWarning));
  return { decision: denied('refused', denyMessage(reviewed, fresh)), warnings: standing, faults: fresh };
}

/** Nothing holds up a deletion, nor what only finalizers keep, whatever was wrong with it before (docs/architecture.md#admission). */
export function spareLeaving(reviewed: ReviewedChange, judgement: Judgement): Judgement {
  const { decision } = judgement;
  if (decision.kind !== 'denied') return judgement;
  const reason = decision.message.split('\n')[0]?.replace(`${reviewed.label}: `, '') ?? '';
  if (reviewed.dying) return { ...judgement, ...allowedFaulty('dying', reviewed, reason) };
  if (reviewed.operation !== 'DELETE') return judgement;
  const warnings = warningLines([`${reviewed.label} is deleted although ${reason}`]);
  return { ...judgement, decision: { kind: 'allowed', reason: 'deletion' }, warnings };
}

export function sameFault(
  reviewed: ReviewedChange,
  reason: string,
  own: QuarantineEntry | undefined,
): Pick<Judgement, 'decision' | 'warnings'> {
  return allowedFaulty('same-fault', reviewed, reason, own);
}

function allowedFaulty(
  why: 'dying' | 'same-fault',
  reviewed: ReviewedChange,
  reason: string,
  own?: QuarantineEntry,
): Pick<Judgement, 'decision' | 'warnings'> {
  return {
    decision: { kind: 'allowed', reason: why },
    warnings: warningLines([stillQuarantined(reviewed, own, oneLine(reason))]),
  };
}

export function ownFaults(faults: readonly TracedFault[], { change }: ReviewedChange): readonly TracedFault[] {
  return faults.filter(({ object }) => object !== undefined && refKey(object) === refKey(change));
}

function stoodBefore(fault: TracedFault, own: QuarantineEntry | undefined): boolean {
  return own?.faults.includes(fault.id) === true;
}

function breaksWarning(fault: TracedFault): string {
  const cause = oneLine(fault.text) || 'the checker refuses it';
  if (fault.object === undefined) return `the checker refuses the configuration after this deletion: ${cause}`;
  const { alias, namespace, name } = fault.object;
  return `${objectLabel(alias, namespace, name)} will not be served any more: ${cause}`;
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}
