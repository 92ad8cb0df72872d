import PQueue from 'p-queue';
import type { Fetched } from './fetch-text.js';

/** For each origin. */
export const CONCURRENT_REQUESTS = 16;

export interface FetchResult {
  readonly fetched: Fetched;
  /** The digest of the credentials that were sent. */
  readonly authority: string;
}

/** The request queue of one origin, so that a slow origin does not delay the others. */
export class OriginQueue {
  readonly #queue = new PQueue({ concurrency: CONCURRENT_REQUESTS });
  /** Failed connections since the last successful response. */
  #connectFailures = 0;
  #failure: FetchResult | undefined;

  connectFailed(): void {
    this.#connectFailures++;
  }

  /**
   * Queues a request. If a whole batch fails to connect while it waits, it returns that failure without being sent.
   * Otherwise a first render, which needs every response, would wait for one timeout after another.
   */
  ask(request: () => Promise<FetchResult>, isUrgent: boolean): Promise<FetchResult> {
    const failuresBefore = this.#connectFailures;
    const send = async (): Promise<FetchResult> => {
      const isUnreachable = this.#connectFailures >= CONCURRENT_REQUESTS && this.#connectFailures > failuresBefore;
      if (isUnreachable && this.#failure !== undefined) return this.#failure;
      const result = await request();
      if (result.fetched.kind === 'failed')
        this.#failure = { ...result, fetched: { ...result.fetched, isDenied: false } };
      else this.#connectFailures = 0;
      return result;
    };
    return this.#queue.add(send, { priority: isUrgent ? 1 : 0 });
  }
}
