import type { Checker, CheckFile, CheckLane, CheckOutcome } from '../check/checker.js';
import { type CheckIsolated, Refusal } from '../check/refusal.js';
import type { PlannedCheck } from '../check/scope-policy.js';
import { type VerdictCache, verdictKey } from '../check/verdict-cache.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { Reported } from '../render/protocol/finding.js';

export interface CheckOptions {
  readonly host: RenderHost;
  readonly checker: Checker;
  readonly verdicts: VerdictCache;
}

export interface Checked {
  readonly render: number;
  readonly plan: PlannedCheck;
  readonly outcome: CheckOutcome;
  /** Available until the render is released. */
  readonly files: () => Promise<readonly CheckFile[]>;
}

/** Gets the verdict on a render from the cache, or else from the checker. */
export async function checkRender(
  { host, checker, verdicts }: CheckOptions,
  { render, digest }: { readonly render: number; readonly digest: string },
  request: { readonly plan: PlannedCheck; readonly lane: CheckLane; readonly signal: AbortSignal },
): Promise<Checked> {
  const { plan } = request;
  const key = verdictKey(checker, digest, plan);
  let fetched: Promise<readonly CheckFile[]> | undefined;
  const files = () => (fetched ??= host.request('checkFiles', { render, scope: plan.scope }));
  const outcome = verdicts.get(key) ?? (await checker.check({ ...request, files }));
  verdicts.put(key, outcome);
  return { render, plan, outcome, files };
}

export function traceRefusal(
  options: CheckOptions,
  reported: Reported,
  { lane, signal }: { readonly lane: CheckLane; readonly signal: AbortSignal },
): Promise<Refusal> {
  const check: CheckIsolated = async (isolated) => {
    const { outcome } = await checkRender(options, isolated, { plan: isolated.plan, lane, signal });
    return outcome;
  };
  return Refusal.of(options.host, check, reported);
}
