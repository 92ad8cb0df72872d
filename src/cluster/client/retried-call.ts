import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../util/backoff.js';
import type { ApiCall, ApiClient } from './api-client.js';
import { ApiError } from './api-error.js';

export interface RetryTimes {
  readonly tries: number;
  readonly firstMs: number;
  /** Also limits the server's Retry-After. */
  readonly maxMs: number;
}

const TIMES: RetryTimes = { tries: 4, firstMs: 250, maxMs: 10_000 };

/** Whether a retry may succeed: after a 429, a 5xx or no response. */
export function isTransient(error: unknown): boolean {
  return !(error instanceof ApiError) || error.status === 429 || error.status >= 500;
}

export interface RetriedAnswer<T> {
  readonly status: number;
  readonly value: T;
  /** An earlier attempt failed, but may have taken effect. */
  readonly isRepeat: boolean;
}

/**
 * Retries transient failures, after the server's Retry-After or with back-off. Throws the last error, and rejects at
 * once when the signal aborts.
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
      if (!isTransient(error) || tried >= tries) throw error;
      const retryAfterMs = error instanceof ApiError ? error.retryAfterMs : undefined;
      const waitMs = retryAfterMs ?? backoffMs({ firstMs, maxMs, jitter: true }, tried);
      await delay(Math.min(waitMs, maxMs), undefined, { signal: call.signal });
    }
  }
}
