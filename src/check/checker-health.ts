import { poolOf } from './check-pools.js';
import type { CheckOutcome, CheckRequest } from './checker.js';

/** A single failure can be that of the files. */
const FAILURES_IN_A_ROW = 2;

/** A frozen checker may never time out, because each review gives up first. Time in a queue does not count. */
const SILENT_MS = 5_000;

/** Tells from the outcomes of checks whether the checker works. */
export class CheckerHealth {
  #failures = 0;

  get isFailing(): boolean {
    return this.#failures >= FAILURES_IN_A_ROW;
  }

  record(request: Pick<CheckRequest, 'lane' | 'plan'>, outcome: CheckOutcome): void {
    if (outcome.kind !== 'unavailable') {
      this.#failures = 0;
      return;
    }
    const wasCancelled = outcome.reason === 'aborted' && outcome.durationMs < SILENT_MS;
    // The checks of the other pools can be too large for a checker that works.
    if (!wasCancelled && poolOf(request) === 'regular') this.#failures++;
  }
}
