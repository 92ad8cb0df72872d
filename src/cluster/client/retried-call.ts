import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../util/backoff.js';
import type { ApiCall, ApiClient } from './api-client.js';
import { ApiError } from './api-error.js';

export interface RetryTimes {
  readonly tries: number;
  /** Wait after the first try, doubled after each further one. */
  readonly firstMs: number;
  /** Longest wait, also where the server asks for a longer one. */
  readonly maxMs: number;
}

const TIMES: RetryTimes = { tries: 4, firstMs: 250, maxMs: 10_000 };

/** Whether the same call may get another answer by itself: too many requests, a server in trouble, no answer at all. */
export function isPassing(error: unknown): boolean {
  return !(error instanceof ApiError) || error.status === 429 || error.status >= 500;
}

export interface RetriedAnswer<T> {
  readonly status: number;
  readonly value: T;
  /** It was sent before without an answer, and may have been done then. */
  readonly isRepeat: boolean;
}

/**
 * The answer of a call that is repeated while it fails for passing reasons, as the server's Retry-After says or with
 * back-off. Throws the last error; rejects at once when the signal aborts.
 */
export async function retriedCall<T>(
  client: Pick<ApiClient, 'answer'>,
  call: ApiCall & { readonly signal: AbortSignal },
  { tries, firstMs, maxMs }: RetryTimes = TIMES,
): Promise<RetriedAnswer<T>> {
  for (let tried = 1; ; tried++) {
    try {
      return { ...(await client.answer<T>(call)), isRepeat: tried > 1 };
    } catch (error) {
      call.signal.throwIfAborted();
      if (!isPassing(error) || tried >= tries) throw error;
      const asked = error instanceof ApiError ? error.retryAfterMs : undefined;
      const waitMs = asked ?? backoffMs({ firstMs, maxMs, jitter: true }, tried);
      await delay(Math.min(waitMs, maxMs), undefined, { signal: call.signal });
    }
  }
}
