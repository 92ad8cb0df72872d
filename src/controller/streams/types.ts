import type { ServiceRef } from '../backend/model.js';
import type { Rank } from '../common/cells.js';
import type { Copy } from '../routes/copies.js';
import type { Attachment, RouteFindings } from '../routes/types.js';

/** A validated TLSRoute or TCPRoute. */
export type StreamPlan = {
  /** As `routeRank` returns it. Among routes with the same hostname on a listener, the smallest rank wins. */
  rank: Rank;
  listeners: StreamListener[];
  /** Those that the listeners use. */
  splits: Split[];
};

/** A programmed listener that serves the route. */
export type StreamListener = {
  id: string;
  name: string;
  /** The indexes of the attachments that select it. */
  parents: number[];
  /** The route's hostnames that overlap the listener's. `*` is any. */
  hostnames: string[];
  /** The listener's own, or `*`. A connection to a TCP listener has none. */
  hostname?: string;
  /** The name of a `Split`. */
  split: string;
};

/** How a listener's connections reach the Services. A BackendTLSPolicy applies unless they are passed through. */
export type Transport = Copy & { isPassthrough?: true };

/** How the connections of one transport are divided among the backends. */
export type Split = Transport & {
  name: string;
  /** The weight of the connections that are rejected, and why they are. */
  rejected?: { weight: number; cause: string };
  backends: { name: string; service: ServiceRef; weight: number }[];
};

/** What the status reports, apart from the outcome of the claims. */
export type StreamReport = { attachments: Attachment[]; findings: RouteFindings };

declare module '../common/cells.js' {
  interface RoutesCells {
    /** Of TLSRoutes and TCPRoutes, by `routeId`. */
    'stream-plan': StreamPlan;
    'stream-report': StreamReport;
    /** The claims to a hostname on a listener, by `hostKey`. */
    'stream-host': Rank;
  }
}
