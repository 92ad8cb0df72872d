import type { Need } from './need.js';
import type { BlamedObject, ObjectRef } from './objects.js';

export type RetryReply =
  | {
      readonly kind: 'rendered';
      readonly render: number;
      readonly digest: string;
      /** The faults for which the objects are quarantined. */
      readonly faults: readonly string[];
      /** The objects that still write what the checker refused. */
      readonly unchanged: readonly ObjectRef[];
    }
  /** `objects` is empty if the failure is not that of a retried object's own template. */
  | { readonly kind: 'failed'; readonly objects: readonly ObjectRef[] }
  | { readonly kind: 'suspended'; readonly needs: readonly Need[] };

/** Requests for the background retries of objects that the checker refused. */
export interface RetryApi {
  /** Takes the next objects to retry. They are of one namespace, and the namespaces take turns. */
  takeRetries: [null, readonly ObjectRef[]];
  /** Puts objects back whose retry gave no verdict. */
  requeueRetries: [{ readonly objects: readonly ObjectRef[] }, null];
  /** Renders the accepted root with the stored revisions of these objects. Nothing is committed. */
  renderRetry: [{ readonly objects: readonly ObjectRef[]; readonly checker: string }, RetryReply];
  /** Records why the checker refused objects of the last such render. Returns whether any record has changed. */
  refuseRetry: [{ readonly objects: readonly BlamedObject[] }, boolean];
}
