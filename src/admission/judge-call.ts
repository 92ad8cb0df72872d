import type { BacklogUse } from '../render/protocol/messages.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import { orTimeout, unlessAborted } from '../util/limited-signal.js';
import type { Place } from './review-line.js';
import type { ReviewedChange } from './reviewed-change.js';

export interface ReviewRequest {
  readonly reviewed: ReviewedChange;
  readonly user: string;
  /** `performance.now()` of the request's headers, and of the end of its budget. */
  readonly receivedAt: number;
  readonly deadline: number;
  readonly signal: AbortSignal;
}

/** The work for a request. Its signal is that of its place, so it can outlast the request. */
export interface JudgeCall extends ReviewRequest {
  readonly place: Place;
  /** Other tenants' objects whose latent faults the change exposes. */
  readonly leaveOut?: readonly ObjectRef[];
  readonly backlog?: BacklogUse;
  /** The render's warnings are not needed. */
  readonly outcomeOnly?: boolean;
}

/** Time for a step that is stopped at the deadline to report that. */
const GRACE_MS = 50;

/** Whether the work ends before the request has to be answered. */
export function endsInTime(request: ReviewRequest, work: Promise<unknown>): Promise<boolean> {
  return withinDeadline({ ...request, deadline: request.deadline + GRACE_MS }, () => work.then(() => true));
}

/** The result of the work, or false at the review's deadline. */
export async function withinDeadline(
  { signal, deadline }: ReviewRequest,
  work: (signal: AbortSignal) => Promise<boolean>,
): Promise<boolean> {
  const limit = orTimeout(signal, deadline - performance.now());
  const result = work(limit);
  return (await unlessAborted(result, limit)) && (await result);
}
