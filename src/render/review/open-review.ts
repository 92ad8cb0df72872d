import type { ReviewCourse, ThreadApi } from '../protocol/messages.js';
import type { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';

/** What a review came to so far: a stopped one leaves nothing but this, a suspended one goes on with it. */
export class OpenReview {
  session: RenderSession | undefined;
  /** What the session stands on: the base, perhaps with the ledger on top. */
  ground: RenderState;
  /** Inputs that may differ between the two. */
  groundTouched: ReadonlySet<string> = new Set();
  isOverLedger = false;
  /** Raw lines of a tenant are among what was rendered. */
  raw = false;
  #startedAt = performance.now();
  #overlaidAt: number | undefined;
  #suspendedAt = 0;

  constructor(
    readonly body: ThreadApi['review'][0],
    /** The accepted root of its time. */
    readonly base: RenderState,
  ) {
    this.ground = base;
  }

  overlaid(): void {
    this.#overlaidAt = performance.now();
  }

  suspend(): void {
    this.#suspendedAt = performance.now();
  }

  /** What it needs is there. The wait is not counted as its own time. */
  resume(): void {
    const waitedMs = performance.now() - this.#suspendedAt;
    this.#startedAt += waitedMs;
    if (this.#overlaidAt !== undefined) this.#overlaidAt += waitedMs;
  }

  get busyMs(): number {
    return performance.now() - this.#startedAt;
  }

  readonly course = (): ReviewCourse => {
    const now = performance.now();
    const overlaidAt = this.#overlaidAt ?? now;
    return {
      overlayMs: overlaidAt - this.#startedAt,
      renderMs: now - overlaidAt,
      isOverLedger: this.isOverLedger,
    };
  };
}
