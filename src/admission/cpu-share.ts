/**
 * Limits one kind of work to bursts of `burstMs`, and to `share` of the main thread over time. Work beyond that is refused,
 * so that one sender cannot delay the others.
 */
export class CpuShare {
  #debtMs = 0;
  #at: number;

  constructor(
    private readonly burstMs: number,
    private readonly share: number,
    private readonly now: () => number = () => performance.now(),
  ) {
    this.#at = now();
  }

  /** Returns undefined, without running the work, if the limit is reached. */
  spend<T>(work: () => T): T | undefined {
    const began = this.now();
    this.#debtMs = Math.max(0, this.#debtMs - (began - this.#at) * this.share);
    this.#at = began;
    if (this.#debtMs > this.burstMs) return undefined;
    try {
      return work();
    } finally {
      this.#debtMs += this.now() - began;
    }
  }
}
