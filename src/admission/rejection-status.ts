import type { Rejection } from './decision.js';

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
