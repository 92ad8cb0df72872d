import { TemplateFault } from '../../template/faults.js';
import { blamedRef } from '../output/tracer.js';
import { instanceKey, isInstanceOf, storedAlias } from '../protocol/keys.js';
import type { ReviewFailure, TracedFault } from '../protocol/messages.js';
import { RenderSuspended } from '../protocol/need.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderFault } from '../protocol/render-fault.js';
import type { RenderSession } from '../session/render-session.js';
import { faultId, RenderFailure, RenderStopped } from '../stages/template-fault.js';
import { TimedOut } from '../worker/run-bounded.js';
import { latentFaults } from './latent-faults.js';

const QUOTATION = /"(?:[^"\\]|\\.)*"/g;

/** Whether templates or objects can cause this error. Any other is a bug. */
export function isRenderError(error: unknown): boolean {
  return [RenderFailure, TimedOut, RenderStopped, RenderSuspended].some((type) => error instanceof type);
}

/** Describes the error that ended a review's render. Rethrows a bug. */
export function reviewFailure(error: unknown, session: RenderSession, reviewed: ObjectRef): ReviewFailure {
  const { running: instance } = session.context.progress.read();
  const own = isInstanceOf(instance, reviewed);
  if (error instanceof RenderFailure) {
    const faults = error.faults.map((fault) => withoutForeignValues(tracedFault(session, fault), session, reviewed));
    return { kind: 'fault', faults, latent: latentFaults(session, reviewed, faults) };
  }
  if (error instanceof TimedOut) return { kind: 'timeout', own, instance };
  // The heap is measured before an instance runs, so that instance is not the cause.
  if (error instanceof RenderStopped && error.why === 'heap')
    return { kind: 'heap', own: false, message: error.message };
  // Outside of any instance, a template has exceeded V8's string length or the stack.
  if (error instanceof TemplateFault || error instanceof RangeError)
    return { kind: 'heap', own, message: error.message };
  throw error;
}

/** A template's fault can quote its object. The sender of another namespace sees only the quotations that it has sent itself. */
function withoutForeignValues(fault: TracedFault, session: RenderSession, reviewed: ObjectRef): TracedFault {
  if (fault.object === undefined || fault.object.namespace === reviewed.namespace) return fault;
  const stored = session.snapshot(storedAlias(session.context.plan.derivable, reviewed.alias));
  const sent = JSON.stringify(stored.find(reviewed.namespace, reviewed.name) ?? {});
  const mask = (text: string): string =>
    text.replace(QUOTATION, (quotation) => (sent.includes(quotation) ? quotation : '"…"'));
  return { ...fault, value: undefined, text: mask(fault.text), fix: fault.fix && mask(fault.fix) };
}

export function tracedFault(session: RenderSession, fault: RenderFault): TracedFault {
  const { instance, field, place, excerpt, reason, derivedBy, value, expected, fix, isShippedRule } = fault;
  return {
    id: faultId(fault),
    object: instance && blamedRef(session.context.plan, session, instance),
    instance: instance && instanceKey(instance),
    field,
    ...(derivedBy === undefined ? {} : { derivedBy }),
    value,
    expected,
    fix,
    ...(isShippedRule && { isShippedRule }),
    template: place && { name: place.template, file: place.file, line: place.line, column: place.column },
    excerpt,
    rendered: undefined,
    text: reason,
  };
}
