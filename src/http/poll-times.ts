// When a URL is fetched again.
import type { HttpSettings } from '../config/render-config.js';
import { backoffMs } from '../util/backoff.js';
import { type Fetched, MAX_RETRY_AFTER_MS } from './fetch-text.js';
import type { WatchedUrl } from './watched-url.js';

/** After a failure, the delay starts here and doubles up to the origin's interval. */
const FIRST_RETRY_MS = 1_000;
/** The pauses after a 429 that does not say how long to wait. */
const THROTTLED = { firstMs: 15_000, maxMs: MAX_RETRY_AFTER_MS };
const RARE_INTERVAL_MS = 5 * 60_000;

/** The time until the URL's next turn. Without `fetched`, it has skipped this one. */
export function pauseMs({ origins }: HttpSettings, url: WatchedUrl, fetched?: Fetched): number {
  const intervalMs = origins[originOf(url)]?.intervalMs ?? FIRST_RETRY_MS;
  if (fetched?.kind !== 'failed') return withJitter(intervalMs);
  if (url.throttles > 0) {
    const askedMs = fetched.retryAfterMs ?? withJitter(backoffMs(THROTTLED, url.throttles));
    return Math.max(withJitter(intervalMs), askedMs);
  }
  const retryMs = backoffMs({ firstMs: FIRST_RETRY_MS, maxMs: intervalMs }, url.failures);
  return Math.max(withJitter(retryMs), fetched.retryAfterMs ?? 0);
}

/** A rare URL takes every turn while a persistent one of its origin is out of date, because it may say where that has moved. */
export function skipsTurn(url: WatchedUrl, persistentUrls: () => readonly WatchedUrl[]): boolean {
  if (url.need.isRare !== true || !url.isCurrent) return false;
  if (performance.now() - url.fetchedAt >= RARE_INTERVAL_MS) return false;
  const neighbors = persistentUrls().filter((other) => originOf(other) === originOf(url));
  return neighbors.every(({ isCurrent, throttles }) => isCurrent || throttles > 0);
}

/** Adds 10% of jitter either way, so that URLs and replicas do not fetch at the same time. */
export function withJitter(delayMs: number): number {
  return delayMs * (0.9 + Math.random() / 5);
}

function originOf({ need }: WatchedUrl): string {
  return new URL(need.url).origin;
}
