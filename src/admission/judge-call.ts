import type { RenderHandles } from '../render/host/render-handles.js';
import type { BacklogUse } from '../render/protocol/messages.js';
import type { ObjectRef } from '../render/protocol/objects.js';
import { limitOf, unlessAborted } from '../util/limited-signal.js';
import type { ReviewedChange } from './reviewed-change.js';

export interface JudgeCall {
  readonly reviewed: ReviewedChange;
  /** `performance.now()` of the request's headers, and of the end of its budget. */
  readonly receivedAt: number;
  readonly deadline: number;
  readonly signal: AbortSignal;
  /** Owns the review's renders. */
  readonly handles: RenderHandles;
  /** Other tenants' objects whose latent faults the change exposes. */
  readonly leaveOut?: readonly ObjectRef[];
  readonly backlog?: BacklogUse;
}

/** Time for a render that is stopped at the deadline to report that. */
const GRACE_MS = 50;
/** Whether the promise resolves before the review's deadline. */
export function isInTime(call: JudgeCall, asked: Promise<unknown>): Promise<boolean> {
  return withinDeadline(call, () => asked.then(() => true));
}

/** The result of the work, or false at the review's deadline. */
export async function withinDeadline(
  { signal, deadline }: JudgeCall,
  work: (signal: AbortSignal) => Promise<boolean>,
): Promise<boolean> {
  const limit = limitOf(signal, Math.max(0, deadline - performance.now()) + GRACE_MS);
  try {
    const result = work(limit.signal);
    return (await unlessAborted(result, limit.signal)) && (await result);
  } finally {
    limit.lift();
  }
}
