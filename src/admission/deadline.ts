import type { AdmissionSettings } from '../config/render-config.js';
import { orTimeout, unlessAborted } from '../util/limited-signal.js';

/** What the HTTP request says about the time for its review. */
export interface ReviewTimes {
  /** The value of `?timeout=`. */
  readonly timeout: string | undefined;
  /** `performance.now()` of the request's headers. */
  readonly receivedAt: number;
  /** Aborts when the caller has gone. */
  readonly signal: AbortSignal;
}

export interface Deadline {
  /** `performance.now()` of the end of the budget. */
  readonly deadline: number;
  readonly signal: AbortSignal;
}

/** A timeout of `1s` may have almost run out, but a review still needs some time. */
const SHORTEST_BUDGET_MS = 500;

/**
 * The time for a review, in milliseconds from the arrival of its headers. The API server rounds `?timeout=` up to a whole
 * second, so up to one second less may be left. Without a valid value, the configured budget applies.
 */
export function budgetOf(
  timeout: string | undefined,
  settings: Pick<AdmissionSettings, 'budgetMs' | 'marginMs'>,
): number {
  const seconds = secondsOf(timeout);
  if (seconds === undefined) return settings.budgetMs;
  const left = Math.max(SHORTEST_BUDGET_MS, (seconds - 1) * 1000 - settings.marginMs);
  return Math.min(left, settings.budgetMs);
}

/** Go's durations, as the API server prints them: `10s`, `1m30s`, `1.5s`, `500ms`. */
function secondsOf(text: string | undefined): number | undefined {
  if (text === undefined || !/^(\d+(\.\d+)?(h|ms|m|s))+$/.test(text)) return undefined;
  let seconds = 0;
  for (const [, amount, , unit] of text.matchAll(/(\d+(\.\d+)?)(h|ms|m|s)/g))
    seconds += Number(amount) * (UNITS[unit ?? 's'] ?? 1);
  return seconds > 0 ? seconds : undefined;
}

const UNITS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 0.001 };

/** Time for a step that is stopped at the deadline to report that. */
const GRACE_MS = 50;

/** Whether the work ends before the request has to be answered. */
export function endsInTime(request: Deadline, work: Promise<unknown>): Promise<boolean> {
  return withinDeadline({ ...request, deadline: request.deadline + GRACE_MS }, () => work.then(() => true));
}

/** The result of the work, or false at the review's deadline. */
export async function withinDeadline(
  { signal, deadline }: Deadline,
  work: (signal: AbortSignal) => Promise<boolean>,
): Promise<boolean> {
  const limit = orTimeout(signal, deadline - performance.now());
  const result = work(limit);
  return (await unlessAborted(result, limit)) && (await result);
}
