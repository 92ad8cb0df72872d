import { hasStatus } from '../../cluster/client/api-error.js';
import { orTimeout } from '../../util/limited-signal.js';

export interface StorageProbeOptions {
  /** A request that the API server cannot answer from its cache. */
  readonly read: (signal: AbortSignal) => Promise<unknown>;
  /** The pause between two requests. */
  readonly intervalMs: number;
}

export type StorageState = 'working' | 'away' | 'unknown';

/** A request may take this many intervals. */
const ANSWER_INTERVALS = 2;
/** A result outlasts the pause and the request that follow it. */
const RESULT_INTERVALS = ANSWER_INTERVALS + 2;

/** Finds out whether the cluster can still change. A live watch does not show that, because it goes on without etcd. */
export class StorageProbe {
  #state: StorageState = 'unknown';
  #endedAt = -Infinity;
  #isAsking = false;
  readonly #closing = new AbortController();

  constructor(private readonly options: StorageProbeOptions) {}

  /** Requests are sent only while this is being called. */
  state(): StorageState {
    const intervals = (performance.now() - this.#endedAt) / this.options.intervalMs;
    if (intervals >= 1 && !this.#isAsking) void this.#ask();
    return intervals < RESULT_INTERVALS ? this.#state : 'unknown';
  }

  close(): void {
    this.#closing.abort();
  }

  async #ask(): Promise<void> {
    const { read, intervalMs } = this.options;
    const limit = orTimeout(this.#closing.signal, ANSWER_INTERVALS * intervalMs);
    this.#isAsking = true;
    try {
      await read(limit);
      this.#state = 'working';
    } catch (error) {
      // A proxy that has lost its permission would otherwise keep its addresses for ever.
      this.#state = hasStatus(error, 403) ? 'working' : 'away';
    } finally {
      this.#isAsking = false;
      this.#endedAt = performance.now();
    }
  }
}
