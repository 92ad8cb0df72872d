import type { PlannedCheck } from '../check/scope-policy.js';
import type { TracedFault } from '../render/protocol/messages.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import type { PhaseTimes, ReviewRecord } from './review-record.js';

/**
 * The outcome of a review. A denial and a failure to judge are kept apart, so that clients retry only the latter
 * (docs/internals/architecture.md#admission).
 */
export type Decision =
  | { readonly kind: 'allowed'; readonly reason: string }
  /**
   * The change is invalid. Clients take 409 and 422 for an immutable field, and with `force` they delete the object
   * (docs/reference/verdicts.md#what-clients-do).
   */
  | { readonly kind: 'denied'; readonly code: 400; readonly reason: string; readonly message: string }
  /** The API server turns `retryAfterSeconds` into a Retry-After header. */
  | {
      readonly kind: 'unjudged';
      readonly code: 503 | 504;
      readonly reason: string;
      readonly message: string;
      readonly retryAfterSeconds: number;
      /** Set if the review was shed. */
      readonly busy?: Pick<ReviewRecord, 'busyUser' | 'busyNamespace'>;
    };

export type Rejection = Exclude<Decision, { kind: 'allowed' }>;

export interface Judgement {
  readonly decision: Decision;
  readonly warnings: readonly string[];
  /** The faults that a denial describes. */
  readonly faults?: readonly TracedFault[];
  /** Set if all faults are latent ones of other tenants: the review is repeated without these objects. */
  readonly exposed?: readonly ObjectRef[];
  readonly executed: number;
  /** Those of the warnings that the check gave, and that another render does not give again. */
  readonly checkerWarnings?: readonly string[];
  readonly checkerRuns: number;
  /** Absent if nothing had to be checked. */
  readonly plan?: PlannedCheck;
  readonly phasesMs: PhaseTimes;
  /** The review's render, if it has one. Valid as long as the review's handles. */
  readonly render: number | undefined;
}

/**
 * Reasons for admitting a change that has a fault, which quarantine then handles. Such a change stays out of the ledger, or
 * the next review would be blamed for it.
 */
export const ALLOWED_FAULTY: ReadonlySet<string> = new Set(['deletion', 'dying', 'same-fault']);

export type Ruling = Pick<Judgement, 'decision' | 'warnings'>;

export function withoutWork(decision: Decision, queueMs = 0): Judgement {
  return {
    decision,
    warnings: [],
    executed: 0,
    checkerRuns: 0,
    phasesMs: { queue: queueMs, overlay: 0, render: 0, check: 0 },
    render: undefined,
  };
}

export function denied(reason: string, message: string): Decision {
  return { kind: 'denied', code: 400, reason, message };
}

/** The default delay is short, because each retry can wait for its whole budget here anyway. */
export function unjudged(
  reason: string,
  message: string,
  code: 503 | 504 = 503,
  retryAfterSeconds = 1,
): Decision & { kind: 'unjudged' } {
  return { kind: 'unjudged', code, reason, message, retryAfterSeconds };
}
