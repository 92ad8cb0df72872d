import { ThreadLost } from '../render/host/render-thread.js';
import { instanceLabel, isInstanceOf } from '../render/protocol/keys.js';
import type { ReviewRender, ReviewReply, ReviewStats } from '../render/protocol/messages.js';
import { describeNeed } from '../render/protocol/need.js';
import { timeoutFault } from '../render/protocol/render-fault.js';
import { hasUsedLimit } from '../util/cpu-time.js';
import { unlessAborted } from '../util/limited-signal.js';
import type { Admission } from './admission.js';
import {
  AUDIT_FAILED,
  onFaults,
  onLedger,
  onUnavailable,
  onUnrenderable,
  sameFault,
  TOO_LATE,
  unrendered,
} from './fault-verdicts.js';
import { quarantineWarning, unjudgedMessage, warningLines } from './messages.js';
import { checkRender, faultsOfReview, type Rendered } from './review-checks.js';
import type { QueuedReview } from './review-queue.js';
import type { ReviewedChange } from './reviewed-change.js';
import { type ReviewResult, unjudged, type WarnedVerdict, withoutWork } from './verdict.js';

const BOUND_FIX =
  'effect: the object could not be rendered, so it was not admitted\nfix:    make the object smaller, or check the template that renders it';

const LOST = withoutWork(
  unjudged('thread-lost', unjudgedMessage('the render thread exited and is restarting', 'retry')),
);

/** Gives a review's render its verdict. One that has no fault goes to the checker. */
export async function verdictOf(admission: Admission, call: QueuedReview, reply: ReviewReply): Promise<ReviewResult> {
  const { render } = reply;
  if (render.kind === 'cold') return withoutWork(admission.whyCold(), performance.now() - call.receivedAt);
  if (render.kind === 'late' || render.kind === 'paused')
    return withoutWork(TOO_LATE, performance.now() - call.receivedAt);
  if (render.kind === 'suspended') {
    const cause = `${render.needs.map(describeNeed).join(', ')} did not answer in time, and the review depends on it`;
    const fix = 'retry; if it persists, check that rendergate can reach it';
    return withoutWork(unjudged('input-late', unjudgedMessage(cause, fix), 504));
  }
  if (render.kind === 'refused')
    return unrendered(call.reviewed, 'object', `the object ${render.reason}\nfix:    correct it and apply it again`);
  const work = workOf(call, render);
  switch (render.kind) {
    case 'fault':
      return confirmDenial(admission, call, render, {
        ...work,
        ...onFaults(call.reviewed, reply, render.faults, render.latent),
      });
    case 'timeout':
      return { ...work, ...onTimeout(admission, call, reply, render) };
    case 'heap':
      return { ...work, ...onHeap(call.reviewed, render) };
    case 'rendered':
      return onRendered(admission, call, reply, render, work);
  }
}

/**
 * A timeout is the object's fault only if its own instance was running, and that instance has had the whole limit on a CPU.
 */
function onTimeout(
  admission: Admission,
  call: QueuedReview,
  reply: ReviewReply,
  render: ReviewRender & { kind: 'timeout' },
): WarnedVerdict {
  const { renderTimeoutMs } = admission.config.admission;
  const { reviewed } = call;
  // A deletion is never denied.
  if (reviewed.exemption === 'deletion') {
    const warning = `timed out finding the objects that depend on ${reviewed.label}`;
    return { verdict: { kind: 'allowed', reason: 'deletion' }, warnings: warningLines([warning]) };
  }
  const { instance } = render;
  const at = instance === undefined ? 'its outputs' : instanceLabel(instance);
  const isSlow = hasUsedLimit(render.cpuMs, renderTimeoutMs);
  if (!render.own || !isSlow) {
    const used = `${Math.round(render.cpuMs)} ms of CPU time in ${Math.round(render.renderMs)} ms`;
    const fix = isSlow
      ? 'retry; if it persists, raise admission.renderTimeout, or look for slow code in the template named above'
      : 'retry; if it persists, give rendergate more CPU, or look for slow code in the template named above';
    const message = unjudgedMessage(`the render timed out (at ${at}) after ${used}`, fix);
    return { verdict: unjudged('render-timeout', message, 504), warnings: [] };
  }
  if (instance !== undefined && reply.own?.faults.includes(timeoutFault(instance.component)) === true)
    return sameFault(reviewed, reply.own.reason, reply.own);
  const reason = `rendering it takes longer than ${renderTimeoutMs} ms (at ${at})\n${BOUND_FIX}`;
  admission.badObjects.remember(reviewed.change, reason);
  return onUnrenderable(reviewed, 'too-slow', reason);
}

