import type { Admission } from './admission.js';
import { configLabel, type ConfigReviewOptions, isConfigReview, isMountedReview } from './config-review.js';
import type { VerdictNeed } from './continued-reviews.js';
import type { AdmissionRequest, DecodedReview } from './decode-review.js';
import { unjudgedMessage } from './messages.js';
import { rawLabel, type ReviewedChange, scopeOf } from './reviewed-change.js';
import { allowed, denied, type ReviewResult, unjudged, withoutWork } from './verdict.js';

export interface ClassifyOptions extends ConfigReviewOptions {
  /** Undefined while there is no configuration. */
  readonly admissionInUse: () => Admission | undefined;
  /** Why there is no configuration. */
  readonly whyNone: () => string;
  /** Whether the API server admits this request when no replica answers. */
  readonly failsOpen?: (request: AdmissionRequest) => boolean;
}

/** A request with all that the later steps ask about its kind. */
export type Review = {
  /** A malformed request has only a uid, which may be empty. */
  readonly request: Pick<AdmissionRequest, 'uid'> & Partial<AdmissionRequest>;
  /** `ingresses shop/web`. */
  readonly label: string;
  /** Of the request. An update that unselects its object is no deletion here, although the render loses the object. */
  readonly isDeletion: boolean;
  /** The request is a deletion, or the API server admits it when no replica answers. */
  readonly failsOpen: boolean;
  /** `admission.mode: warn` applies to it. */
  readonly warnsOnly: boolean;
} & (
  | { readonly kind: 'settled'; readonly result: ReviewResult }
  /** A RenderConfig, or the ConfigMap that the server's files come from. */
  | { readonly kind: 'config'; readonly request: AdmissionRequest }
  | {
      readonly kind: 'change';
      readonly request: AdmissionRequest;
      readonly reviewed: ReviewedChange;
      readonly need: VerdictNeed;
      /** That of the configuration which classified the request. It also judges it, even if it is replaced meanwhile. */
      readonly admission: Admission;
    }
);

/** Says what a request is. One that needs no work is settled here. */
export function classify(decoded: DecodedReview, options: ClassifyOptions): Review {
  const admission = options.admissionInUse();
  const warnsOnly = admission?.config.admission.mode === 'warn';
  if (decoded.kind === 'malformed') {
    const about = { request: { uid: decoded.uid }, label: '', isDeletion: false, failsOpen: false, warnsOnly };
    return { ...about, kind: 'settled', result: withoutWork(denied('malformed', decoded.message)) };
  }

  const { request } = decoded;
  const isDeletion = request.operation === 'DELETE';
  const failsOpen = isDeletion || options.failsOpen?.(request) === true;
  const about = { request, isDeletion, failsOpen, warnsOnly };
  const settled = (result: ReviewResult): Review => ({ ...about, kind: 'settled', label: rawLabel(request), result });
  if (isConfigReview(request) || isMountedReview(request, options))
    return { ...about, kind: 'config', label: configLabel(request), warnsOnly: false };
  if (admission === undefined) {
    const cause = `there is no RenderConfig in use: ${options.whyNone()}`;
    return settled(withoutWork(unjudged('no-config', unjudgedMessage(cause, 'correct the RenderConfig'), 503, 5)));
  }

  const scope = scopeOf(request, admission.config);
  if (scope.kind === 'outside') return settled(allowed(scope.reason, scope.warning ? [scope.warning] : []));
  if (scope.kind === 'refused') return settled(withoutWork(denied('request', scope.message)));
  const reviewed = scope.change;
  const isOptional = warnsOnly || (failsOpen && reviewed.exemption !== undefined);
  const need = isOptional ? 'optional' : failsOpen ? 'wanted' : 'required';
  return { ...about, kind: 'change', label: reviewed.label, reviewed, need, admission };
}
