import type { CheckLane, CheckRequest } from './checker.js';
import { Lanes, type Release } from './lanes.js';
import { isWidened } from './scope-policy.js';

/**
 * Audits and widened reviews can take seconds. Each kind has one slot of its own, so no scoped check waits for them.
 * Retries of quarantined objects take turns with the widened reviews.
 */
export const CHECK_POOLS = ['regular', 'widened', 'audit'] as const;
export type CheckPool = (typeof CHECK_POOLS)[number];

export function poolOf({ lane, plan, isSlow }: Pick<CheckRequest, 'lane' | 'plan' | 'isSlow'>): CheckPool {
  if (lane === 'audit') return 'audit';
  if (lane === 'retry' || isSlow === true) return 'widened';
  return lane === 'admission' && plan !== undefined && isWidened(plan) ? 'widened' : 'regular';
}

export class CheckPools {
  readonly #pools: Readonly<Record<CheckPool, Lanes>>;

  constructor(regular: Lanes) {
    this.#pools = { regular, widened: new Lanes(1), audit: new Lanes(1) };
  }

  /** Waits for a slot. Undefined if the signal ends the wait. */
  enter(pool: CheckPool, lane: CheckLane, signal: AbortSignal): Promise<Release | undefined> {
    return this.#pools[pool].enter(lane === 'admission' ? lane : 'reconcile', signal);
  }
}
