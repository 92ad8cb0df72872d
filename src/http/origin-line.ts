import PQueue from 'p-queue';
import type { Fetched } from './fetch-text.js';

/** For each origin. */
export const AT_ONCE = 16;

export interface Asked {
  readonly fetched: Fetched;
  /** The digest of the credentials that were sent. */
  readonly authority: string;
}

/** The request queue of one origin, so that a slow origin does not delay the others. */
export class OriginLine {
  readonly #queue = new PQueue({ concurrency: AT_ONCE });
  /** Failed connections since the last successful response. */
  #misses = 0;
  #failure: Asked | undefined;

  missed(): void {
    this.#misses++;
  }

  /**
   * Queues a request. If a whole batch fails to connect while it waits, it returns that failure without being sent.
   * Otherwise a first render, which needs every response, would wait for one timeout after another.
   */
  ask(request: () => Promise<Asked>, isUrgent: boolean): Promise<Asked> {
    const missedBefore = this.#misses;
    const send = async (): Promise<Asked> => {
      const isLost = this.#misses >= AT_ONCE && this.#misses > missedBefore;
      if (isLost && this.#failure !== undefined) return this.#failure;
      const asked = await request();
      if (asked.fetched.kind === 'failed') this.#failure = { ...asked, fetched: { ...asked.fetched, isDenied: false } };
      else this.#misses = 0;
      return asked;
    };
    return this.#queue.add(send, { priority: isUrgent ? 1 : 0 });
  }
}
