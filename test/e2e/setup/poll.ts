import { setTimeout } from 'node:timers/promises';
import { until } from '../../support/until.js';

const PAUSE_MS = 250;

/** As `until`, for a condition that runs kubectl or lists many objects. The pause leaves the processor to the server. */
export function poll(condition: () => boolean | Promise<boolean>, limitMs?: number, what?: string): Promise<void> {
  return until(async () => (await condition()) || setTimeout(PAUSE_MS, false), limitMs, what);
}
