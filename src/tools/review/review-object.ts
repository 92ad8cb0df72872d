import pino from 'pino';
import { isConfigReview, reviewConfig } from '../../admission/config-review.js';
import { type ReviewResult, unjudged, withoutWork } from '../../admission/verdict.js';
import type { AdmissionRequest } from '../../admission/decode-review.js';
import { type ReviewedChange, scopeOf } from '../../admission/reviewed-change.js';
import { configCheck } from '../../app/config-check.js';
import { parseCheckedObject } from '../../app/load.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { ChangedObject } from '../../input/changed-objects.js';
import type { Gateways, NotServed } from '../../input/gateway/gateways.js';
import { isExcluded, NO_GATEWAY_CLASS } from '../../input/gateway/opt-in.js';
import type { IngressClasses } from '../../input/ingress-classes.js';
import { type Summary, titleOf } from '../../input/summary.js';
import type { RenderHandles } from '../../render/host/render-handles.js';
import { UsageError } from '../../util/usage-error.js';
import type { Engine } from '../offline/engine.js';
import { whyNotRendered } from './not-rendered.js';
import { type ReviewJson, toJson } from './output.js';

/** One object, and what an API server would ask about it. */
export interface Posted {
  readonly object: ChangedObject;
  readonly request: AdmissionRequest;
}

export interface ReviewContext {
  readonly engine: Engine;
  /** The result of `configForInput`. */
  readonly inputConfig: RenderConfig;
  readonly classes: IngressClasses;
  readonly gateways: Gateways;
  /** Set when there are Ingresses but no IngressClass of this controller. */
  readonly classProblem: string | undefined;
}

/** Reviews a change and stores it if it is allowed. `inspect` runs in between, while the review's render exists. */
export function reviewObject(
  posted: Posted,
  context: ReviewContext,
  inspect?: (result: ReviewJson, reviewResult: ReviewResult) => Promise<ReviewJson>,
): Promise<ReviewJson> {
  const { object } = posted;
  const isJudged = object.rejection === undefined && object.skipped === undefined;
  const notServed = isJudged ? context.gateways.whyNotServed(object) : undefined;
  return context.engine.host.withRenders(async (handles) => {
    const { reviewResult: first, reviewed } = await judge(posted, context, handles, notServed);
    const reviewResult = excusePlaceholders(first, object);
    const isAllowed = reviewResult.verdict.kind === 'allowed';
    const warnings = [...reviewResult.warnings];
    const unchecked = isExcluded(object, context.inputConfig) ? NO_GATEWAY_CLASS : notServed?.message;
    if (isAllowed && unchecked !== undefined) warnings.push(`not checked: ${unchecked}`);
    const judged = { ...toJson(object, reviewResult), warnings };
    const result = (await inspect?.(judged, reviewResult)) ?? judged;
    const skipped = isAllowed ? await admit(object, reviewed, context) : undefined;
    return { ...result, ...(skipped !== undefined && { skipped }) };
  });
}

export function countResult({ object, verdict, skipped }: ReviewJson, summary: Summary): void {
  const reason = verdict === 'unjudged' ? 'could not be judged' : skipped;
  if (reason === undefined) summary.count(object, verdict);
  else summary.skip({ subject: titleOf(object), reason });
}

export function exitCodeOf({ verdict }: Pick<ReviewJson, 'verdict'>): number {
  return { allowed: 0, denied: 1 }[verdict] ?? 2;
}

/** Stores an allowed change. Returns why its content was not checked, if so. */
async function admit(
  object: ChangedObject,
  reviewed: ReviewedChange | undefined,
  { engine, classes, gateways }: ReviewContext,
): Promise<string | undefined> {
  const skipped =
    object.skipped ?? classes.whyNotServed(object, engine.cluster) ?? gateways.whyNotServed(object)?.reason;
  if (reviewed === undefined) return skipped;
  await engine.store([reviewed.change]);
  return skipped ?? whyNotRendered(object, reviewed.change, engine);
}

async function judge(
  { object, request }: Posted,
  { engine, inputConfig, classProblem }: ReviewContext,
  handles: RenderHandles,
  notServed: NotServed | undefined,
): Promise<{ reviewResult: ReviewResult; reviewed?: ReviewedChange }> {
  if (object.rejection !== undefined) return { reviewResult: withoutWork(object.rejection) };
  if (isConfigReview(request)) return { reviewResult: await judgeConfig(request, engine) };
  const scope = scopeOf(request, inputConfig);
  if (scope.kind === 'refused') throw new UsageError(scope.message);
  if (scope.kind === 'outside') return { reviewResult: withoutWork({ kind: 'allowed', reason: scope.reason }) };
  if (classProblem !== undefined && object.skipped === undefined)
    return { reviewResult: withoutWork(unjudged('no-ingress-class', classProblem)) };
  if (notServed?.isError === true) return { reviewResult: withoutWork(unjudged('no-gateway', notServed.message)) };
  if (engine.host.rooted) await engine.readBack();
  return { reviewResult: explainNoRoot(await engine.judge(scope.change, { handles }), engine), reviewed: scope.change };
}

/** Offline, a RenderConfig under review is assumed to be the one that the server follows. */
function judgeConfig(request: AdmissionRequest, { config, runtime }: Engine): Promise<ReviewResult> {
  const followed = request.operation === 'DELETE' ? undefined : request;
  const inUse = { config, checker: runtime.checker };
  const check = configCheck({ inUse: () => inUse, trustsCallers: false, log: pino({ level: 'silent' }) });
  const call = { timeout: undefined, receivedAt: performance.now(), signal: new AbortController().signal };
  // Offline an update has no stored object to differ from.
  return reviewConfig({ ...request, oldObject: undefined }, { parse: parseCheckedObject, followed, check }, call);
}

/** The real value of a variable may be valid where its placeholder is not. */
function excusePlaceholders(reviewResult: ReviewResult, { placeholders }: ChangedObject): ReviewResult {
  const { verdict } = reviewResult;
  if (verdict.kind !== 'denied' || placeholders === undefined) return reviewResult;
  const message = `not judged, because ${placeholders.join(', ')} has no known value; with a placeholder: ${verdict.message}`;
  return { ...reviewResult, verdict: unjudged('unknown-variable', message) };
}

/** Offline there is no later render, so report why the first one was not accepted. */
function explainNoRoot(reviewResult: ReviewResult, { problem }: Engine): ReviewResult {
  const { verdict } = reviewResult;
  if (verdict.kind !== 'unjudged' || verdict.reason !== 'cold' || problem === undefined) return reviewResult;
  return {
    ...reviewResult,
    verdict: {
      ...verdict,
      message: `not judged: the manifests fail even without the change: ${problem}`,
    },
  };
}
