// The path of a review, from the request's body to the answer (docs/internals/architecture.md#admission).
import type { RenderHandles } from '../render/host/render-handles.js';
import type { Admission } from './admission.js';
import { answerBody, complete } from './answer.js';
import { classify, type ClassifyOptions } from './classify.js';
import { commit } from './commit.js';
import { ConfigReviews } from './config-review.js';
import { type ReviewTimes, withinDeadline } from './deadline.js';
import { decodeReview } from './decode-review.js';
import { onBacklog, unrendered } from './fault-verdicts.js';
import { warningLines } from './messages.js';
import type { VersionedReply } from './render-queue.js';
import { onThreadLost, outcomeOf, verdictOf } from './render-verdict.js';
import type { QueuedReview, ReviewRequest } from './review-queue.js';
import { recordOf, type ReviewRecord } from './review-record.js';
import type { ReviewedChange } from './reviewed-change.js';
import { ALLOWED_FAULTY, type ReviewResult, withoutWork } from './verdict.js';

export interface WebhookOptions extends ClassifyOptions {
  /** The name of this install's ValidatingWebhookConfiguration. */
  readonly registration?: string | undefined;
  /** Called once for each review, for the log and the metrics. */
  readonly onReview: (record: ReviewRecord) => void;
}

export class Webhook {
  readonly #configs: ConfigReviews;

  constructor(private readonly options: WebhookOptions) {
    this.#configs = new ConfigReviews(options);
  }

  /** Answers an AdmissionReview. Never rejects: after an internal error the review is not judged. */
  async handle(call: ReviewTimes & { readonly body: string }): Promise<{ status: number; body: string }> {
    // 1. Decode.
    const decoded = decodeReview(call.body);

    // 2. Classify.
    const review = classify(decoded, this.options);

    // 3 to 6. Judge, within the deadline. A change of a watched object waits in the queue, and takes the steps below.
    let result: ReviewResult;
    if (review.kind === 'change') result = await review.admission.schedule(review, call, judge);
    else if (review.kind === 'config') result = await this.#configs.review(review.request, call);
    else result = review.result;

    // 7. Answer.
    const answer = complete(review, result, this.options.registration);
    this.options.onReview(recordOf(review, answer, result.verdict, performance.now() - call.receivedAt));
    return { status: review.request.uid === '' ? 400 : 200, body: answerBody(review.request.uid, answer) };
  }
}

/** Steps 3 to 6, which the offline commands and the retry of a long review take too. */
async function judge(admission: Admission, call: QueuedReview): Promise<ReviewResult> {
  const { host, backlog, renders, concurrent, config } = admission;
  const { reviewed } = call;
  const remembered = admission.badObjects.reasonFor(reviewed.change);
  if (remembered !== undefined) return unrendered(reviewed, 'remembered', remembered);

  // 3. Wait at the cold gate.
  if (!(await host.waitForRoot(call.deadline - performance.now(), call.signal)))
    return withoutWork(admission.whyCold(), performance.now() - call.receivedAt);

  const { losses } = host;
  const ticket = concurrent.open();
  try {
    // 4. Overlay. The change and the ledger go on the accepted root. The backlog is rendered beside them for comparison.
    const revision = reviewed.exemption === undefined ? backlog.revision : undefined;
    const renderBacklog = (signal: AbortSignal): Promise<boolean> =>
      backlog.render(config.admission.renderTimeoutMs, signal);
    if (revision !== undefined && !(await withinDeadline(call, renderBacklog))) return onBacklog(call);

    // 5. Render. A change that has nothing to do with the backlog does not wait for other tenants' changes.
    let reply = await renders.render(revision === undefined ? call : { ...call, backlog: 'compare' });
    if (revision !== undefined && reply.backlog !== undefined) {
      const result = reply.backlog === 'undecided' ? undefined : await judgeOnBacklog(admission, call);
      if (result !== undefined) return result;
      if (!(await withinDeadline(call, (signal) => backlog.waitFor(revision, signal)))) return onBacklog(call);
      reply = await renders.render(call);
    }

    // 6. Check, and add the change to the ledger if it is admitted without a fault.
    return await check(admission, call, reply);
  } catch (error) {
    return onThreadLost(admission, call, error, losses);
  } finally {
    concurrent.close(ticket);
  }
}

/** Repeats the review without the objects whose latent faults it meets. Each round leaves out at least one more. */
async function check(admission: Admission, call: QueuedReview, reply: VersionedReply): Promise<ReviewResult> {
  const result = await verdictOf(admission, call, reply);
  if (result.exposed === undefined) return commit(admission, call, reply, result);
  const again = { ...call, leaveOut: [...(call.leaveOut ?? []), ...result.exposed] };
  const next = await check(admission, again, await admission.renders.render(again));
  const warnings = warningLines([...result.warnings, ...next.warnings]);
  return { ...next, warnings, checkerRuns: result.checkerRuns + next.checkerRuns };
}

/** For a change that is related to the backlog. Undefined if the verdict depends on what reconcile will quarantine. */
async function judgeOnBacklog(admission: Admission, given: QueuedReview): Promise<ReviewResult | undefined> {
  const call: QueuedReview = { ...given, backlog: 'include' };
  const { included: reply, alone } = await admission.renders.renderOnBacklog(call);
  const passesAlone = async (): Promise<boolean> =>
    (await outcomeOf(admission, { ...given, backlog: 'alone' }, alone)) === 'passed';
  if (reply.backlog === 'undecided') return undefined;
  // The review's own check would not see the text that it replaces, which reconcile may quarantine.
  if (reply.backlog === 'rewrites' && !(await passesAlone())) return undefined;
  const result = await check(admission, call, reply);
  const { kind, reason } = result.verdict;
  // The quarantine that excuses a fault is that of the accepted root.
  if (ALLOWED_FAULTY.has(reason) || (kind === 'denied' && reply.own !== undefined)) return undefined;
  // If the backlog passes by itself, reconcile will quarantine none of it.
  return kind !== 'denied' || (await passesAlone()) ? result : undefined;
}

/** Judges a change for an offline command. The result's render lives as long as `call.handles`. */
export function judgeOffline(
  admission: Admission,
  reviewed: ReviewedChange,
  call: Omit<ReviewRequest, 'reviewed' | 'user'> & { readonly handles: RenderHandles },
): Promise<ReviewResult> {
  return admission.runOnce({ ...call, reviewed, user: '' }, call.handles, judge);
}
