// What an install serves for a namespace (src/render/report/README.md). A later release may only add fields.
import type { WatchedResource } from '../../config/render-config.js';
import type { AccessRule, Match, NamedObject } from './traffic.js';

/** The problems come first. `configured` stands for `serving` and `no-endpoints` if no endpoints are known. */
export const ROUTE_STATES = [
  'quarantined',
  'rejected',
  'failing',
  'no-endpoints',
  'stale',
  'pending',
  'shadowed',
  'serving',
  'configured',
] as const;

export type RouteState = (typeof ROUTE_STATES)[number];

export interface Diagnosis {
  readonly state: RouteState;
  readonly cause?: string | undefined;
  readonly fix?: string | undefined;
}

export function isProblem({ state }: Pick<Diagnosis, 'state'>): boolean {
  return ROUTE_STATES.indexOf(state) <= ROUTE_STATES.indexOf('no-endpoints');
}

export function withoutEndpoints(service: string): Diagnosis {
  const fix = "check the Service's selector and the readiness of its Pods";
  return { state: 'no-endpoints', cause: `Service ${service} has no ready endpoints`, fix };
}

/** Starts the cause of a `tlsProblem`. */
export const TLS_FAILS = 'the TLS handshake fails: ';

/** Stands for a Secret or an object that the readers of a namespace may not know. */
export const OTHER_NAMESPACE = '(other namespace)';

/** A value, or where it is in its object: the path of a string, and the start and end in that string. Null if nowhere. */
export type Withheld = string | readonly [path: readonly string[], start: number, end: number] | null;

/** The servers of a backend, in a form that stays the same while Pods come and go. */
export interface Servers {
  /** As HOST:PORT. */
  readonly addresses?: readonly string[];
  /** It has the ready endpoints of its Service with these ports. */
  readonly ports?: readonly number[];
}

export type BackendServers = Readonly<Partial<Record<'main' | 'canary', Servers>>>;

export interface ReportedRoute extends Diagnosis {
  /** The field of the object, such as spec.rules[0]. */
  readonly rule?: string | undefined;
  /** These two are absent if the object, or this rule of it, is left out of the configuration. */
  readonly entryPoint?: string | undefined;
  readonly match?: Match | undefined;
  /** `service` is "namespace/name:port". */
  readonly backends: readonly { readonly service: string; readonly weight: number; readonly servers: Servers }[];
  /** The certificate's Secret as "namespace/name", or "passthrough". */
  readonly tls?: string | undefined;
  /** Clients refuse that certificate. `state` leaves this out, because the reader can tell that one is being issued. */
  readonly tlsProblem?: ReportedFinding | undefined;
  readonly http3?: true | undefined;
  readonly access: readonly (Pick<AccessRule, 'type' | 'parent'> & {
    readonly values?: readonly Withheld[] | undefined;
  })[];
  /** Redirects, rewrites and canaries, in words. */
  readonly actions: readonly string[];
  /** A redirect or a fixed response answers all its requests. */
  readonly isAnswered?: boolean | undefined;
}

/** A warning of an object that the states of its routes do not show. */
export interface ReportedFinding {
  /** That of its Event. */
  readonly reason: string;
  /** `unserved` is a problem that leaves the object without routes. Readers show it as a row. */
  readonly severity: 'unserved' | 'problem' | 'advice';
  readonly cause: string;
  readonly fix: string;
  /** When it applies, in milliseconds since 1970. */
  readonly from?: number | undefined;
  readonly until?: number | undefined;
}

export interface ReportedObject extends Omit<NamedObject, 'namespace'> {
  /** Only an object of a `ReportSource` has these two. Annotations change the revision, but not the generation. */
  readonly generation?: number | undefined;
  readonly revision?: string | undefined;
  readonly routes: readonly ReportedRoute[];
  /** Its routes and declarations are left out. */
  readonly isTooLarge?: boolean | undefined;
  /** The end of its certificate, in milliseconds since 1970. */
  readonly expires?: number | undefined;
  readonly quarantine?: { readonly reason: string; readonly effect: string; readonly hosts: readonly string[] };
  /** The hosts that it asks for, if none of its routes is served. */
  readonly hosts?: readonly string[] | undefined;
  /** The messages of its Events, if one of its rules fails. */
  readonly warnings?: readonly string[] | undefined;
  readonly findings?: readonly ReportedFinding[] | undefined;
}

/** A kind whose objects are all in the reports, even those of other controllers. So a reader can tell which are new. */
export type ReportSource = Pick<
  WatchedResource,
  | 'alias'
  | 'apiVersion'
  | 'otherVersions'
  | 'kind'
  | 'resource'
  | 'ignoreFields'
  | 'namespaces'
  | 'labelSelector'
  | 'fieldSelector'
>;

export interface ReportedRoutes {
  readonly sources: readonly ReportSource[];
  readonly objects: readonly ReportedObject[];
}

/** A record of `declareTraffic`. Each value of its access rules and conditions is `Withheld`. */
export interface ReportedDeclaration {
  readonly kind: string;
  /** The key of the instance. */
  readonly owner: string;
  readonly record: object;
}

/** What it takes to trace a request. */
export interface ReportedTraffic {
  readonly declarations: readonly ReportedDeclaration[];
  /** The listeners and certificates of other namespaces that these routes use, without their names. */
  readonly context: readonly ReportedDeclaration[];
  /** The hosts on which other namespaces have routes too. */
  readonly sharedHosts: readonly string[];
  readonly servers: Readonly<Record<string, BackendServers>>;
}

/** One part of a namespace's report. The contents are JSON, which the main thread passes on without parsing it. */
export interface ReportPart {
  readonly namespace: string;
  readonly part: number;
  readonly parts: number;
  /** Undefined if the part no longer exists. */
  readonly content?: {
    readonly counts: { readonly routes: number; readonly problems: number };
    /** `ReportedRoutes`, without the names of other namespaces' objects. */
    readonly routes: string;
    /** The same with those names, if there are any. */
    readonly fullRoutes?: string | undefined;
    /** `ReportedTraffic`. */
    readonly traffic: string;
  };
}

export interface ReportBatch {
  readonly parts: readonly ReportPart[];
  /** This batch and the following ones have every part that exists. */
  readonly isFirst: boolean;
  /** The parts so far describe the marked root. */
  readonly isLast: boolean;
  readonly sources: readonly ReportSource[];
}

export interface ReportApi {
  /** Chooses the accepted root for the following batches. It takes no time. */
  markReports: [null, null];
  /** The next parts that may have changed. Null if no root is marked, or if the configuration declares no traffic. */
  nextReports: [{ readonly budgetMs: number }, ReportBatch | null];
  /** Starts again with the first batch of the marked root. */
  repeatReports: [null, null];
  /** Forgets the mark and what was reported. The next parts have all values and endpoints if `isLocal` is set. */
  resetReports: [{ readonly isLocal?: boolean }, null];
}
