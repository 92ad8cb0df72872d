// The JSON of `rendergate status` (docs/guides/status.md).
import type { ConfigRevision } from '../../app/iterations/config-revision.js';
import type { RecordedDenial } from '../../cluster/status/denial-event.js';
import type { Grants } from '../../config/shipped-contract.js';
import type { RouteState } from '../../render/protocol/route-report.js';

export interface Problem {
  /** Such as "Ingress shop/web" or "Pod rendergate-haproxy-7d9f". */
  readonly subject: string;
  /** Such as "quarantined", "stale" or "configuration refused". */
  readonly type: string;
  readonly cause: string;
  readonly fix: string;
}

export interface PodStatus {
  readonly name: string;
  readonly ready: boolean;
  readonly restarts: number;
}

export interface ServerStatus extends PodStatus {
  readonly leader: boolean;
  /** What the server says about the configuration that it uses. */
  readonly configuration: string | undefined;
  /** How far it is with the configuration that is stored in the cluster. */
  readonly newest: ConfigRevision | undefined;
}

export interface ProxyStatus extends PodStatus {
  readonly haproxyVersion: string | undefined;
  readonly state: 'current' | 'stale' | 'unknown';
}

export interface FollowerStatus {
  readonly name: string;
  readonly state: 'current' | 'stale';
}

export interface CertificateStatus {
  readonly secret: string;
  /** RFC 3339. */
  readonly expires: string;
}

export interface StatusReport {
  /** Of the install. */
  readonly namespace: string;
  /** The only namespace that the report is about. It has no servers and proxies then. */
  readonly scope?: string;
  readonly configuration: { readonly source: string | undefined; readonly published: string | undefined };
  readonly servers: readonly ServerStatus[];
  readonly proxies: readonly ProxyStatus[];
  /** Only for an install without HAProxy: the followers that are connected to the leader. */
  readonly followers?: readonly FollowerStatus[];
  readonly routes: Readonly<Partial<Record<RouteState, number>>>;
  readonly expiringCertificates: readonly CertificateStatus[];
  /** Only for a whole install with HAProxy. In the form of `hostOwnership.grants`. */
  readonly adoptedHosts?: Grants;
  /** The newest first. */
  readonly denials: readonly RecordedDenial[];
  readonly problems: readonly Problem[];
  /** Risks that cost nothing yet. They do not change the exit code. */
  readonly warnings: readonly Problem[];
  /** What could not be seen. */
  readonly gaps: readonly string[];
}

/** A part of the report, and the problems found in it. */
export interface Findings<T> {
  readonly items: readonly T[];
  readonly problems: readonly Problem[];
  readonly warnings: readonly Problem[];
}
