import type { AdmissionSettings } from '../config/render-config.js';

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
