// The part of the backend model that limits clients.
import type { RateLimit } from './buckets.js';

/** What tells clients apart. A header's name is in lower case. */
export type LimitKey = { source: 'header' | 'claim'; name: string } | { source: 'address' };

export interface ClientLimits {
  rates: RateLimit[];
  connections?: { max: number; status: number } | undefined;
  exempt?: { networks: string[]; directory: string } | undefined;
  /** Set for the limits that follow authentication. A request without the key counts under its address. */
  key?: LimitKey | undefined;
  /** All proxies count the rates together. */
  isShared?: true | undefined;
  /** The namespace whose table has the counters. Limits that are neither keyed nor shared have none. */
  namespace?: string | undefined;
  /** In a canary's backend: the main backend, whose counters it uses. */
  sharedWith?: string | undefined;
}

declare module '../../backend/model.js' {
  interface Policy {
    /** By address. They apply before authentication. */
    clientLimits?: ClientLimits | undefined;
    /** They apply after authentication, which can supply the key. */
    keyLimits?: ClientLimits | undefined;
  }
  interface FeatureSnippets {
    /** `counter` is the number of a stick counter. */
    'backend-client-limits': ClientLimits & { counter: number };
    'limit-sections': undefined;
    'limit-owners': undefined;
  }
}

declare module '../../common/cells.js' {
  interface PlanningCells {
    /** The namespaces that need a table of their own, by name. */
    'limit-namespace': string;
  }
}
