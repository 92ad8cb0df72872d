import { availableParallelism } from 'node:os';
import type { Logger } from 'pino';
import { type Checker, type CheckOutcome, type CheckRequest, NO_TIMEOUT } from '../check/checker.js';
import { checkInParts } from '../check/split-check.js';
import type { RenderHost } from '../render/host/render-host.js';
import { AdaptiveTimeout } from '../util/adaptive-timeout.js';

export interface ReconcileCheckerOptions {
  readonly checker: Checker;
  readonly host: Pick<RenderHost, 'rooted' | 'trackFirstCheck'>;
  /** `check.timeout`. */
  readonly timeoutMs: number;
  /** `check.concurrency`. Default: 1. */
  readonly concurrency?: number;
  readonly log: Pick<Logger, 'warn'>;
}

/**
 * Sets the timeouts of the reconcile loop's checks. Until a configuration is accepted there is none, because a retry
 * would only repeat the same work. Later checks get a timeout that follows the time that checks take.
 */
export class ReconcileChecker implements Checker {
  readonly #timeout: AdaptiveTimeout;
  #warned = false;

  constructor(private readonly options: ReconcileCheckerOptions) {
    this.#timeout = new AdaptiveTimeout(options.timeoutMs);
  }

  get identity(): string {
    return this.options.checker.identity;
  }

  /** Enough for a full check at the cluster's current size. */
  get timeoutMs(): number {
    return this.#timeout.ms;
  }

  async probeVersion(): Promise<string | undefined> {
    return this.options.checker.probeVersion?.();
  }

  async check(request: CheckRequest): Promise<CheckOutcome> {
    const { checker, host } = this.options;
    const outcome = host.rooted
      ? await checker.check({ ...request, timeoutMs: this.#timeout.ms })
      : await host.trackFirstCheck(this.#checkToCompletion(request));
    // HAProxy does not load everything for a refusal or a scoped check, so their durations predict nothing.
    if (outcome.kind === 'passed' && (request.plan?.scope ?? 'full') === 'full') {
      this.#timeout.succeeded(outcome.durationMs);
      this.#warned = false;
    } else if (outcome.kind === 'unavailable' && outcome.reason === 'timeout') this.#timeout.expired();
    return outcome;
  }

  async #checkToCompletion(request: CheckRequest): Promise<CheckOutcome> {
    const timer = setTimeout(() => this.#warnOnce(), this.options.timeoutMs);
    try {
      const { checker, concurrency = 1 } = this.options;
      const unbounded = { ...request, timeoutMs: NO_TIMEOUT };
      // Other reasons mean that the configuration asks for whole checks.
      if (request.plan?.reason !== 'no-accepted-root') return await checker.check(unbounded);
      return await checkInParts(checker, unbounded, Math.min(concurrency, availableParallelism()));
    } finally {
      clearTimeout(timer);
    }
  }

  #warnOnce(): void {
    if (this.#warned) return;
    this.#warned = true;
    this.options.log.warn(
      {
        effect:
          'the check continues, and nothing is published until it ends; reviews that need as long take several retries',
        fix: 'give the checker more CPU; if the check never ends, run check.command by hand',
      },
      'the first check takes longer than check.timeout',
    );
  }
}
