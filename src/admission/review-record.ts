import type { ScopeFields } from '../check/scope-policy.js';

/** Time of a review by phase, milliseconds. */
export interface PhaseTimes {
  readonly queue: number;
  readonly overlay: number;
  readonly render: number;
  readonly check: number;
}

export type Verdict = 'allowed' | 'denied' | 'unjudged';

/** A finished review, for the log and the metrics. */
export interface ReviewRecord extends ScopeFields {
  readonly uid: string;
  readonly operation: string;
  /** `ingresses shop/web`, or `ingressclasses haproxy` for a cluster-scoped object. */
  readonly object: string;
  /** The same object by its kind. Undefined for a malformed request. */
  readonly subject: { readonly kind: string; readonly namespace: string; readonly name: string } | undefined;
  /** Who made the change, as the API server authenticated them. */
  readonly user: string;
  readonly verdict: Verdict;
  /** HTTP-like status: 200 when allowed. */
  readonly code: number;
  /** The reason code: `unchanged`, `passed`, `refused`, `cold`, `queue-full`, `out-of-scope`, ... */
  readonly reason: string;
  readonly message: string;
  readonly warnings: readonly string[];
  readonly dryRun: boolean;
  /** Component instances executed for this review. */
  readonly executed: number;
  /** Checker processes this review waited for; a run shared by several reviews counts for each. */
  readonly checkerRuns: number;
  /** If the review was shed: the user with the most waiting reviews, and the namespace with the most of those. */
  readonly busyUser?: string | undefined;
  readonly busyNamespace?: string | undefined;
  readonly phasesMs: PhaseTimes;
  readonly totalMs: number;
}
