/** The signal of a cycle that no later request replaces. */
const NEVER = new AbortController().signal;

export interface TriggerOptions {
  readonly debounceMs: number;
  /** Whether a single request starts its cycle without waiting for others. */
  readonly isLeadingEdge?: boolean;
}

/**
 * Coalesces requests for a cycle. Any number of them during a cycle or during the debounce lead to one more cycle,
 * without delay if one of them was forced.
 *
 * On the leading edge, a single request starts a cycle at once, and the debounce runs beside it. A further request in that
 * time aborts the cycle's signal, so that one cycle at the end of the debounce takes them all.
 */
export class Trigger {
  /** Since the last cycle started. */
  #requests = 0;
  /** One of them skips the debounce. */
  #forced = false;
  #running: Promise<void> | undefined;
  #startedAt = -Infinity;
  /** Set if the last cycle started on the leading edge. */
  #early: AbortController | undefined;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(
    private readonly cycle: (superseded: AbortSignal) => Promise<void>,
    private readonly options: TriggerOptions,
  ) {}

  /** Requests a cycle after the debounce, or at once. */
  fire(now = false): void {
    if (this.#closed) return;
    this.#requests++;
    this.#forced ||= now;
    if (this.#running === undefined) {
      if (this.#timer === undefined || now) this.#schedule();
    } else if (!now && this.#debounceLeftMs() > 0) this.#early?.abort();
  }

  /** Skips the debounce, and resolves when no cycle is requested or running. */
  async settled(): Promise<void> {
    while ((this.#requests > 0 && !this.#closed) || this.#running !== undefined) {
      if (this.#running === undefined) this.#run(false);
      await this.#running;
    }
  }

  /** No further cycle starts; resolves when the running one has ended. */
  async close(): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  #schedule(): void {
    const { debounceMs, isLeadingEdge = false } = this.options;
    const leftMs = this.#debounceLeftMs();
    if (this.#forced) this.#runAfter(0, false);
    else if (this.#early?.signal.aborted === true) this.#runAfter(leftMs, false);
    else if (isLeadingEdge && this.#requests === 1) this.#runAfter(leftMs, leftMs === 0);
    else this.#runAfter(debounceMs, false);
  }

  /** Of the debounce that began with the last cycle. */
  #debounceLeftMs(): number {
    return Math.max(0, this.#startedAt + this.options.debounceMs - performance.now());
  }

  #runAfter(ms: number, isEarly: boolean): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#run(isEarly), ms);
  }

  #run(isEarly: boolean): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#requests = 0;
    this.#forced = false;
    this.#startedAt = performance.now();
    this.#early = isEarly ? new AbortController() : undefined;
    this.#running = this.cycle(this.#early?.signal ?? NEVER).finally(() => {
      this.#running = undefined;
      if (this.#requests > 0 && !this.#closed) this.#schedule();
    });
  }
}
