// Retries, and the time that all attempts of a request may take.
import type { ExtraContext } from '../../common/settings.js';
import { millisecondsOf } from '../../values/durations.js';

export interface Retries {
  /** The attempts after the first one. */
  count: number;
  /** What is retried besides failed connections and empty responses. Without it, the proxy's default applies. */
  on?: { codes: number[]; timeout: boolean; invalid?: boolean; skipsEmpty?: boolean } | undefined;
  /** The frontend lets HAProxy repeat requests of every method, not only GET, HEAD and OPTIONS. */
  isAnyMethod?: boolean;
}

export const MAX_RETRIES = 5;

/** A request that has not reached a server by then gets a 504 instead of a 503. */
export interface Deadline {
  milliseconds: number;
  /** An attempt that waits for its response ends at the deadline too. This needs deadline.lua. */
  cancelsAttempt: boolean;
}

/** In the name of a route's backend, it precedes the milliseconds for which a gRPC client may be silent. */
export const IDLE_MARKER = ':idle:';

/** The values of `defaults common`, with the operator's changes. Timeouts are in milliseconds. */
export function proxyDefaults({ defaults = {} }: ExtraContext): { retries: number; connect: number; queue: number } {
  const read = (name: string, shipped: number): number => millisecondsOf(defaults?.[name]) ?? shipped;
  return { retries: read('retries', 3), connect: read('timeout connect', 5000), queue: read('timeout queue', 10000) };
}

/** Whether the operator has replaced some of HAProxy's error pages. */
export function hasOwnErrorPages({ defaults }: ExtraContext): boolean {
  return Object.keys(defaults ?? {}).some((name) => /^(errorfile|errorloc|http-error)/.test(name));
}

declare module '../../backend/model.js' {
  interface Policy {
    retries?: Retries | undefined;
    deadline?: Deadline | undefined;
  }
  interface FeatureSnippets {
    'backend-retries': Retries;
    'backend-deadline': Deadline;
  }
}
