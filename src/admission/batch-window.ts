/** A review may wait for this share of the time that it has already taken, so one that was not queued hardly waits. */
const ELAPSED_SHARE = 0.5;
const REMAINING_SHARE = 0.25;

interface Batch {
  readonly startsAt: number;
  readonly started: Promise<void>;
  readonly start: () => void;
}

/**
 * Holds rendered reviews back while others wait for the render thread, so that they reach the checker together. In a burst,
 * many small checks would take the CPU that the remaining renders need.
 */
export class BatchWindow {
  /** In the order of their start. */
  #batches: readonly Batch[] = [];

  /** Joins the last batch that starts soon enough, or opens one. */
  join({ receivedAt, deadline }: { readonly receivedAt: number; readonly deadline: number }): Promise<void> {
    const now = performance.now();
    const waitMs = Math.min((now - receivedAt) * ELAPSED_SHARE, (deadline - now) * REMAINING_SHARE);
    return (this.#batches.findLast(({ startsAt }) => startsAt <= now + waitMs) ?? this.#open(waitMs)).started;
  }

  /** No further review is about to arrive. */
  flush(): void {
    for (const batch of this.#batches) batch.start();
  }

  #open(waitMs: number): Batch {
    const { promise: started, resolve } = Promise.withResolvers<void>();
    const start = (): void => {
      clearTimeout(timer);
      this.#batches = this.#batches.filter((other) => other !== batch);
      resolve();
    };
    const timer = setTimeout(start, waitMs);
    const batch = { startsAt: performance.now() + waitMs, started, start };
    this.#batches = [batch, ...this.#batches];
    return batch;
  }
}
