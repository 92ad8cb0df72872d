import { cpuTimeMs } from '../../util/cpu-time.js';
import type { ReviewStats, ThreadApi } from '../protocol/messages.js';
import type { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';

/** The state of a review in progress. It outlives a timeout, and a suspended review resumes from it. */
export class OpenReview {
  session: RenderSession | undefined;
  /** What the cluster has stored: the base, possibly with the backlog on top. */
  stored: RenderState;
  /** The state below the session: `stored`, possibly with the ledger on top. */
  parent: RenderState;
  /** The inputs that may differ between the base and the parent. */
  parentTouched: readonly ReadonlySet<string>[] = [];
  includesLedger = false;
  /** A tenant's raw lines were rendered. */
  raw = false;
  #startedAt = performance.now();
  #overlaidAt: number | undefined;
  #suspendedAt = 0;
  /** The thread's CPU time when the overlay was done, and when the review was suspended. */
  #cpuAtOverlay = 0;
  #cpuAtSuspension = 0;

  constructor(
    readonly body: ThreadApi['review'][0],
    /** The accepted root when the review started. */
    readonly base: RenderState,
  ) {
    this.parent = this.stored = base;
  }

  overlaid(): void {
    this.#overlaidAt = performance.now();
    this.#cpuAtOverlay = cpuTimeMs();
  }

  suspend(): void {
    this.#suspendedAt = performance.now();
    this.#cpuAtSuspension = cpuTimeMs();
  }

  /** The time spent suspended does not count toward the timeout. */
  resume(): void {
    const waitedMs = performance.now() - this.#suspendedAt;
    this.#startedAt += waitedMs;
    this.#cpuAtOverlay += cpuTimeMs() - this.#cpuAtSuspension;
    if (this.#overlaidAt !== undefined) this.#overlaidAt += waitedMs;
  }

  get busyMs(): number {
    return performance.now() - this.#startedAt;
  }

  readonly stats = (): ReviewStats => {
    const now = performance.now();
    const overlaidAt = this.#overlaidAt ?? now;
    return {
      overlayMs: overlaidAt - this.#startedAt,
      renderMs: now - overlaidAt,
      cpuMs: Math.min(now - overlaidAt, cpuTimeMs() - this.#cpuAtOverlay),
      includesLedger: this.includesLedger,
    };
  };
}
