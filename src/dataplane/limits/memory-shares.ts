/** Decides who holds a proxy's memory, and who has to give way (docs/guides/sizing.md#memory-for-traffic). */
import { groupBy } from '../../util/group-by.js';
import type { BlockedStream, Direction, Streams } from './streams.js';

/** Shares of the container's memory limit. */
const SHARED_LIMIT = 0.7;
const CRITICAL = 0.8;
/** Whoever holds less is not the cause of a shortage. */
const SMALL_HOLDING = 0.02;
/** The size of a worker is only an estimate, so traffic keeps a part of the memory whatever it says. */
const MOST_FOR_WORKERS = 0.5;
/** A holder may have this many times what is still free below the shared limit, as for connections. */
const SHARE_FACTOR = 4;

/** What the kernel holds in the two sockets of a blocked stream. HAProxy cannot report it. */
const SOCKET_BYTES = 300 * 1024;
/** A blocked stream has at least one buffer of 48 kB, so the pools are at least this part of what traffic holds. */
const LEAST_IN_POOLS = 1 / 7;

/** The parts of the pools that streams have, in buffers. */
const WEIGHTS = { moving: 0.1, blocked: 3, window: 100 } as const;

export interface Holding extends BlockedStream {
  readonly bytes: number;
}

export interface MemoryUse<Held extends Holding> {
  readonly limit: number;
  /** What the workers take without traffic. */
  readonly workerBytes: number;
  readonly poolBytes: number;
  readonly holdings: readonly Held[];
}

/** A namespace whose uploads hang still serves its pages, so each direction is judged apart. */
export interface Holder {
  readonly namespace: string;
  readonly direction: Direction;
  readonly bytes: number;
}

/** Whether the streams have to be listed, which is slow. */
export function mayBeScarce({ limit, workerBytes, poolBytes }: Omit<MemoryUse<Holding>, 'holdings'>): boolean {
  const forTraffic = SHARED_LIMIT * limit - Math.min(workerBytes, MOST_FOR_WORKERS * limit);
  return poolBytes / LEAST_IN_POOLS > (forTraffic * SHARE_FACTOR) / (SHARE_FACTOR + 1);
}

/**
 * Divides a worker's pools among its streams. `windows` counts the HTTP/2 and HTTP/3 uploads of each namespace, which
 * can fill the window of their connection.
 */
export function holdingsOf(
  { count, blocked }: Streams,
  poolBytes: number,
  windows: ReadonlyMap<string, number>,
): Holding[] {
  const windowsLeft = new Map(windows);
  const clients = new Set<string>();
  const weighed = blocked.map((stream) => {
    const left = windowsLeft.get(stream.namespace) ?? 0;
    if (stream.direction === 'downloads' || left === 0 || clients.has(stream.client))
      return { stream, weight: WEIGHTS.blocked };
    windowsLeft.set(stream.namespace, left - 1);
    clients.add(stream.client);
    return { stream, weight: WEIGHTS.window };
  });
  const total = weighed.reduce((sum, { weight }) => sum + weight, (count - blocked.length) * WEIGHTS.moving);
  return weighed.map(({ stream, weight }) => ({ ...stream, bytes: (poolBytes * weight) / total + SOCKET_BYTES }));
}

function trafficBytes({ poolBytes, holdings }: MemoryUse<Holding>): number {
  return poolBytes + holdings.length * SOCKET_BYTES;
}

function usedBytes(use: MemoryUse<Holding>): number {
  return Math.min(use.workerBytes, MOST_FOR_WORKERS * use.limit) + trafficBytes(use);
}

/** Those whose further transfers are refused. */
export function holdersAboveShare(use: MemoryUse<Holding>): readonly Holder[] {
  const share = SHARE_FACTOR * (SHARED_LIMIT * use.limit - usedBytes(use));
  const holders = holdersOf(use.holdings);
  const largest = holders.reduce((most, { bytes }) => Math.max(most, bytes), 0);
  // A flood can overshoot the shared limit, and that must not cost those who hold much less.
  const least = Math.max(share, largest / SHARE_FACTOR, SMALL_HOLDING * use.limit);
  return holders
    .filter(({ bytes }) => bytes > least)
    .map(({ namespace, direction, bytes }) => ({ namespace, direction, bytes }));
}

/** Transfers can block after they were admitted. Before the kernel kills the proxy, the largest holder loses some. */
export function streamsToEnd<Held extends Holding>(use: MemoryUse<Held>): readonly Held[] {
  const holders = holdersOf(use.holdings);
  if (usedBytes(use) < CRITICAL * use.limit || holders.length === 0) return [];
  // If most of the memory has no known holder, the streams of small ones would be ended in vain.
  const ownedBytes = holders.reduce((sum, { bytes }) => sum + bytes, 0);
  const sparedBytes = ownedBytes < trafficBytes(use) / 2 ? SMALL_HOLDING * use.limit : 0;
  const ended: Held[] = [];
  let excess = usedBytes(use) - SHARED_LIMIT * use.limit;
  while (excess > 0) {
    const largest = holders.reduce((one, other) => (other.bytes > one.bytes ? other : one));
    const stream = largest.streams.pop();
    if (stream === undefined || largest.bytes <= sparedBytes) break;
    ended.push(stream);
    largest.bytes -= stream.bytes;
    excess -= stream.bytes;
  }
  return ended;
}

interface Account<Held> extends Omit<Holder, 'bytes'> {
  bytes: number;
  /** The largest comes last. */
  readonly streams: Held[];
}

function holdersOf<Held extends Holding>(holdings: readonly Held[]): Account<Held>[] {
  const groups = groupBy(holdings, ({ namespace, direction }) => `${namespace} ${direction}`);
  return [...groups.values()].flatMap((group) => {
    const streams = group.toSorted((one, other) => one.bytes - other.bytes);
    const { namespace = '', direction = 'uploads' } = streams[0] ?? {};
    const bytes = streams.reduce((sum, stream) => sum + stream.bytes, 0);
    return namespace === '' ? [] : [{ namespace, direction, bytes, streams }];
  });
}
