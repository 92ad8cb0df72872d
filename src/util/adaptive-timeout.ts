const HEADROOM = 3;
/** Doubling stops here, so that work that hangs cannot delay its replacement without limit. */
const MAX_DOUBLED_MS = 600_000;

/** A timeout for repeated work whose duration grows with the cluster. A fixed one would fail a large cluster forever. */
export class AdaptiveTimeout {
  #ms: number;

  constructor(private readonly minimumMs: number) {
    this.#ms = minimumMs;
  }

  get ms(): number {
    return this.#ms;
  }

  succeeded(durationMs: number): void {
    this.#ms = Math.max(this.minimumMs, Math.ceil(durationMs * HEADROOM));
  }

  expired(): void {
    this.#ms = Math.max(this.#ms, Math.min(this.#ms * 2, MAX_DOUBLED_MS));
  }
}
