import { scopeFields } from '../check/scope-policy.js';
import type { AdmissionRequest } from './decode-review.js';
import type { ReviewRecord } from './review-record.js';
import type { Judgement } from './decision.js';
import { statusOf } from './rejection-status.js';
import { fitWarnings } from './fit-warnings.js';

/** Builds the response. It always echoes the request's uid, apiVersion and kind. */
export function answerReview(
  apiVersion: string,
  uid: string,
  judgement: Pick<Judgement, 'decision' | 'warnings'>,
): string {
  const { decision, warnings } = judgement;
  const response = {
    uid,
    allowed: decision.kind === 'allowed',
    ...(decision.kind === 'allowed' ? {} : { status: statusOf(decision) }),
    ...(warnings.length === 0 ? {} : { warnings: fitWarnings(warnings) }),
    auditAnnotations: { verdict: decision.reason },
  };
  return JSON.stringify({ apiVersion, kind: 'AdmissionReview', response });
}

export function recordOf(
  request: Pick<AdmissionRequest, 'uid'> & Partial<AdmissionRequest>,
  about: Pick<ReviewRecord, 'object' | 'totalMs' | 'busyUser' | 'busyNamespace'>,
  judgement: Judgement,
): ReviewRecord {
  const { decision, warnings, executed, checkerRuns, phasesMs } = judgement;
  const { uid, operation = '', user = '', dryRun = false, kind, namespace = '', name = '' } = request;
  return {
    uid,
    operation,
    ...about,
    subject: kind === undefined ? undefined : { kind, namespace, name },
    user,
    dryRun,
    verdict: decision.kind,
    code: decision.kind === 'allowed' ? 200 : decision.code,
    reason: decision.reason,
    message: decision.kind === 'allowed' ? '' : decision.message,
    warnings,
    executed,
    checkerRuns,
    ...scopeFields(judgement.plan),
    phasesMs,
  };
}
