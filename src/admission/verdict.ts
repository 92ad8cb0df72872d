import type { PlannedCheck } from '../check/scope-policy.js';
import type { TracedFault } from '../render/protocol/messages.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import { warningLine } from './messages.js';

/**
 * The outcome of a review. A denial and a failure to judge are kept apart, so that clients retry only the latter
 * (docs/internals/architecture.md#admission).
 */
export type Verdict =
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
      /** Set if the review was shed: who had the most waiting reviews. */
      readonly busy?: { readonly busyUser: string; readonly busyNamespace: string };
    };

export type Rejection = Exclude<Verdict, { kind: 'allowed' }>;

/** Time of a review by phase, milliseconds. */
export interface PhaseTimes {
  readonly queue: number;
  readonly overlay: number;
  readonly render: number;
  readonly check: number;
}

/** A verdict with its warnings and the work that it took. */
export interface ReviewResult {
  readonly verdict: Verdict;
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

export type WarnedVerdict = Pick<ReviewResult, 'verdict' | 'warnings'>;

export function withoutWork(verdict: Verdict, queueMs = 0): ReviewResult {
  return {
    verdict,
    warnings: [],
    executed: 0,
    checkerRuns: 0,
    phasesMs: { queue: queueMs, overlay: 0, render: 0, check: 0 },
    render: undefined,
  };
}

export function allowed(reason: string, warnings: readonly string[] = []): ReviewResult {
  return { ...withoutWork({ kind: 'allowed', reason }), warnings: warnings.map(warningLine) };
}

export function denied(reason: string, message: string): Verdict {
  return { kind: 'denied', code: 400, reason, message };
}

/** The default delay is short, because each retry can wait for its whole budget here anyway. */
export function unjudged(
  reason: string,
  message: string,
  code: 503 | 504 = 503,
  retryAfterSeconds = 1,
): Verdict & { kind: 'unjudged' } {
  return { kind: 'unjudged', code, reason, message, retryAfterSeconds };
}
