// Rate limits use the generic cell rate algorithm (GCRA). A tag of the stick table holds the time at which the client's
// bucket is empty.
import type { RateLimit } from './model.js';

// Time is counted in millionths of a limit's period. The largest burst must fit in a 32-bit tag.
const TICKS = 1_000_000;

interface Bucket {
  tag: number;
  seconds: number;
  status: number;
  /** Each accepted request moves the time by this much. */
  interval: number;
  /** A request is refused while the time is more than this ahead. */
  tolerance: number;
  /** Time wraps around, so a backlog above this is a time in the past. */
  maxBacklog: number;
}

export function bucketsOf(rates: RateLimit[]): Bucket[] {
  return rates.flatMap(({ max, seconds, burst, status }) => {
    const interval = Math.floor(TICKS / max);
    if (interval === 0) return [];
    // Without some slack, a burst of 1 would refuse a client that keeps to the rate but has jitter.
    const tolerance = Math.floor(Math.max(burst - 1, 0.25) * interval);
    return [{ tag: seconds === 1 ? 0 : 1, seconds, status, interval, tolerance, maxBacklog: tolerance + 2 * TICKS }];
  });
}

/** How long the stick table must remember an idle client. */
export function expireSeconds(buckets: Bucket[]): number {
  return Math.max(10, ...buckets.map(({ maxBacklog, seconds }) => Math.ceil(maxBacklog / TICKS) * seconds));
}
