/** Work has had its time limit once it has used this share of it on a CPU. */
const FULL_SHARE = 0.9;
const HEADROOM = 1.25;
const MAX_STRETCH = 4;

/** The CPU time of this thread, which stands still while the process is paused or waits for a CPU. */
export function cpuTimeMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Whether work that timed out is slow by itself. Otherwise the machine was. */
export function hasUsedLimit(cpuMs: number, limitMs: number): boolean {
  return cpuMs >= limitMs * FULL_SHARE;
}

/** The wall time in which work gets `limitMs` of CPU time, if it has got `cpuMs` in `wallMs`. */
export function wallTimeFor(limitMs: number, cpuMs: number, wallMs: number): number {
  return wallMs * Math.min(MAX_STRETCH, (HEADROOM * limitMs) / cpuMs);
}

/**
 * Limits one kind of work to bursts of `burstMs` of CPU time, and to `share` of the main thread over time. Work beyond that is
 * refused, so that one sender cannot delay the others.
 */
export class CpuShare {
  #debtMs = 0;
  /** CPU time per wall time in the last work. A starved thread repays more slowly, so that the others keep their share. */
  #speed = 1;
  #at: number;

  constructor(
    private readonly burstMs: number,
    private readonly share: number,
    private readonly now: () => number = () => performance.now(),
    private readonly cpuNow: () => number = cpuTimeMs,
  ) {
    this.#at = now();
  }

  /** Returns undefined, without running the work, if the limit is reached. */
  spend<T>(work: () => T): T | undefined {
    const began = this.now();
    this.#debtMs = Math.max(0, this.#debtMs - (began - this.#at) * this.#speed * this.share);
    this.#at = began;
    if (this.#debtMs > this.burstMs) return undefined;
    const cpuBefore = this.cpuNow();
    try {
      return work();
    } finally {
      const cpuMs = this.cpuNow() - cpuBefore;
      this.#debtMs += cpuMs;
      if (cpuMs > 0) this.#speed = Math.min(1, cpuMs / (this.now() - began));
    }
  }
}
