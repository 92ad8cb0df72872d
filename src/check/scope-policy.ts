import type { RenderHost } from '../render/host/render-host.js';
import type { CheckPlan, ScopeReason } from '../render/protocol/check-scope.js';

/** Reasons for a full check that the render thread cannot know. */
export type FullCheckReason = 'audit' | 'audit-failed' | 'audit-quarantine' | 'checker-changed';

export interface PlannedCheck extends Omit<CheckPlan, 'reason'> {
  readonly reason: ScopeReason | FullCheckReason;
}

/** How logs and JSON report a check. Both fields are absent if nothing had to be checked. */
export interface ScopeFields {
  readonly checkScope?: PlannedCheck['scope'];
  readonly checkScopeReason?: PlannedCheck['reason'];
}

export function scopeFields(plan: PlannedCheck | undefined): ScopeFields {
  return plan === undefined ? {} : { checkScope: plan.scope, checkScopeReason: plan.reason };
}

/** Whether a configuration that uses scoped checks needs a wider one here. */
export function isWidened({ scope, reason }: PlannedCheck): boolean {
  return scope !== 'change' && reason !== 'configured' && reason !== 'custom-command';
}

/**
 * Chooses the scope of each check. A scoped check assumes that the checker would pass the accepted output, so checks are
 * full while that is in doubt.
 */
export class ScopePolicy {
  /** Identity of the checker that last passed an accepted output in full. */
  #verifiedBy: string | undefined;
  #auditFailed = false;

  constructor(
    private readonly host: Pick<RenderHost, 'request'>,
    private readonly checker: { readonly identity: string; readonly problem?: string | undefined },
    private readonly onCheckerChanged: () => void = () => undefined,
  ) {}

  /** Why the accepted output cannot be assumed valid, if it cannot. */
  get doubt(): 'audit-failed' | 'checker-changed' | undefined {
    if (this.#auditFailed) return 'audit-failed';
    // A disconnected checker has no identity to compare.
    if (this.#verifiedBy === undefined || this.checker.problem !== undefined) return undefined;
    return this.#verifiedBy === this.checker.identity ? undefined : 'checker-changed';
  }

  /** `passed` is an earlier render of the same change that this checker has accepted. */
  async plan(render: number, passed?: number): Promise<PlannedCheck> {
    const plan = await this.host.request('checkPlan', { render, passed });
    const { doubt } = this;
    if (doubt === undefined || (plan.scope === 'full' && !isWidened(plan))) return plan;
    if (doubt === 'checker-changed') this.onCheckerChanged();
    return { scope: 'full', reason: doubt };
  }

  /** An accepted output has passed a full check. */
  verified(): void {
    this.#verifiedBy = this.checker.identity;
    this.#auditFailed = false;
  }

  auditFailed(): void {
    this.#auditFailed = true;
  }
}