async function onRendered(
  admission: Admission,
  call: QueuedReview,
  reply: ReviewReply,
  render: Rendered,
  work: Work,
): Promise<ReviewResult> {
  const warnings = warningLines([...render.warnings, ...reply.related.map(quarantineWarning)]);
  const base = { ...work, warnings, render: render.render };
  if (!render.needsCheck) return confirmPass(admission, call, render, admitted(base, 'unchanged'));
  const started = performance.now();
  const run = await checkRender(admission, call, render);
  if (run === undefined) return { ...base, verdict: TOO_LATE };
  const { outcome, runs, plan } = run;
  const phasesMs = { ...work.phasesMs, check: performance.now() - started };
  const checked = { ...base, checkerRuns: runs, plan, phasesMs };
  if (outcome.kind === 'passed') {
    const warned = { ...checked, warnings: warningLines([...warnings, ...run.warnings]) };
    const passed = admitted({ ...warned, checkerWarnings: run.warnings }, runs === 0 ? 'known' : 'passed');
    return confirmPass(admission, call, render, passed);
  }
  if (outcome.kind === 'unavailable') return { ...checked, verdict: onUnavailable(outcome, plan) };

  const isRootInvalid = plan.reason === 'audit-failed';
  const reported = { render: render.render, scope: plan.scope, findings: outcome.findings };
  const traced = faultsOfReview(admission, call, reported, isRootInvalid);
  if (!(await unlessAborted(traced, call.signal))) return { ...checked, verdict: TOO_LATE };
  const { faults, latent, runs: runsAlone } = await traced;
  const judged = { ...checked, ...onFaults(call.reviewed, reply, faults, latent), checkerRuns: runs + runsAlone };
  if (judged.exposed !== undefined) return judged;
  if (isRootInvalid && faults.length === 0 && judged.verdict.kind === 'denied')
    return { ...checked, verdict: AUDIT_FAILED };
  return confirmDenial(admission, call, render, {
    ...judged,
    warnings: warningLines([...judged.warnings, ...warnings]),
  });
}

/** The ledger's changes may never be stored. So a change that might pass without them gets a retry instead of a denial. */
async function confirmDenial(
  admission: Admission,
  call: QueuedReview,
  { includesLedger }: ReviewStats,
  result: ReviewResult,
): Promise<ReviewResult> {
  if (result.verdict.kind !== 'denied' || result.exposed !== undefined || !includesLedger) return result;
  return confirmWithoutLedger(admission, call, result, 'refused');
}

/** For the same reason, a pass that depends on the ledger has to hold without it too. */
async function confirmPass(
  admission: Admission,
  call: QueuedReview,
  render: Rendered,
  result: ReviewResult,
): Promise<ReviewResult> {
  if (!render.dependsOnLedger || call.reviewed.exemption !== undefined) return result;
  return confirmWithoutLedger(admission, call, result, 'passed');
}

/** Keeps the result if the result without the ledger is the same. Otherwise the client has to retry. */
async function confirmWithoutLedger(
  admission: Admission,
  call: QueuedReview,
  result: ReviewResult,
  expected: 'passed' | 'refused',
): Promise<ReviewResult> {
  const started = performance.now();
  const alone = await outcomeOf(admission, call, await admission.renders.render(call, 'all'));
  if (alone === expected) return result;
  const how = expected === 'passed' ? 'passes only with' : 'clashes with';
  const check = result.phasesMs.check + performance.now() - started;
  return {
    ...result,
    verdict: onLedger(call.reviewed, alone === undefined ? 'may depend on' : how),
    phasesMs: { ...result.phasesMs, check },
  };
}

/** Undefined if there is no verdict before the deadline. */
export async function outcomeOf(
  admission: Admission,
  call: QueuedReview,
  { render }: ReviewReply,
): Promise<'passed' | 'refused' | undefined> {
  if (render.kind === 'fault' || render.kind === 'refused') return 'refused';
  if (render.kind !== 'rendered') return undefined;
  const outcome = render.needsCheck ? (await checkRender(admission, call, render))?.outcome.kind : 'passed';
  return outcome === 'passed' || outcome === 'refused' ? outcome : undefined;
}

/**
 * An object whose own instance crashed the thread is not rendered again. A deletion has no content that could be the cause.
 * Rethrows the error if the thread has not been lost since it had `losses`.
 */
export function onThreadLost(
  admission: Admission,
  { reviewed }: QueuedReview,
  error: unknown,
  losses: number,
): ReviewResult {
  if (!(error instanceof ThreadLost)) {
    // The render was lost with its thread during the check.
    if (admission.host.losses !== losses) return LOST;
    throw error;
  }
  if (!isInstanceOf(error.running, reviewed.change) || reviewed.exemption === 'deletion') return LOST;
  const reason = `rendering it crashed the render thread (out of memory or stack): the object is too large or complex\n${BOUND_FIX}`;
  admission.badObjects.remember(reviewed.change, reason);
  return unrendered(reviewed, 'too-much', reason);
}

function onHeap(reviewed: ReviewedChange, { own, message }: ReviewRender & { kind: 'heap' }): WarnedVerdict {
  if (own) return onUnrenderable(reviewed, 'too-much', `${message}\n${BOUND_FIX}`);
  const fix = 'retry; raise render.heap and the memory of rendergate if it persists';
  return { verdict: unjudged('heap', unjudgedMessage(message, fix)), warnings: [] };
}

function admitted(judged: Omit<ReviewResult, 'verdict'>, reason: string): ReviewResult {
  return { ...judged, verdict: { kind: 'allowed', reason } };
}

type Work = Pick<ReviewResult, 'executed' | 'checkerRuns' | 'phasesMs' | 'render'>;

function workOf(call: QueuedReview, render: ReviewStats & { executed: number }): Work {
  const queue = Math.max(0, performance.now() - call.receivedAt - render.overlayMs - render.renderMs);
  return {
    executed: render.executed,
    checkerRuns: 0,
    phasesMs: { queue, overlay: render.overlayMs, render: render.renderMs, check: 0 },
    render: undefined,
  };
}
