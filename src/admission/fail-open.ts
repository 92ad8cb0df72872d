import type { Judgement } from './decision.js';
import { warningLine } from './messages.js';

/**
 * Admits a request that could not be judged, for callers that know that the API server would admit it if no replica
 * answered. A retry because of the ledger stays: that request was judged, and its verdict depends on another one.
 */
export function admitUnjudged(judgement: Judgement): Judgement {
  const { decision } = judgement;
  if (decision.kind !== 'unjudged' || decision.reason === 'ledger') return judgement;
  const cause = decision.message.split('\n')[0]?.replace(/^not judged: /, '') ?? '';
  return {
    ...judgement,
    decision: { kind: 'allowed', reason: `unchecked-${decision.reason}` },
    warnings: [warningLine(`admitted without a check: ${cause}`), ...judgement.warnings],
  };
}
