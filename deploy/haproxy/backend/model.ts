// The backend model. Ingresses and routes translate their objects into it, and the templates in this directory print it.
// Its values are validated. It knows no annotation and no filter.
import type { SafeText } from 'rendergate';
import type { IpFamily } from '../common/ip-family.js';
import type { FixedResponse } from '../features/fixed-responses/model.js';
import type { ExternalAuth } from '../features/external-auth/model.js';
import type { Mirroring } from '../features/mirror/model.js';
import type { ErrorPages } from '../features/error-pages/feature.js';
import type { Fallback } from '../features/default-backend/feature.js';
import type { ResponseRewrite } from '../features/response-rewrites/replacements.js';
import type { SessionToken } from '../features/affinity/model.js';
import type { Deadline, Retries } from '../features/timeouts/model.js';

export interface Backend {
  name: string;
  policy: Policy;
  /** Without it, the backend redirects, or answers 403 or 500. */
  upstream?: Upstream | undefined;
}

/** One word that HAProxy evaluates for each request, such as %[var(txn.host)]. */
export type LogFormat = SafeText;

/** A Service port. */
export interface Target {
  namespace: string;
  service: string;
  port: number | string;
}

export interface Upstream {
  target: Target;
  servers: Server[];
  /** The protocol and TLS options of each server, with a leading space. */
  options: SafeText;
  /** The name that a BackendTLSPolicy verifies. */
  verifiedName?: string;
  /** Why it cannot have servers. A Service without endpoints is no such problem. */
  problem?: string | undefined;
}

export interface Server {
  name: string;
  address: string;
  /** Set for an ExternalName Service: the address family to resolve its name to. */
  resolvePrefer?: IpFamily;
  id?: number;
}

/** The fields are in the order in which they apply to a request. */
export interface Policy {
  /** The `balance` directive. */
  balance?: SafeText | undefined;
  timeouts?: Timeouts | undefined;
  /** An access rule cannot be enforced. Every request gets a 403, and the fields below do not apply. */
  blocked?: boolean | undefined;
  /** Drops a client's header if its name has other separators than hyphens, or than hyphens and underscores. */
  headerNames?: 'hyphens' | 'underscores' | undefined;
  /** Sets X-Scheme, X-Forwarded-Scheme, X-Request-ID and X-Original-Forwarded-*, and removes Proxy. */
  proxyHeaders?: true | undefined;
  https?: Https | undefined;
  clientCertificates?: ClientCertificateRule[] | undefined;
  /** The first one that applies answers the request. Without client certificates, they precede `https`. */
  fixedResponses?: FixedResponse[] | undefined;
  sourceRanges?: SourceRanges | undefined;
  cors?: Cors | undefined;
  responseHeaders?: HeaderChange[] | undefined;
  clientLimits?: ClientLimits | undefined;
  bodyLimit?: BodyLimit | undefined;
  basicAuth?: BasicAuth | undefined;
  externalAuth?: ExternalAuth | undefined;
  /** More checks that must pass, each after its own changes of the request. */
  furtherAuth?: { requestHeaders: HeaderChange[]; check: ExternalAuth }[] | undefined;
  /** The first one that applies answers the request. */
  redirects?: Redirect[] | undefined;
  /** Chooses the server by a consistent hash of this value. It takes precedence over `balance`. */
  hashKey?: LogFormat | undefined;
  sessionCookie?: SessionCookie | undefined;
  responseRewrites?: ResponseRewrite[] | undefined;
  fallback?: Fallback | undefined;
  errorPages?: ErrorPages | undefined;
  /** The paths that lead to the backend, in the frontend's order. Canaries and rewrites refer to them by index. */
  paths?: PathPattern[] | undefined;
  canaries?: Canary[] | undefined;
  rewrites?: Rewrite[] | undefined;
  /** Adds X-Forwarded-For before `requestHeaders`, so that they can change it. */
  addsForwardedFor?: true | undefined;
  requestHeaders?: HeaderChange[] | undefined;
  retries?: Retries | undefined;
  deadline?: Deadline | undefined;
  /** Directives that have passed the allow-list. */
  rawLines?: SafeText | undefined;
  /** Without an upstream, gRPC calls get UNAVAILABLE instead of a 500. */
  isGrpc?: true | undefined;
  mirroring?: Mirroring | undefined;
}

/** In HAProxy's syntax, such as 90s. */
export type Timeouts = Partial<Record<'server' | 'connect' | 'queue' | 'tunnel', string | undefined>>;

export interface Https {
  /** The backend is an ACME solver, and accepts only challenges. */
  acmeOnly?: boolean | undefined;
  /** Redirects all HTTP requests to HTTPS, or those for these hosts. */
  redirect?: true | string[] | undefined;
  /** With `forwarded`, the header is also set if TLS has ended at a trusted proxy. `off` opts out of extraContext.hsts. */
  hsts?: 'direct' | 'forwarded' | 'off' | undefined;
}

export interface ClientCertificateRule {
  /** The rule applies only to this host. */
  site?: string | undefined;
  /** The hosts whose handshake uses the right CA, except for `excluded`. Requests for other hosts get a 403. */
  hosts: string[];
  excluded: string[];
  verify: string;
  /** A regular expression. */
  subject: string | null;
  errorPage: string | null;
  passCertificate: boolean;
}

