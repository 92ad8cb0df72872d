import { setTimeout as delay } from 'node:timers/promises';
import type { ApiCall, ApiClient } from './api-client.js';
import { ApiError } from './api-error.js';

/** A mistaken header must not stop updates for long. */
const MAX_PAUSE_MS = 60_000;

/** A client that sends no call until the last Retry-After has passed. It does not retry: its caller does. */
export function honorRetryAfter(client: Pick<ApiClient, 'json'>): Pick<ApiClient, 'json'> {
  let pausedUntil = 0;
  return {
    async json<T>(call: ApiCall): Promise<T> {
      const pauseMs = pausedUntil - performance.now();
      if (pauseMs > 0) await delay(pauseMs, undefined, { signal: call.signal });
      try {
        return await client.json<T>(call);
      } catch (error) {
        if (error instanceof ApiError && error.retryAfterMs !== undefined)
          pausedUntil = performance.now() + Math.min(error.retryAfterMs, MAX_PAUSE_MS);
        throw error;
      }
    },
  };
}
