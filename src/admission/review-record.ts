import { scopeFields, type ScopeFields } from '../check/scope-policy.js';
import type { Review } from './classify.js';
import type { PhaseTimes, ReviewResult, Verdict } from './verdict.js';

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
  readonly verdict: Verdict['kind'];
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

/** `original` is the verdict before the answer was completed: a review that was shed counts as such even if it is admitted. */
export function recordOf(
  { request, label }: Review,
  answer: ReviewResult,
  original: Verdict,
  totalMs: number,
): ReviewRecord {
  const { verdict, warnings, executed, checkerRuns, phasesMs } = answer;
  const { uid, operation = '', user = '', dryRun = false, kind, namespace = '', name = '' } = request;
  return {
    uid,
    operation,
    object: label,
    totalMs,
    ...(original.kind === 'unjudged' && original.busy),
    subject: kind === undefined ? undefined : { kind, namespace, name },
    user,
    dryRun,
    verdict: verdict.kind,
    code: verdict.kind === 'allowed' ? 200 : verdict.code,
    reason: verdict.reason,
    message: verdict.kind === 'allowed' ? '' : verdict.message,
    warnings,
    executed,
    checkerRuns,
    ...scopeFields(answer.plan),
    phasesMs,
  };
}
