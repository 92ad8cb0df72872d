// What objects lose if one configuration replaces another (docs/guides/configure.md#a-change-that-loses-routes).
import { setTimeout as delay } from 'node:timers/promises';
import { newlyQuarantined, previouslyServed } from '../../reconcile/newly-quarantined.js';
import { refKey, refLabel } from '../../render/protocol/keys.js';
import type { ObjectRef, QuarantineEntry } from '../../render/protocol/objects.js';
import { NO_LOSSES, type RouteLoss, type RouteLosses } from '../../render/protocol/traffic.js';
import type { Iteration } from './iteration.js';

export interface Loss {
  /** The first few, and the number of the others. */
  readonly objects: string;
  /** Its first line names them too. Each further line has the cause for one. */
  readonly message: string;
}

interface Loser {
  readonly object: ObjectRef;
  readonly cause: string;
}

const LISTED = 3;
/** The watches of two iterations deliver a change at slightly different times. */
const WATCH_DELAY_MS = 1_000;
const POLL_MS = 100;

/**
 * Undefined if `next` serves all that `old` does. Without `old`, any object in quarantine counts. Rejects if a render
 * thread is lost, or if the signal aborts.
 * @param onIncomplete Called if there may be a loss that was not found.
 */
export async function lossOf(
  next: Iteration,
  old: Iteration | undefined,
  signal: AbortSignal,
  onIncomplete: () => void,
): Promise<Loss | undefined> {
  const { losses, isComplete } = old === undefined ? NO_LOSSES : await lastingLosses(next, old, signal);
  const quarantined = await quarantineLosses(next, old);
  // The reason for a quarantine comes last, so that it replaces its symptoms.
  const losers = [
    ...losses.map(({ object, route, summary }) => ({ object, cause: `${route}: ${summary}` })),
    ...quarantined.map((entry) => ({ object: entry, cause: entry.reason })),
  ];
  if (losers.length > 0) return describe(losers, losses.length > 0, isComplete);
  if (!isComplete) onIncomplete();
  return undefined;
}

async function quarantineLosses(next: Iteration, old: Iteration | undefined): Promise<readonly QuarantineEntry[]> {
  const added = newlyQuarantined(next.runtime.coordinator.quarantined, old?.runtime.coordinator.quarantined ?? []);
  // Without a root, it is unknown what the proxies serve.
  if (added.length === 0 || old?.runtime.host.rooted !== true) return added;
  return previouslyServed(added, await old.runtime.host.request('servedObjects', null));
}

/** A tenant's change that only one of the two has rendered can look like a loss, so each is confirmed. */
async function lastingLosses(next: Iteration, old: Iteration, signal: AbortSignal): Promise<RouteLosses> {
  const first = await compare(next, old);
  if (first.losses.length === 0) return first;
  await delay(WATCH_DELAY_MS, undefined, { signal });
  await Promise.all([next, old].map((iteration) => caughtUp(iteration, signal)));
  const second = await compare(next, old);
  const keyOf = ({ object, route }: RouteLoss): string => `${refKey(object)} ${route}`;
  const seen = new Set(first.losses.map(keyOf));
  return { ...second, losses: second.losses.filter((loss) => seen.has(keyOf(loss))) };
}

async function compare(next: Iteration, old: Iteration): Promise<RouteLosses> {
  const served = await old.runtime.host.request('servedTraffic', null);
  if (served === null) return NO_LOSSES;
  return (await next.runtime.host.request('routeLosses', { served })) ?? { losses: [], isComplete: false };
}

/** Waits until the changes so far are rendered, unless that fails or takes longer than a render may. */
async function caughtUp({ runtime: { coordinator }, config }: Iteration, signal: AbortSignal): Promise<void> {
  const start = performance.now();
  const isBehind = (): boolean => (coordinator.behindSince ?? Infinity) < start;
  const isOverdue = (): boolean => performance.now() - start > config.render.timeoutMs;
  while (isBehind() && coordinator.renderProblem === undefined && !isOverdue())
    await delay(POLL_MS, undefined, { signal });
}

function describe(losers: readonly Loser[], hasRoutes: boolean, isComplete: boolean): Loss {
  const causes = new Map(losers.map(({ object, cause }) => [refLabel(object), cause]));
  const listed = [...causes.keys()].sort().slice(0, LISTED);
  const objects = listed.join(', ') + (causes.size > LISTED ? ` and ${causes.size - LISTED} more` : '');
  const count = `${isComplete ? '' : 'at least '}${causes.size} ${causes.size === 1 ? 'object' : 'objects'}`;
  const effect = hasRoutes ? 'would lose routes' : 'would not be served any more';
  const details = listed.map((label) => `${label}: ${causes.get(label)}`);
  return { objects, message: [`${count} ${effect}: ${objects}`, ...details].join('\n') };
}
