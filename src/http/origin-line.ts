import PQueue from 'p-queue';
import type { Fetched } from './fetch-text.js';

/** Requests that an origin gets at once. */
export const AT_ONCE = 16;

export interface Asked {
  readonly fetched: Fetched;
  /** Digest of the credentials that it was asked with. */
  readonly authority: string;
}

/** The line of those who ask one origin. Nobody waits in it who asks another. */
export class OriginLine {
  readonly #queue = new PQueue({ concurrency: AT_ONCE });
  /** Connections that have not come about since there was an answer. */
  #misses = 0;
  #failure: Asked | undefined;

  /** A connection has not come about. */
  missed(): void {
    this.#misses++;
  }

  /**
   * Asks when it is its turn. Who waited while a whole round got no connection shares in that failure: a first render needs all
   * answers, and would wait for one time-out after the other.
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
