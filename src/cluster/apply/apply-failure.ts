import { messageOf } from '../../util/system-error.js';
import { ApiError, hasStatus, isApplyConflict, isStaleWrite } from '../client/api-error.js';
import { isTransient } from '../client/retried-call.js';

export interface ApplyFailure {
  /** `configmaps edge/web`. */
  readonly object: string;
  /** The output or instance that rendered it. */
  readonly from: string;
  /**
   * `conflict`: another field manager owns one of its fields.
   * `foreign`: another client created the object.
   * `duplicate`: it is rendered twice.
   * `refused`: the API server rejects it.
   * `unavailable`: the failure is transient, or the object is still being deleted.
   * `lineage`: the owned set could not be read or written, which ends the pass.
   */
  readonly reason: 'conflict' | 'foreign' | 'duplicate' | 'refused' | 'unavailable' | 'lineage';
  readonly message: string;
}

export function explain(error: unknown, isSensitive: boolean): Pick<ApplyFailure, 'reason' | 'message'> {
  const message = messageOf(error);
  if (isTransient(error)) return { reason: 'unavailable', message };
  const status = error instanceof ApiError ? error.status : 0;
  if (isApplyConflict(error))
    return {
      reason: 'conflict',
      message: `${message}; let only one manager set the field, or set spec.apply.conflicts`,
    };
  if (isStaleWrite(error))
    return {
      reason: 'unavailable',
      message: `it conflicts with a concurrent change and will be retried${isSensitive ? '' : `: ${message}`}`,
    };
  // The API server's message may quote the rejected value.
  if (isSensitive)
    return { reason: 'refused', message: `the API server refuses it with ${status}; its text is not shown` };
  // A quota or an admission policy answers 403 too.
  if (status === 403 && !/quota|denied/.test(message))
    return {
      reason: 'refused',
      message: `${message}; to grant access, apply the output of rendergate manifests for this configuration`,
    };
  return { reason: 'refused', message };
}

export function explainLineage(error: unknown): string {
  const message = messageOf(error);
  if (hasStatus(error, 403)) return `${message}; give the service account get, create and update on this ConfigMap`;
  if (hasStatus(error, 409)) return `${message}; another replica updated it concurrently`;
  return message;
}

/** For an object that is being deleted: whatever is applied to it now will be lost. */
export function explainDeletion(finalizers: readonly string[] = []): string {
  const waits = finalizers.length === 0 ? '' : ` and waits for its finalizers (${finalizers.join(', ')})`;
  return `it is being deleted${waits}; it will be recreated afterwards; if this persists, check what blocks the deletion`;
}
