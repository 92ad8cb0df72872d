import { Backoff } from '../util/backoff.js';

/** When a step wants to run again. `at` is in milliseconds since 1970. */
export type Retry = 'now' | 'debounced' | 'backoff' | { readonly afterMs: number } | { readonly at: number };

export interface StepResult {
  /** Resets the back-off. */
  readonly succeeded?: boolean;
  /** Undefined: only a change of its inputs runs the step again. */
  readonly retry?: Retry | undefined;
}

/** Timers overflow after 24 days, and do not follow changes of the system clock. */
const MAX_WAIT_MS = 3_600_000;

/** Schedules the retries of one step of the reconcile loop. Steps return what they want, and set no timers themselves. */
export class RetryTimer {
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly run: (skipsDebounce: boolean) => void,
    private readonly backoff = new Backoff(),
  ) {}

  get isPending(): boolean {
    return this.#timer !== undefined;
  }

  /** Replaces the pending retry. Returns the delay in milliseconds. */
  schedule({ succeeded = false, retry }: StepResult): number {
    this.cancel();
    if (succeeded) this.backoff.reset();
    switch (retry) {
      case undefined:
        return Infinity;
      case 'now':
      case 'debounced':
        this.run(retry === 'now');
        return 0;
      case 'backoff':
        return this.#wait(this.backoff.next(), 'now', true);
      default: {
        if ('afterMs' in retry) return this.#wait(retry.afterMs, 'now');
        const leftMs = retry.at - Date.now();
        return leftMs > 0 ? this.#wait(Math.min(leftMs, MAX_WAIT_MS), retry) : this.schedule({ retry: 'debounced' });
      }
    }
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #wait(ms: number, retry: Retry, keepsProcessAlive = false): number {
    this.#timer = setTimeout(() => this.schedule({ retry }), ms);
    if (!keepsProcessAlive) this.#timer.unref();
    return ms;
  }
}
