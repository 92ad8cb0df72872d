import { toJson } from 'rendergate';
import type { Rank } from '../common/cells.js';
import type { Split, StreamListener } from './types.js';

// The limits of the CRDs.
export const MAX_HOSTNAMES = 1024;
export const MAX_RULES = 16;
export const MAX_BACKEND_REFS = 16;

/** The labels after the "*". The frontend makes one lookup for each length. */
export const MAX_WILDCARD_LABELS = 10;

/** Leaves room for the servers in the size limit for backends. */
export const MAX_SOURCE_RANGES = 10000;

/** Keeps the plan, the claims and the map entries of a route within render.maxInstanceBytes. */
const MAX_LENGTH = 850000;
const OVERHEAD = 60;

/** The listeners and hostnames that fit, in their order. Other objects decide how many listeners a route has. */
export function fittingListeners(listeners: StreamListener[], splits: Split[], rank: Rank): StreamListener[] {
  const unused = new Map(splits.map((split) => [split.name, toJson(split).length]));
  let room = MAX_LENGTH;
  return listeners.flatMap((listener) => {
    const { id, name, split } = listener;
    room -= id.length + name.length + split.length + 3 * OVERHEAD + (unused.get(split) ?? 0);
    unused.delete(split);
    const perHostname = id.length + Math.max(2 * rank.length, split.length) + OVERHEAD;
    const hostnames = listener.hostnames.filter((hostname) => (room -= 2 * hostname.length + perHostname) >= 0);
    return hostnames.length > 0 ? [{ ...listener, hostnames }] : [];
  });
}
