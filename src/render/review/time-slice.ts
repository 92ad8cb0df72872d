import { cpuTimeMs } from '../../util/cpu-time.js';
import type { Pausable } from '../../util/pausable.js';
import type { Pacer } from '../stages/instance-runner.js';

interface Instant {
  readonly wallMs: number;
  readonly cpuMs: number;
}

/** Pauses a review's render when it has used the CPU time of its slice, and measures the instance that is running. */
export class TimeSlice implements Pacer {
  /** The wall time of the slices that have ended in a pause. */
  spentMs = 0;
  #lengthMs = Infinity;
  #start = now();
  #instanceStart: Instant | undefined;

  begin(lengthMs = Infinity): void {
    this.#lengthMs = lengthMs;
    this.#start = now();
    this.#instanceStart = undefined;
  }

  /** The first instance of a slice always runs, so each slice makes progress. */
  mayStartInstance(): boolean {
    const instant = now();
    if (this.#instanceStart !== undefined && instant.cpuMs - this.#start.cpuMs >= this.#lengthMs) {
      this.spentMs += instant.wallMs - this.#start.wallMs;
      return false;
    }
    this.#instanceStart = instant;
    return true;
  }

  /**
   * Undefined if the work has to go on in the next job. It gets a slice of its own, so that a slow output template before it
   * does not make every review a long one.
   */
  run<T extends object>(work: Pausable<T>): T | undefined {
    const start = now();
    let earliestEnd = start.wallMs + this.#lengthMs;
    for (;;) {
      const step = work.next();
      if (step.done === true) return step.value;
      // Reading the CPU time costs more than most steps.
      if (performance.now() < earliestEnd) continue;
      const instant = now();
      const leftMs = this.#lengthMs - (instant.cpuMs - start.cpuMs);
      if (leftMs <= 0) break;
      earliestEnd = instant.wallMs + leftMs;
    }
    this.spentMs += performance.now() - this.#start.wallMs;
    return undefined;
  }

  /** The CPU time since the last instance started, or else since the slice did. */
  get instanceCpuMs(): number {
    return cpuTimeMs() - (this.#instanceStart ?? this.#start).cpuMs;
  }
}

function now(): Instant {
  return { wallMs: performance.now(), cpuMs: cpuTimeMs() };
}
