import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import { NEXT_CONFIG_LINK } from './prepare-reload.js';

/** After this time a reload is tried anyway, and reports what is wrong. */
const LIMIT_MS = 30_000;
const POLL_MS = 25;

/**
 * Returns a function that waits while HAProxy starts: while start-haproxy.sh is loading it and, in the first call only,
 * until the master socket exists. HAProxy cannot start before the first publication, so its absence is no fault yet.
 */
export function startAwaiter(
  socket: string,
  log: Pick<Logger, 'info'>,
  limitMs = LIMIT_MS,
): (signal: AbortSignal) => Promise<void> {
  let isFirst = true;
  const isStarting = (): boolean => existsSync(socket + NEXT_CONFIG_LINK) || (isFirst && !existsSync(socket));
  return async (signal) => {
    const deadline = performance.now() + limitMs;
    if (isStarting()) log.info({ socket }, 'waiting for HAProxy to start');
    while (isStarting() && performance.now() < deadline) await delay(POLL_MS, undefined, { signal });
    isFirst = false;
  };
}
