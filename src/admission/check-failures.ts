import type { CheckOutcome } from '../check/checker.js';
import { isWidened, type PlannedCheck } from '../check/scope-policy.js';
import { type Decision, unjudged } from './decision.js';
import { unjudgedMessage } from './messages.js';

export const AUDIT_FAILED: Decision = unjudged(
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
export function onUnavailable(outcome: CheckOutcome & { kind: 'unavailable' }, plan: PlannedCheck): Decision {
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
