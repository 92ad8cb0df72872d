import type { ReviewHttpCall } from './admission.js';
import { answerReview, recordOf } from './answer.js';
import { CpuShare } from './cpu-share.js';
import {
  busyJudgement,
  configLabel,
  type ConfigReviewOptions,
  isConfigReview,
  isMountedReview,
  reviewConfig,
  reviewMounted,
} from './config-review.js';
import { type AdmissionRequest, type DecodedReview, decodeReview } from './decode-review.js';
import { denied, type Judgement, unjudged, withoutWork } from './decision.js';
import { admitUnjudged } from './fail-open.js';
import { unjudgedMessage, withBypass } from './messages.js';
import { rawLabel } from './reviewed-change.js';
import type { ReviewRecord } from './review-record.js';

type Answer = Promise<{ readonly status: number; readonly body: string }>;

export interface ReviewRouterOptions extends ConfigReviewOptions {
  /** The reviewer of all other objects. Undefined while there is no configuration. */
  readonly judgeInUse: () => { review(call: ReviewHttpCall, decoded: DecodedReview): Answer } | undefined;
  /** Why there is no configuration. */
  readonly whyNone: () => string;
  /** The name of this install's ValidatingWebhookConfiguration. */
  readonly registration?: string | undefined;
  /** Whether the API server admits this request when no replica answers. Deletions always count as such. */
  readonly failsOpen?: (request: AdmissionRequest) => boolean;
  /** Called once for each review. */
  readonly onReview: (record: ReviewRecord) => void;
}

/** One review of the shipped configuration takes some 50 ms. */
const CONFIG_BURST_MS = 1_000;
const CONFIG_SHARE = 0.25;

/**
 * The entry point for reviews. Judges configurations itself, and passes other objects to the current iteration. Never
 * rejects.
 */
export class ReviewRouter {
  readonly #share = new CpuShare(CONFIG_BURST_MS, CONFIG_SHARE);

  constructor(private readonly options: ReviewRouterOptions) {}

  async handle(received: ReviewHttpCall): Answer {
    const { registration, failsOpen } = this.options;
    const decoded = decodeReview(received.body);
    const isOpen =
      decoded.kind === 'request' && (decoded.request.operation === 'DELETE' || failsOpen?.(decoded.request) === true);
    const call = { ...received, registration, failsOpen: isOpen };
    if (
      decoded.kind === 'request' &&
      (isConfigReview(decoded.request) || isMountedReview(decoded.request, this.options))
    ) {
      const { request } = decoded;
      const judgement = await this.#judgeConfig(request, call);
      // Their webhook fails open so that an outage can be repaired. A busy server is no outage.
      const mustRetry = judgement.decision.reason === 'busy' && request.operation !== 'DELETE';
      return this.#answer(request, { ...call, failsOpen: isOpen && !mustRetry }, configLabel(request), judgement);
    }
    const judge = this.options.judgeInUse();
    return judge === undefined ? this.#withoutConfig(decoded, call) : judge.review(call, decoded);
  }

  /** Templates are compiled on the main thread, so their CPU share is limited to keep other reviews going. */
  async #judgeConfig(request: AdmissionRequest, call: ReviewHttpCall): Promise<Judgement> {
    const review = isConfigReview(request) ? reviewConfig : reviewMounted;
    try {
      const judgement = await this.#share.spend(() => review(request, this.options, call));
      return judgement ?? busyJudgement('too many RenderConfigs are sent for review at once');
    } catch {
      const fix = 'retry; if it persists, report a bug with this message';
      return withoutWork(unjudged('internal', unjudgedMessage('internal error in rendergate', fix)));
    }
  }

  #withoutConfig(decoded: DecodedReview, call: ReviewHttpCall): Awaited<Answer> {
    if (decoded.kind === 'malformed') {
      const { uid, apiVersion, message } = decoded;
      const body = answerReview(apiVersion, uid, withoutWork(denied('malformed', message)));
      return { status: uid === '' ? 400 : 200, body };
    }
    const { request } = decoded;
    const text = unjudgedMessage(
      `there is no RenderConfig in use: ${this.options.whyNone()}`,
      'correct the RenderConfig',
    );
    return this.#answer(request, call, rawLabel(request), withoutWork(unjudged('no-config', text, 503, 5)));
  }

  #answer(request: AdmissionRequest, call: ReviewHttpCall, object: string, judged: Judgement): Awaited<Answer> {
    const judgement = withBypass(call.failsOpen === true ? admitUnjudged(judged) : judged, call.registration);
    const { uid, apiVersion } = request;
    const totalMs = performance.now() - call.receivedAt;
    this.options.onReview(recordOf(request, { object, totalMs }, judgement));
    return { status: 200, body: answerReview(apiVersion, uid, judgement) };
  }
}