export interface SourceRanges {
  allow?: string[] | undefined;
  deny?: string[] | undefined;
}

export interface Cors {
  origins: string[];
  /** What "*" matches in an origin such as https://*.example.com. */
  wildcard: 'label' | 'labels';
  /** Answers the origin "*" with the request's origin. */
  reflectsOrigin: boolean;
  credentials: boolean;
  expose?: NameList | undefined;
  methods?: NameList | undefined;
  headers?: NameList | undefined;
  maxAge: number;
  /**
   * The proxy alone handles CORS: it removes the application's CORS headers and answers every preflight. Otherwise it
   * answers every OPTIONS request of an allowed origin, and forwards those of other origins.
   */
  isExclusive: boolean;
}

/** The value of a header, or the names that the request asks for or the response has. */
export type NameList = { value: string; reflects?: undefined } | { reflects: true };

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

/** Limits for each client address. */
export interface ClientLimits {
  rates: RateLimit[];
  connections?: { max: number; status: number } | undefined;
  exempt?: string[] | undefined;
}

export interface RateLimit {
  /** Requests in each period. */
  max: number;
  seconds: 1 | 60;
  /** The requests that an idle client can send at once. */
  burst: number;
  status: number;
}

export interface BodyLimit {
  /** In bytes. */
  max: number;
  /** Refuses a body without a length. Otherwise, only its first buffer is measured. */
  requiresLength: boolean;
}

export interface BasicAuth {
  realm: string;
  /** Without it, every request gets a 403. */
  userlist: Userlist | undefined;
}

export interface Userlist {
  name: string;
  /** Namespaces take turns at computing hashes. */
  namespace: string;
  users: User[];
  /** The path of the map that basic-auth.lua needs. Without it, HAProxy computes a hash for every request. */
  file: string | undefined;
}

export interface User {
  name: string;
  hash: string;
}

export type Redirect = { code: number } & (
  | {
      url: LogFormat;
      /** Written in place of `url`. It gives the same result without naming a host, so that backends can share a profile. */
      genericUrl?: LogFormat;
      onlyRoot?: true;
      change?: undefined;
    }
  | { change: UrlChange; url?: undefined; genericUrl?: undefined; onlyRoot?: undefined }
);

/** The parts of the request's URL that a redirect replaces. */
export interface UrlChange {
  scheme?: 'http' | 'https';
  hostname?: string;
  port?: number;
  path?: Rewrite | undefined;
}

export interface SessionCookie {
  name: string;
  /** The key for the hash that identifies a server. */
  key: string;
  path: string;
  /** Shortest first. The last one that covers a request replaces `path`. */
  paths: string[];
  domain?: string | undefined;
  /** Both are in seconds. */
  maxAge?: number | undefined;
  expires?: number | undefined;
  /** Marks the cookie as Secure over HTTP too. */
  secure: boolean;
  sameSite?: string | undefined;
  omitsSameSiteForOldBrowsers: boolean;
  /** Retries a failed request on another server. */
  redispatch: boolean;
  /** The client gets this instead of the bare hash. */
  token?: SessionToken | undefined;
}

export interface PathPattern {
  /** Undefined if every host that leads to the backend has this path. */
  host: string | undefined;
  /** For the decoded path. */
  pattern: string;
}

/** The weight of a canary is a share of this number. */
export const WEIGHT_SCALE = 1000000;

/** Servers that take some of the requests. canary.map has its weight, under its name. */
export interface Canary {
  name: string;
  /** Indexes in `Policy.paths`. */
  paths: number[];
  /** Without `pattern`, the values "always" and "never" decide. */
  header?: { name: string; pattern?: string | undefined } | undefined;
  cookie?: string | undefined;
  upstream: Upstream;
}

/** Values are percent-encoded. In a replacement, \1 to \9 refer to groups. */
export type Rewrite =
  | { type: 'full'; value: string }
  /** Replaces the prefix that the frontend has matched. `value` has no trailing slash, so it can be empty. */
  | { type: 'prefix'; value: string }
  | { type: 'regex'; regex: string; replacement: string }
  /** Uses the groups of the path that the frontend has matched. `forwardedPrefix` is for paths that have no entry. */
  | { type: 'captures'; forwardedPrefix?: string | undefined; captures: Capture[] };

export interface Capture {
  /** An index in `Policy.paths`. */
  path: number;
  /** Matches the whole percent-encoded path. */
  pattern: string;
  /** Merges repeated slashes in the path first. */
  mergesSlashes?: boolean | undefined;
  /** The replacement for X-Forwarded-Prefix. */
  forwardedPrefix?: string | undefined;
  target?: CaptureTarget | undefined;
  redirect?: CaptureRedirect | undefined;
}

/** Answers with a 302. */
export interface CaptureRedirect {
  /** As the author wrote it, for messages. */
  target: string;
  /** The replacement for the header X-Rendergate-Groups, from which `location` reads the groups. */
  groups: string | undefined;
  location: LogFormat;
}

export interface CaptureTarget {
  /** The path, and the query if `setsQuery`. */
  replacement: string;
  setsQuery: boolean;
  /** Drops the request's own query. */
  dropsQuery: boolean;
}
