import { refLabel } from '../render/protocol/keys.js';
import { newFaults } from '../render/protocol/known-faults.js';
import type { LatentFaults, ReviewReply, TracedFault } from '../render/protocol/messages.js';
import type { QuarantineEntry } from '../render/protocol/objects.js';
import { denied, type Judgement, type Ruling } from './decision.js';
import { denyMessage, latentWarning, quarantineWarning, stillQuarantined, warningLines } from './messages.js';
import type { ReviewedChange } from './reviewed-change.js';

/**
 * Decides on a change that has faults. Only new faults deny it. A deletion or the removal of a finalizer is never denied;
 * what it breaks is quarantined (docs/internals/architecture.md#admission).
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
  const fresh = newFaults(faults, reply.own?.faults ?? [], ({ id }) => id);
  if (faults.length > 0 && fresh.length === 0) return sameFault(reviewed, reason, reply.own);
  const warnings = warningLines(reply.related.map(quarantineWarning));
  return { decision: denied('refused', denyMessage(reviewed, fresh)), warnings, faults: fresh };
}

/** Denies an object that cannot be rendered at all. A deletion or the removal of a finalizer gets a warning instead. */
export function onUnrenderable(reviewed: ReviewedChange, reason: string, detail: string): Ruling {
  const [cause = ''] = detail.split('\n');
  if (reviewed.dying) return allowedFaulty('dying', reviewed, cause);
  if (reviewed.operation !== 'DELETE')
    return { decision: denied(reason, `${reviewed.label}: ${detail}`), warnings: [] };
  const warnings = warningLines([`${reviewed.label} is deleted although ${cause}`]);
  return { decision: { kind: 'allowed', reason: 'deletion' }, warnings };
}

export function sameFault(reviewed: ReviewedChange, reason: string, own: QuarantineEntry | undefined): Ruling {
  return allowedFaulty('same-fault', reviewed, reason, own);
}

function allowedFaulty(
  why: 'dying' | 'same-fault',
  reviewed: ReviewedChange,
  reason: string,
  own?: QuarantineEntry,
): Ruling {
  return {
    decision: { kind: 'allowed', reason: why },
    warnings: warningLines([stillQuarantined(reviewed, own, oneLine(reason))]),
  };
}

function breaksWarning(fault: TracedFault): string {
  const cause = oneLine(fault.text) || 'the checker refuses it';
  if (fault.object === undefined) return `the checker refuses the configuration after this deletion: ${cause}`;
  return `${refLabel(fault.object)} will not be served any more: ${cause}`;
}

function oneLine(text: string): string {
  return text.replace(/\s+/g, ' ').trim();
}
