// The verdicts for a review whose render or check did not pass.
import type { CheckOutcome } from '../check/checker.js';
import { isWidened, type PlannedCheck } from '../check/scope-policy.js';
import { refLabel } from '../render/protocol/keys.js';
import { newFaults } from '../render/protocol/known-faults.js';
import type { LatentFaults, ReviewReply, TracedFault } from '../render/protocol/messages.js';
import type { QuarantineEntry } from '../render/protocol/objects.js';
import {
  denyMessage,
  latentWarning,
  quarantineWarning,
  stillQuarantined,
  unjudgedMessage,
  warningLines,
} from './messages.js';
import type { ReviewRequest } from './review-queue.js';
import type { ReviewedChange } from './reviewed-change.js';
import { denied, type ReviewResult, unjudged, type Verdict, type WarnedVerdict, withoutWork } from './verdict.js';

/**
 * Decides on a change that has faults. Only new faults deny it. A deletion or the removal of a finalizer is never denied;
 * what it breaks is quarantined (docs/internals/architecture.md#admission).
 */
export function onFaults(
  reviewed: ReviewedChange,
  reply: ReviewReply,
  all: readonly TracedFault[],
  latent: LatentFaults,
): Pick<ReviewResult, 'verdict' | 'warnings' | 'faults' | 'exposed'> {
  const faults = all.filter(({ id }) => !latent.ids.includes(id));
  if (faults.length === 0 && all.length > 0 && reviewed.exemption === undefined) {
    const verdict = denied('refused', denyMessage(reviewed, all));
    return { verdict, warnings: all.map(latentWarning), exposed: latent.objects };
  }
  if (reviewed.exemption === 'deletion')
    return { verdict: { kind: 'allowed', reason: 'deletion' }, warnings: warningLines(all.map(breaksWarning)) };
  const reason = oneLine(faults[0]?.text ?? 'the checker refuses it');
  if (reviewed.exemption === 'dying') return allowedFaulty('dying', reviewed, reason, reply.own);
  const fresh = newFaults(faults, reply.own?.faults ?? [], ({ id }) => id);
  if (faults.length > 0 && fresh.length === 0) return sameFault(reviewed, reason, reply.own);
  const warnings = warningLines(reply.related.map(quarantineWarning));
  return { verdict: denied('refused', denyMessage(reviewed, fresh)), warnings, faults: fresh };
}

/** Denies an object that cannot be rendered at all. A deletion or the removal of a finalizer gets a warning instead. */
export function onUnrenderable(reviewed: ReviewedChange, reason: string, detail: string): WarnedVerdict {
  const [cause = ''] = detail.split('\n');
  if (reviewed.exemption === 'dying') return allowedFaulty('dying', reviewed, cause);
  if (reviewed.exemption === undefined)
    return { verdict: denied(reason, `${reviewed.label}: ${detail}`), warnings: [] };
  const warnings = warningLines([`${reviewed.label} is deleted although ${cause}`]);
  return { verdict: { kind: 'allowed', reason: 'deletion' }, warnings };
}

export function unrendered(reviewed: ReviewedChange, reason: string, detail: string): ReviewResult {
  const { verdict, warnings } = onUnrenderable(reviewed, reason, detail);
  return { ...withoutWork(verdict), warnings };
}

export function sameFault(reviewed: ReviewedChange, reason: string, own: QuarantineEntry | undefined): WarnedVerdict {
  return allowedFaulty('same-fault', reviewed, reason, own);
}

function allowedFaulty(
  why: 'dying' | 'same-fault',
  reviewed: ReviewedChange,
  reason: string,
  own?: QuarantineEntry,
): WarnedVerdict {
  return {
    verdict: { kind: 'allowed', reason: why },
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

export const TOO_LATE = unjudged(
  'late',
  unjudgedMessage(
    'the review timed out waiting for the render thread',
    'retry; give rendergate more CPU if it persists',
  ),
  504,
);

export function onBacklog({ reviewed, receivedAt }: ReviewRequest): ReviewResult {
  const cause = `${reviewed.label} may depend on a stored change that rendergate has not finished checking`;
  const fix = 'retry; if it persists, see reconcile in /readyz?verbose';
  return withoutWork(unjudged('backlog', unjudgedMessage(cause, fix)), performance.now() - receivedAt);
}

export const AUDIT_FAILED: Verdict = unjudged(
  'audit-failed',
  unjudgedMessage(
    'the current configuration fails a full check even without this change, and rendergate is repairing it',
    'retry; if it persists, look for "audit failed" in the rendergate log',
  ),
);

const MORE_TIME =
  "give the checker more CPU, or raise admission.budget, check.timeout and the webhook's timeoutSeconds";

/** How the sender can get a scoped check instead. */
const NARROWING: Partial<Record<PlannedCheck['reason'], string>> = {
  'raw-lines': 'replace the raw configuration lines with annotations',
  'audit-failed': 'retry when rendergate has repaired the configuration',
  'checker-changed': 'retry when the new checker has checked the current configuration',
};

/** The answer to a review whose check gave no verdict. */
export function onUnavailable(outcome: CheckOutcome & { kind: 'unavailable' }, plan: PlannedCheck): Verdict {
  const reason = `checker-${outcome.reason}`;
  if (outcome.reason === 'timeout' || outcome.reason === 'aborted') return unjudged(reason, timeoutMessage(plan), 504);
  return unjudged(reason, unjudgedMessage(outcome.message, 'retry; if it persists, check the rendergate log'));
}

function timeoutMessage(plan: PlannedCheck): string {
  if (!isWidened(plan)) {
    const optIn =
      plan.reason === 'configured'
        ? ', and in a large cluster set check.scope to change, or to independent for another program'
        : '';
    return unjudgedMessage('the checker timed out', `retry; if it persists, check the rendergate log${optIn}`);
  }
  return unjudgedMessage(
    `the checker timed out: this change needs a check of the whole configuration (scope ${plan.scope}, reason ${plan.reason})`,
    `${NARROWING[plan.reason] ?? 'retry'}; operators can ${MORE_TIME}`,
  );
}

/** The ledger's changes may never be stored, so a verdict that depends on them is a retry. */
export function onLedger(
  reviewed: ReviewedChange,
  how: 'clashes with' | 'passes only with' | 'may depend on',
): Verdict {
  const cause = `${reviewed.label} ${how} a change that was admitted a moment ago and may not be stored yet`;
  return unjudged('ledger', unjudgedMessage(cause, 'retry in a second'));
}
