import { type Decision, unjudged } from './decision.js';
import type { Overload } from './fair-queue.js';
import { unjudgedMessage } from './messages.js';

/** Go clients retry ten times, so they outlast 20 seconds of overload. */
const RETRY_AFTER_SECONDS = 2;

/** The answer to a review that was shed. */
export function overloaded(
  resource: 'the render thread' | 'the checker' | 'the server',
  namespace: string,
  overload: Overload,
): Decision {
  const cause = `${resource} cannot finish this review in time`;
  return shed('overload', cause, namespace, overload, RETRY_AFTER_SECONDS);
}

export function queueFull(size: number, namespace: string, overload: Overload): Decision {
  return shed('queue-full', `${size} reviews are already queued (admission.queueLength)`, namespace, overload);
}

/** The sender does not learn the name of another tenant's namespace. The log and the metrics have it. */
function shed(reason: string, cause: string, namespace: string, overload: Overload, retryAfter?: number): Decision {
  const isOwn = overload.busyNamespace === namespace && namespace !== '';
  const fix = isOwn
    ? `retry, and apply fewer objects at once: most of the waiting reviews are of the namespace ${namespace}`
    : 'retry; if it persists, see busyNamespace in the rendergate log, and give rendergate more CPU';
  const message = unjudgedMessage(`rendergate is overloaded: ${cause}`, fix);
  return { ...unjudged(reason, message, 503, retryAfter), busyNamespace: overload.busyNamespace };
}
