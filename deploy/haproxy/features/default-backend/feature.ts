// While a Service has no endpoints, its backend can have the servers of another. The rules must be the same in both
// states, or an endpoint change would reload HAProxy. So they test a marker: a backend that gets no requests, and has a
// server only while the fallback is in use.
import type { Backend, LogFormat, Server, Target, Upstream } from '../../backend/model.js';
import { emptyUpstream } from '../../backend/upstream.js';

/** Tells a Service that answers in place of another which route the request took. */
export type RouteNames = Record<'namespace' | 'object' | 'service' | 'port', LogFormat>;

export interface Fallback {
  route: RouteNames;
}

export const MARKER_SUFFIX = ':fallback';

export type FallbackMarker = Backend & { upstream: Upstream };

/** @param inUse The servers of the fallback that the backend has. */
export function fallbackMarker(backend: string, target: Target, inUse: Server[]): FallbackMarker {
  return {
    name: backend + MARKER_SUFFIX,
    policy: {},
    upstream: { ...emptyUpstream(target), servers: inUse.slice(0, 1) },
  };
}
