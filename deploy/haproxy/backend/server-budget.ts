// Endpoints are not reviewed and change at any time. So an object with too many gets a subset of them instead of a fault.
import { sortBy } from 'rendergate';
import { listOf } from '../common/fields.js';
import { type Instance, warn } from '../common/instance.js';
import type { EndpointSlice } from '../common/kubernetes.js';
import type { Upstream } from './model.js';
import { MAX_SERVERS } from './servers.js';

/** What the servers of one object can take of `separateLimit`. */
export const SERVERS_LENGTH = 950000;
/** The words of a server line besides its name, address and options. */
const LINE_OVERHEAD = 32;
// Each port of a Service repeats its endpoints. After this many, a backend reads only its first EndpointSlices.
const MAX_EXAMINED = 100000;
const ENDPOINTS_AFTERWARDS = 500;

interface ServerBudget<I> {
  /** The instance to look up the next servers with. */
  reader(): I;
  add(upstream: Upstream): void;
  /** `maxLength` is the number of characters that are left for server lines. */
  finish(maxLength?: number): void;
}

/** Shares the servers that one object can have among its backends. It replaces the `servers` of what it is given. */
export function serverBudget<I extends Instance>(instance: I): ServerBudget<I> {
  const upstreams: Upstream[] = [];
  let examined = 0;
  let held = 0;
  let share = Infinity;

  const trim = (maxLength: number) => {
    share = Math.min(share, fairShare(upstreams, maxLength));
    for (const upstream of upstreams) upstream.servers = stableSubset(upstream.servers, share);
    held = upstreams.reduce((sum, { servers }) => sum + servers.length, 0);
  };

  return {
    reader: () => (examined > MAX_EXAMINED ? withFirstSlices(instance) : instance),

    add(upstream) {
      upstreams.push(upstream);
      examined += upstream.servers.length;
      held += upstream.servers.length;
      if (held > 4 * MAX_SERVERS) trim(Infinity);
    },

    finish(maxLength = SERVERS_LENGTH) {
      trim(maxLength);
      if (share === Infinity) return;
      warn(instance, 'TooManyEndpoints', `too many endpoints, so each backend uses ${share} at most; split the object`);
    },
  };
}

/** The most servers that each backend can keep, and at least one. Backends with fewer leave the rest to the others. */
function fairShare(upstreams: Upstream[], maxLength: number): number {
  const sizes = upstreams.map(({ servers, options }) => ({
    count: servers.length,
    line:
      servers.reduce((longest, { name, address }) => Math.max(longest, name.length + address.length), 0) +
      String(options).length +
      LINE_OVERHEAD,
  }));
  const fits = (share: number) =>
    sizes.reduce((sum, { count }) => sum + Math.min(count, share), 0) <= MAX_SERVERS &&
    sizes.reduce((sum, { count, line }) => sum + Math.min(count, share) * line, 0) <= maxLength;
  if (fits(Infinity)) return Infinity;
  let [low, high] = [1, MAX_SERVERS];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (fits(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

/**
 * The servers with the lowest hashes, in their given order. One more or one fewer endpoint replaces at most one of them,
 * and unlike the lowest addresses, they are not all on the same nodes.
 */
export function stableSubset<T extends { address: string }>(servers: T[], count: number): T[] {
  if (servers.length <= count) return servers;
  const hashed = servers.map((server) => ({ server, hash: hashOf(server.address) }));
  const chosen = new Set(sortBy(hashed, ({ hash }) => hash).slice(0, count));
  return hashed.filter((one) => chosen.has(one)).map(({ server }) => server);
}

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

function withFirstSlices<I extends Instance>(instance: I): I {
  const { endpointslices } = instance.resources;
  const get = (...key: string[]) => firstSlices(endpointslices.get(...key));
  return { ...instance, resources: { ...instance.resources, endpointslices: { ...endpointslices, get } } };
}

/** Slices with other ports are counted apart, so that every port keeps endpoints. */
function firstSlices(slices: readonly EndpointSlice[]): EndpointSlice[] {
  const counts = new Map<string, number>();
  return slices.filter(({ addressType, endpoints, ports }) => {
    const key = [addressType, ...listOf(ports).map((port) => port?.name)].join();
    const count = counts.get(key) ?? 0;
    if (count >= ENDPOINTS_AFTERWARDS) return false;
    counts.set(key, count + listOf(endpoints).filter((one) => one?.conditions?.ready !== false).length);
    return true;
  });
}
