import pino from 'pino';
import { isConfigReview, reviewConfig } from '../../admission/config-review.js';
import { type Judgement, unjudged, withoutWork } from '../../admission/decision.js';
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
  inspect?: (result: ReviewJson, judgement: Judgement) => Promise<ReviewJson>,
): Promise<ReviewJson> {
  const { object } = posted;
  const isJudged = object.rejection === undefined && object.skipped === undefined;
  const notServed = isJudged ? context.gateways.whyNotServed(object) : undefined;
  return context.engine.host.withRenders(async (handles) => {
    const { judgement: first, reviewed } = await judge(posted, context, handles, notServed);
    const judgement = excusePlaceholders(first, object);
    const isAllowed = judgement.decision.kind === 'allowed';
    const warnings = [...judgement.warnings];
    const unchecked = isExcluded(object, context.inputConfig) ? NO_GATEWAY_CLASS : notServed?.message;
    if (isAllowed && unchecked !== undefined) warnings.push(`not checked: ${unchecked}`);
    const judged = { ...toJson(object, judgement), warnings };
    const result = (await inspect?.(judged, judgement)) ?? judged;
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
): Promise<{ judgement: Judgement; reviewed?: ReviewedChange }> {
  if (object.rejection !== undefined) return { judgement: withoutWork(object.rejection) };
  if (isConfigReview(request)) return { judgement: await judgeConfig(request, engine) };
  const scope = scopeOf(request, inputConfig);
  if (scope.kind === 'refused') throw new UsageError(scope.message);
  if (scope.kind === 'outside') return { judgement: withoutWork({ kind: 'allowed', reason: scope.reason }) };
  if (classProblem !== undefined && object.skipped === undefined)
    return { judgement: withoutWork(unjudged('no-ingress-class', classProblem)) };
  if (notServed?.isError === true) return { judgement: withoutWork(unjudged('no-gateway', notServed.message)) };
  if (engine.host.rooted) await engine.readBack();
  return { judgement: explainNoRoot(await engine.judge(scope.change, { handles }), engine), reviewed: scope.change };
}

/** Offline, a RenderConfig under review is assumed to be the one that the server follows. */
function judgeConfig(request: AdmissionRequest, { config, runtime }: Engine): Promise<Judgement> {
  const followed = request.operation === 'DELETE' ? undefined : request;
  const inUse = { config, checker: runtime.checker };
  const check = configCheck({ inUse: () => inUse, trustsCallers: false, log: pino({ level: 'silent' }) });
  const call = { timeout: undefined, receivedAt: performance.now(), signal: new AbortController().signal };
  // Offline an update has no stored object to differ from.
  return reviewConfig({ ...request, oldObject: undefined }, { parse: parseCheckedObject, followed, check }, call);
}

/** The real value of a variable may be valid where its placeholder is not. */
function excusePlaceholders(judgement: Judgement, { placeholders }: ChangedObject): Judgement {
  const { decision } = judgement;
  if (decision.kind !== 'denied' || placeholders === undefined) return judgement;
  const message = `not judged, because ${placeholders.join(', ')} has no known value; with a placeholder: ${decision.message}`;
  return { ...judgement, decision: unjudged('unknown-variable', message) };
}

/** Offline there is no later render, so report why the first one was not accepted. */
function explainNoRoot(judgement: Judgement, { problem }: Engine): Judgement {
  const { decision } = judgement;
  if (decision.kind !== 'unjudged' || decision.reason !== 'cold' || problem === undefined) return judgement;
  return {
    ...judgement,
    decision: {
      ...decision,
      message: `not judged: the manifests fail even without the change: ${problem}`,
    },
  };
}
