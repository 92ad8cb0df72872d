import type { Judgement } from './decision.js';
import { warningLine } from './messages.js';

/**
 * Admits a request that could not be judged, for callers that know that the API server would admit it if no replica
 * answered. A retry because of the ledger stays: that request was judged, and its verdict depends on another one. So does the
 * retry of a review that is continuing, or the changes that affect the most objects would be the unchecked ones.
 */
export function admitUnjudged(judgement: Judgement): Judgement {
  const { decision } = judgement;
  if (decision.kind !== 'unjudged' || ['ledger', 'continuing'].includes(decision.reason)) return judgement;
  const cause = decision.message.split('\n')[0]?.replace(/^not judged: /, '') ?? '';
  return {
    ...judgement,
    decision: { kind: 'allowed', reason: `unchecked-${decision.reason}` },
    warnings: [warningLine(`admitted without a check: ${cause}`), ...judgement.warnings],
  };
}
