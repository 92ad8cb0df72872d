import type { Rejection } from '../../admission/verdict.js';
import { warnModeWarning } from '../../admission/messages.js';
import { statusOf } from '../../admission/answer.js';
import { DEPENDENCY_WEBHOOK_NAME, WEBHOOK_NAME } from '../../cluster/webhook/webhook-configuration.js';
import type { AdmissionSettings } from '../../config/render-config.js';
import { groupOf } from '../../cluster/client/api-group.js';
import type { Verdict } from './api.js';
import type { Review } from './review-change.js';

const FILE = 'change.yaml';
const ACTIONS = { CREATE: 'creating', UPDATE: 'patching', DELETE: 'deleting' } as const;

/** The output of kubectl, without the copy of the patch that it prints when an update fails. */
export function kubectlVerdict(review: Review, { mode }: AdmissionSettings): Verdict {
  const { verdict } = review.result;
  const warnings = [...review.result.warnings];
  if (mode === 'warn' && verdict.kind !== 'allowed') warnings.unshift(warnModeWarning(verdict));
  const allowed = mode === 'warn' || verdict.kind === 'allowed';
  const result = allowed ? success(review) : failure(review, verdict);
  const notJudged = allowed ? whyNotJudged(review) : undefined;
  const refusedLine = review.result.faults?.[0]?.rendered;
  return {
    allowed,
    ...(refusedLine !== undefined && { refusedLine }),
    ...(notJudged !== undefined && { notJudged }),
    warnings,
    command: `kubectl ${review.operation === 'DELETE' ? 'delete' : 'apply'} -f ${FILE}`,
    text: [...warnings.map((warning) => `Warning: ${warning}`), result].join('\n'),
  };
}

function whyNotJudged({ object, ignored, result: { verdict } }: Review): string | undefined {
  if (ignored !== undefined) return `rendergate does not serve this ${object.kind}: ${ignored}`;
  if (verdict.kind === 'unjudged') return 'the review gave no verdict, and admission.mode is warn';
  const isBypassed = verdict.kind === 'allowed' && verdict.reason === 'out-of-scope';
  return isBypassed ? `the webhook does not review this ${object.kind}` : undefined;
}

function success({ object: { apiVersion, kind, name }, operation }: Review): string {
  const type = [kind.toLowerCase(), groupOf({ apiVersion })].filter(Boolean).join('.');
  if (operation === 'DELETE') return `${type} "${name}" deleted`;
  return `${type}/${name} ${operation === 'CREATE' ? 'created' : 'configured'}`;
}

function failure({ object, operation }: Review, rejection: Rejection): string {
  const { reason, message } = statusOf(rejection);
  const isDependency = object.apiVersion === 'v1' && ['Service', 'Secret'].includes(object.kind);
  const webhook = isDependency ? DEPENDENCY_WEBHOOK_NAME : WEBHOOK_NAME;
  return `Error from server (${reason}): error when ${ACTIONS[operation]} "${FILE}": admission webhook "${webhook}" denied the request: ${message}`;
}
