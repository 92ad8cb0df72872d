import type { Checker, CheckOutcome } from './checker.js';
import type { PlannedCheck } from './scope-policy.js';
import { setLast } from '../util/set-last.js';

/** A verdict is a few hundred bytes; this many cover all reviews that retry or repeat within minutes. */
const MOST_VERDICTS = 256;

/**
 * Caches verdicts by checker identity and content (docs/internals/architecture.md#admission). A run that was killed, timed out or
 * did not start has no verdict.
 */
export class VerdictCache {
  /** Least recently used first. */
  readonly #verdicts = new Map<string, CheckOutcome>();

  get(key: string): CheckOutcome | undefined {
    const known = this.#verdicts.get(key);
    if (known !== undefined) setLast(this.#verdicts, key, known);
    return known;
  }

  put(key: string, outcome: CheckOutcome): void {
    if (outcome.kind !== 'unavailable') setLast(this.#verdicts, key, outcome, MOST_VERDICTS);
  }
}

/** Names the files that the checker sees of the output `digest`, so a scoped verdict never stands in for a full one. */
export function verdictKey({ identity }: Pick<Checker, 'identity'>, digest: string, plan: PlannedCheck): string {
  return plan.scope === 'full' ? `${identity} ${digest}` : `${identity} ${plan.scope} ${plan.digest ?? digest}`;
}
