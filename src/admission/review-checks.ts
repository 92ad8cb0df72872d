import type { Checker } from '../check/checker.js';
import { isWidened, type PlannedCheck, type ScopePolicy } from '../check/scope-policy.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { ReviewRender } from '../render/protocol/messages.js';
import { orTimeout, unlessAborted } from '../util/limited-signal.js';
import type { CheckBatcher, CheckedJob } from './check-batcher.js';
import { addedWarnings } from './check-findings.js';
import type { JudgeCall } from './judge-call.js';
import type { RenderQueue } from './render-queue.js';

export type Rendered = ReviewRender & { readonly kind: 'rendered' };

export interface CheckParts {
  readonly host: RenderHost;
  readonly checker: Pick<Checker, 'identity'>;
  readonly policy: ScopePolicy;
  readonly renders: RenderQueue;
  /** Slow checks queue apart. Only they may run past a deadline, because ordinary reviews do not wait for them. */
  readonly batchers: Readonly<Record<'regular' | 'slow', CheckBatcher>>;
}

/** Plans and runs the check of a review's render. Undefined if the render thread did not answer in time. */
export async function checkRender(
  { host, checker, policy, renders, batchers }: CheckParts,
  call: JudgeCall,
  rendered: Rendered,
): Promise<(CheckedJob & { plan: PlannedCheck; warnings: readonly string[] }) | undefined> {
  const { render, digest, shareable } = rendered;
  const { place, signal } = call;
  const { progress } = place;
  const { identity } = checker;
  const hasChange = call.backlog !== 'alone';
  const passed = hasChange && progress.passed?.checker === identity ? progress.passed : undefined;
  const planned = policy.plan(render, passed?.render);
  if (!(await unlessAborted(planned, signal))) return undefined;
  const plan = await planned;
  if (passed?.digest === digest && policy.doubt === undefined)
    return { outcome: passed.outcome, warnings: passed.warnings, runs: 0, plan };

  if (shareable) await renders.awaitOthers(call);
  const isSlow = isWidened(plan) || progress.hasMissedDeadline;
  progress.hasSlowCheck ||= isSlow;
  const limit = isSlow ? signal : orTimeout(signal, call.deadline - performance.now());
  const job = { plan, render, digest, shareable, place, object: call.reviewed.change, signal: limit };
  const { outcome, runs } = await batchers[isSlow ? 'slow' : 'regular'].check(job);
  if (outcome.kind !== 'passed') return { outcome, runs, plan, warnings: [] };

  // The check of a retry has only what others have changed since, so the earlier warnings stay.
  const warnings = [...(passed?.warnings ?? [])];
  if (outcome.warnings.length > 0) {
    const reported = { render, scope: plan.scope, findings: outcome.warnings };
    const added = addedWarnings(host, call.reviewed, reported, rendered);
    if (!(await unlessAborted(added, signal))) return undefined;
    warnings.push(...(await added));
  }
  if (hasChange && progress.isLong) progress.passed = { render, digest, outcome, warnings, checker: identity };
  return { outcome, runs, plan, warnings };
}
