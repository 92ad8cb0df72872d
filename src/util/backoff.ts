export interface BackoffPolicy {
  readonly firstMs: number;
  /** The delay doubles up to this value. Jitter is added afterwards. */
  readonly maxMs: number;
  /** Adds up to 100% at random, so that replicas do not retry at the same time. */
  readonly jitter?: boolean;
}

/** The values of client-go's reflector. */
export const DEFAULT_POLICY: BackoffPolicy = { firstMs: 800, maxMs: 30_000, jitter: true };

/** The delay in milliseconds after this many consecutive failures, counted from 1. */
export function backoffMs({ firstMs, maxMs, jitter = false }: BackoffPolicy, failures: number): number {
  return Math.min(firstMs * 2 ** (failures - 1), maxMs) * (jitter ? 1 + Math.random() : 1);
}

/** Exponential back-off that counts the failures itself. */
export class Backoff {
  #failures = 0;

  constructor(private readonly policy = DEFAULT_POLICY) {}

  /** Counts a failure and returns the delay in milliseconds. */
  next(): number {
    return backoffMs(this.policy, ++this.#failures);
  }

  reset(): void {
    this.#failures = 0;
  }
}
