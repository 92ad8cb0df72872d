import type { Review } from './classify.js';
import { API_VERSION } from './decode-review.js';
import { truncate, warningLine, warnModeWarning } from './messages.js';
import type { Rejection, ReviewResult, WarnedVerdict } from './verdict.js';

/** Turns a result into what the client is told. The failure policy or `warn` mode can admit a change that did not pass. */
export function complete(
  review: Pick<Review, 'failsOpen' | 'isDeletion' | 'warnsOnly'>,
  result: ReviewResult,
  registration: string = 'rendergate',
): ReviewResult {
  const { verdict } = result;
  if (verdict.kind === 'allowed') return result;
  const admit = (how: 'unchecked' | 'warn', warning: string): ReviewResult => ({
    ...result,
    verdict: { kind: 'allowed', reason: `${how}-${verdict.reason}` },
    warnings: [warning, ...result.warnings],
  });
  if (verdict.kind === 'unjudged' && review.failsOpen && !mustRetry(verdict.reason, review.isDeletion)) {
    const cause = verdict.message.split('\n')[0]?.replace(/^not judged: /, '') ?? '';
    return admit('unchecked', warningLine(`admitted without a check: ${cause}`));
  }
  if (review.warnsOnly) return admit('warn', warnModeWarning(verdict));
  if (verdict.kind === 'denied') return result;
  const bypass = `emergency bypass for operators: kubectl delete validatingwebhookconfiguration ${registration}`;
  return { ...result, verdict: { ...verdict, message: `${verdict.message}\n${bypass}` } };
}

/**
 * Whether a request is retried although it fails open. One that meets the ledger was judged, and its verdict depends on another
 * one. Without the retry of a continuing review, the changes that affect the most objects would be the unchecked ones. The webhook of
 * configurations fails open so that an outage can be repaired, and a busy server is no outage.
 */
function mustRetry(reason: string, isDeletion: boolean): boolean {
  return reason === 'ledger' || reason === 'continuing' || (reason === 'busy' && !isDeletion);
}

/** The AdmissionReview for the API server. */
export function answerBody(uid: string, { verdict, warnings }: WarnedVerdict): string {
  const response = {
    uid,
    allowed: verdict.kind === 'allowed',
    ...(verdict.kind === 'allowed' ? {} : { status: statusOf(verdict) }),
    ...(warnings.length === 0 ? {} : { warnings: fitWarnings(warnings) }),
    auditAnnotations: { verdict: verdict.reason },
  };
  return JSON.stringify({ apiVersion: API_VERSION, kind: 'AdmissionReview', response });
}

/** A `metav1.Status`, which the API server passes on to the client. */
export interface RejectionStatus {
  readonly status: 'Failure';
  readonly code: Rejection['code'];
  readonly reason: string;
  readonly message: string;
  readonly details?: { readonly retryAfterSeconds: number };
}

/** As the API server writes them. */
const REASONS: Readonly<Record<Rejection['code'], string>> = {
  400: 'BadRequest',
  503: 'ServiceUnavailable',
  504: 'Timeout',
};

/**
 * The space in "is immutable" and "immutable field". Flux with `force` deletes the stored object if an error of any code has
 * one of these phrases, and they can come from a tenant's value, a template or a checker.
 */
const SPACE_IN_FLUX_PHRASE = /(?<=is)\s(?=immutable)|(?<=immutable)\s(?=field)/g;

export function statusOf(rejection: Rejection): RejectionStatus {
  return {
    status: 'Failure',
    code: rejection.code,
    reason: REASONS[rejection.code],
    // Flux matches exactly one space, and a person reads two alike.
    message: rejection.message.replace(SPACE_IN_FLUX_PHRASE, ' $&'),
    ...(rejection.kind === 'unjudged' && { details: { retryAfterSeconds: rejection.retryAfterSeconds } }),
  };
}

/** The API server cuts and drops warnings once they have 4,096 characters, and other webhooks share that limit. */
const MAX_TOTAL = 3_600;
/** What each warning keeps, however long the others are. */
const MIN_LENGTH = 120;

/**
 * Shortens the last warnings if there is no room for all. A warning is never split: the API server and kubectl drop a
 * line that they have seen before, such as a fix that two warnings share.
 */
function fitWarnings(warnings: readonly string[]): string[] {
  let spare = MAX_TOTAL - warnings.reduce((sum, { length }) => sum + Math.min(length, MIN_LENGTH), 0);
  return warnings.map((warning) => {
    spare -= Math.max(0, warning.length - MIN_LENGTH);
    return spare >= 0 ? warning : truncate(warning, MIN_LENGTH);
  });
}
