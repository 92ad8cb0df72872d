// The backend model. The front ends translate their objects into it, and proxy/backends.eta prints it.
// Its values are validated. It knows no annotation and no filter.
import type { SafeText } from 'rendergate';
import type { IpFamily } from '../common/ip-family.js';
import type { ParentRules } from './parent-rules.js';

export interface Backend {
  name: string;
  policy: Policy;
  /** Without it, the backend redirects, or answers 403 or 500. */
  upstream?: Upstream | undefined;
  /** The rules of the Gateway and of the ListenerSet, in this order. They come before those of `policy`. */
  parents?: ParentRules[] | undefined;
}

/** One word that HAProxy evaluates for each request, such as %[var(txn.host)]. */
export type LogFormat = SafeText;

/** A Service port. */
export interface Target {
  namespace: string;
  service: string;
  port: number | string;
  /** The number of the Service port, if `port` refers to it in another way. */
  servicePort?: number;
  /** The full name that the externalName stands for. */
  externalHost?: string;
  /** Whether an externalName that is an IP address may be used. Unset if none may. */
  allowsAddress?: boolean;
}

export type Scheme = 'http' | 'https';

export interface Upstream {
  target: Target;
  servers: Server[];
  /** The Service that the servers belong to, if it answers in place of the target. */
  substitute?: Target;
  /** The addresses of terminating Pods that still serve, and that `servers` leaves out because others are ready. */
  draining?: string[] | undefined;
  /** The protocol and TLS options of each server, with a leading space. */
  options: SafeText;
  /** Set if the servers speak HTTP/2. */
  http2Scheme?: Scheme | undefined;
  /** WebSockets reach these HTTP/2 servers over HTTP/1.1. */
  hasHttp1WebSockets?: true | undefined;
  /** The name that a BackendTLSPolicy verifies. */
  verifiedName?: string;
  /** The Service's cluster IP and port. It takes the requests while all servers are ejected. */
  clusterAddress?: string | undefined;
  /** Takes the place of the cluster IP or the repeated endpoint. */
  lastResort?: Server | undefined;
  /** Why it cannot have servers. A Service without endpoints is no such problem. */
  problem?: string | undefined;
  /** The problem is that its Service does not exist. */
  isMissing?: true | undefined;
}

export interface Server {
  name: string;
  address: string;
  /** Set for an ExternalName Service: the address family to resolve its name to. */
  resolvePrefer?: IpFamily;
  /** That name is of a Service that the namespace may reach, so `destinations.deniedNetworks` does not apply. */
  isInCluster?: true | undefined;
  id?: number;
  /** The IP address is not that of a Pod, so a proxy keeps using it while the endpoints are unconfirmed. */
  isFixed?: boolean;
}

/** What a backend does to requests. Each feature adds its own fields, with `declare module`. */
export interface Policy {
  /** Set for the rules of a Gateway or ListenerSet. Their ACLs and variables must not mix with those that follow. */
  parentKind?: 'gateway' | 'listenerset' | undefined;
  /** The `balance` directive. */
  balance?: SafeText | undefined;
  timeouts?: Timeouts | undefined;
  /** An access rule cannot be enforced. Every request gets a 403, and only `balance` and `timeouts` apply. */
  blocked?: boolean | undefined;
  responseHeaders?: HeaderChange[] | undefined;
  /** The paths that lead to the backend, in the frontend's order. Rewrites refer to them by index. */
  paths?: PathPattern[] | undefined;
  requestHeaders?: HeaderChange[] | undefined;
  /** The request headers that authentication sets, in lower case. No client's value for them may have an effect. */
  verifiedHeaders?: string[] | undefined;
  /** Without an upstream, gRPC calls get UNAVAILABLE instead of a 500. */
  isGrpc?: true | undefined;
  /** Without an upstream, the requests that no rule answers get a 404 instead of a 500. */
  isUnrouted?: true | undefined;
}

/** In HAProxy's syntax, such as 90s. */
export type Timeouts = Partial<Record<'server' | 'connect' | 'queue' | 'tunnel', string | undefined>>;

export interface HeaderChange {
  action: 'set' | 'add' | 'del';
  name: string;
  /** A string is literal text. */
  value?: string | LogFormat;
  /** The value is computed before any rewrite or change. If it is empty, the change does nothing. */
  isSaved?: boolean;
  /** Removes every header whose name starts with `name`. */
  isPrefix?: boolean;
  /** The other fields restrict a change of the response. This one leaves out the proxy's own responses and headers. */
  isUpstreamOnly?: boolean;
  statuses?: number[] | undefined;
  hosts?: string[] | undefined;
  /** Indexes in `Policy.fixedResponses`. The change applies only to these responses, or to all others. */
  fixedResponses?: { indexes: number[]; isExcluded?: boolean } | undefined;
}

export interface PathPattern {
  /** Undefined if every host that leads to the backend has this path. */
  host: string | undefined;
  /** For the decoded path. */
  pattern: string;
}

/** How to verify a server. `name` is sent as SNI, and the certificate must be valid for it. */
export type BackendTls = { caFile: string; name: string };

/** Stands for a Gateway's client certificate in the names of backends and files. */
export type ClientIdentity = string;

export type ServiceRef = { namespace: string; name: string; port: number; tls?: BackendTls };

/** The arguments of the features' templates, by the name of the file. Each feature adds its own. */
export interface FeatureSnippets {}

type SnippetCall = { [Name in keyof FeatureSnippets]: { snippet: Name; args: FeatureSnippets[Name] } };

/** A part of a backend's section: a template, the action of one `http-request` rule, or whole lines. */
export type Rule =
  /** With `isSeparate`, other objects decide its size, so it counts toward the separate limit. */
  (SnippetCall[keyof FeatureSnippets] & { isSeparate?: boolean }) | { request: SafeText } | { lines: SafeText };
