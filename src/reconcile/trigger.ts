/**
 * Coalesces requests for a cycle. Any number of them during a cycle or during the debounce lead to one more cycle,
 * without delay if one of them was forced.
 */
export class Trigger {
  #wanted = false;
  /** A request during the running cycle skips the debounce. */
  #forced = false;
  #running: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(
    private readonly cycle: () => Promise<void>,
    private readonly debounceMs: number,
  ) {}

  /** Requests a cycle after the debounce, or at once. */
  fire(now = false): void {
    if (this.#closed) return;
    this.#wanted = true;
    if (this.#running !== undefined) {
      this.#forced ||= now;
      return;
    }
    if (this.#timer !== undefined && !now) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#run(), now ? 0 : this.debounceMs);
  }

  /** Skips the debounce, and resolves when no cycle is requested or running. */
  async settled(): Promise<void> {
    while ((this.#wanted && !this.#closed) || this.#running !== undefined) {
      if (this.#running === undefined) {
        clearTimeout(this.#timer);
        this.#run();
      }
      await this.#running;
    }
  }

  /** No further cycle starts; resolves when the running one has ended. */
  async close(): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#timer);
    await this.#running;
  }

  #run(): void {
    this.#timer = undefined;
    this.#wanted = false;
    this.#running = this.cycle().finally(() => {
      this.#running = undefined;
      const isForced = this.#forced;
      this.#forced = false;
      if (this.#wanted) this.fire(isForced);
    });
  }
}
