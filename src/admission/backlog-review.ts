import type { AdmissionSettings } from '../config/render-config.js';
import type { ReviewReply } from '../render/protocol/messages.js';
import type { Backlog } from './backlog.js';
import { ALLOWED_FAULTY, type Judgement, unjudged, withoutWork } from './decision.js';
import { type JudgeCall, withinDeadline } from './judge-call.js';
import { unjudgedMessage } from './messages.js';
import type { RenderQueue } from './render-queue.js';

/** What the judge does for one review. */
interface ReviewSteps {
  readonly renders: RenderQueue;
  review(call: JudgeCall, rendered?: ReviewReply): Promise<Judgement>;
  outcomeOf(call: JudgeCall, reply: ReviewReply): Promise<'passed' | 'refused' | undefined>;
}

/**
 * Gives the verdict of a replica that has caught up with the watch, or a retry. A review that has nothing to do with the
 * backlog uses the accepted root, so a slow or faulty change of another tenant does not delay it.
 */
export async function reviewCurrent(
  call: JudgeCall,
  { backlog, settings }: { readonly backlog: Backlog; readonly settings: AdmissionSettings },
  steps: ReviewSteps,
): Promise<Judgement> {
  const { revision } = backlog;
  // These are never denied.
  if (revision === undefined || call.reviewed.operation === 'DELETE' || call.reviewed.dying) return steps.review(call);
  if (!(await withinDeadline(call, (signal) => backlog.render(settings.renderTimeoutMs, signal))))
    return onBacklog(call);
  const reply = await steps.renders.render({ ...call, backlog: 'compare' });
  if (reply.backlog === undefined) return steps.review(call, reply);
  const judgement = reply.backlog === 'undecided' ? undefined : await reviewOnBacklog(call, steps);
  if (judgement !== undefined) return judgement;
  const hasCaughtUp = await withinDeadline(call, (signal) => backlog.waitFor(revision, signal));
  return hasCaughtUp ? steps.review(call) : onBacklog(call);
}

/** Undefined if the verdict depends on what reconcile will quarantine. */
async function reviewOnBacklog(given: JudgeCall, steps: ReviewSteps): Promise<Judgement | undefined> {
  const call: JudgeCall = { ...given, backlog: 'include' };
  const withoutChange: JudgeCall = { ...given, backlog: 'alone' };
  const { included: reply, alone } = await steps.renders.renderOnBacklog(call);
  if (reply.backlog === 'undecided') return undefined;
  // The review's own check would not see the text that it replaces, which reconcile may quarantine.
  if (reply.backlog === 'rewrites' && (await steps.outcomeOf(withoutChange, alone)) !== 'passed') return undefined;
  const judgement = await steps.review(call, reply);
  const { kind, reason } = judgement.decision;
  // The quarantine that excuses a fault is that of the accepted root.
  if (ALLOWED_FAULTY.has(reason) || (kind === 'denied' && reply.own !== undefined)) return undefined;
  if (kind !== 'denied') return judgement;
  // If the backlog passes by itself, reconcile will quarantine none of it.
  return (await steps.outcomeOf(withoutChange, alone)) === 'passed' ? judgement : undefined;
}

function onBacklog({ reviewed, receivedAt }: JudgeCall): Judgement {
  const cause = `${reviewed.label} may depend on a stored change that rendergate has not finished checking`;
  const fix = 'retry; if it persists, see reconcile in /readyz?verbose';
  return withoutWork(unjudged('backlog', unjudgedMessage(cause, fix)), performance.now() - receivedAt);
}
