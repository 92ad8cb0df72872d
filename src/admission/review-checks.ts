import type { Checker } from '../check/checker.js';
import { isWidened, type PlannedCheck, type ScopePolicy } from '../check/scope-policy.js';
import type { ReviewRender } from '../render/protocol/messages.js';
import { limitOf, unlessAborted } from '../util/limited-signal.js';
import type { CheckBatcher, CheckedJob } from './check-batcher.js';
import type { JudgeCall } from './judge-call.js';
import type { RenderQueue } from './render-queue.js';

export type Rendered = ReviewRender & { readonly kind: 'rendered' };

export interface CheckParts {
  readonly checker: Pick<Checker, 'identity'>;
  readonly policy: ScopePolicy;
  readonly renders: RenderQueue;
  /** Slow checks queue apart. Only they may run past a deadline, because ordinary reviews do not wait for them. */
  readonly batchers: Readonly<Record<'regular' | 'slow', CheckBatcher>>;
}

/** Plans and runs the check of a review's render. Undefined if the render thread did not plan it in time. */
export async function checkRender(
  { checker, policy, renders, batchers }: CheckParts,
  call: JudgeCall,
  { render, digest, shareable }: Rendered,
): Promise<(CheckedJob & { plan: PlannedCheck }) | undefined> {
  const { place, signal } = call;
  const { progress } = place;
  const { identity } = checker;
  const hasChange = call.backlog !== 'alone';
  const passed = hasChange && progress.passed?.checker === identity ? progress.passed : undefined;
  const planned = policy.plan(render, passed?.render);
  if (!(await unlessAborted(planned, signal))) return undefined;
  const plan = await planned;
  if (passed?.digest === digest && policy.doubt === undefined) return { outcome: passed.outcome, runs: 0, plan };

  if (shareable) await renders.awaitOthers(call);
  const isSlow = isWidened(plan) || progress.hasMissedDeadline;
  progress.hasSlowCheck ||= isSlow;
  const limit = isSlow ? undefined : limitOf(signal, call.deadline - performance.now());
  const job = { plan, render, digest, shareable, place, object: call.reviewed.change, signal: limit?.signal ?? signal };
  const { outcome, runs } = await batchers[isSlow ? 'slow' : 'regular'].check(job);
  limit?.lift();
  if (hasChange && progress.isLong && outcome.kind === 'passed')
    progress.passed = { render, digest, outcome, checker: identity };
  return { outcome, runs, plan };
}
