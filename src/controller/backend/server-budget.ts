// Endpoints are not reviewed and change at any time. So an object with too many gets a subset of them instead of a fault.
import { listOf } from '../common/fields.js';
import { type Instance, warn } from '../common/instance.js';
import type { EndpointSlice } from '../common/kubernetes.js';
import { largest } from '../common/search.js';
import type { Server, Upstream } from './model.js';
import { MAX_SERVERS } from './servers.js';
import { stableSubset } from './subset.js';

// Each port of a Service repeats its endpoints. After this many, a backend reads only its first EndpointSlices.
const MAX_EXAMINED = 100000;
const ENDPOINTS_AFTERWARDS = 500;

export interface ServerBudget {
  /** The instance to look up the next servers with. */
  reader(): Instance;
  /** Returns its argument. */
  add(upstream: Upstream): Upstream;
  /** Leaves the upstreams at most `total` servers, and warns if they had more. A later call can raise the limit. */
  limit(total: number): void;
}

/** Shares the servers that one object can have among its backends. It replaces the `servers` of what it is given. */
export function serverBudget(instance: Instance): ServerBudget {
  const candidates = new Map<Upstream, Server[]>();
  let examined = 0;
  let held = 0;
  let maxShare = Infinity;

  const trim = (total: number): number => {
    const share = Math.min(maxShare, fairShare([...candidates.values()], total));
    for (const [upstream, servers] of candidates) upstream.servers = stableSubset(servers, share);
    return share;
  };

  return {
    reader: () => (examined > MAX_EXAMINED ? withFirstSlices(instance) : instance),

    add(upstream) {
      candidates.set(upstream, upstream.servers);
      examined += upstream.servers.length;
      held += upstream.servers.length;
      if (held <= 4 * MAX_SERVERS) return upstream;
      // This bounds the memory.
      maxShare = trim(MAX_SERVERS);
      for (const one of candidates.keys()) candidates.set(one, one.servers);
      held = [...candidates.values()].flat().length;
      return upstream;
    },

    limit(total) {
      const share = trim(total);
      if (share === Infinity) return;
      warn(instance, 'TooManyEndpoints', `too many endpoints, so each backend uses ${share} at most; split the object`);
    },
  };
}

/** The most servers that each backend can keep, and at least one. Backends with fewer leave the rest to the others. */
function fairShare(lists: Server[][], total: number): number {
  const fits = (share: number): boolean => lists.reduce((sum, { length }) => sum + Math.min(length, share), 0) <= total;
  return fits(Infinity) ? Infinity : largest(1, total, fits);
}

function withFirstSlices(instance: Instance): Instance {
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
