// What objects serve, and how a change affects it (docs/concepts/traffic-impact.md).
import type { ObjectRef } from './objects.js';

export type Scheme = 'http' | 'https';

/** Why requests are not served. Without a status, the connection is refused. */
export interface Failure {
  readonly status?: number | undefined;
  readonly cause: string;
  readonly fix?: string | undefined;
  /** The cause is an object that does not exist. */
  readonly isMissing?: boolean | undefined;
}

export function failureText({ cause, fix }: Failure): string {
  return fix === undefined ? cause : `${cause}; ${fix}`;
}

/** Why a client that verifies certificates fails. */
export interface CertificateFault {
  readonly type: 'missing' | 'other-names' | 'out-of-date';
  /** Set if the certificate is not valid yet. In milliseconds since 1970. */
  readonly validFrom?: number | undefined;
}

/** @param secrets Those of the certificate. */
export function certificateFailure(
  { type, validFrom }: CertificateFault,
  host: string,
  secrets = '',
): { readonly cause: string; readonly fix: string } {
  const subject = `the certificate in Secret ${secrets}`;
  if (validFrom !== undefined)
    return { cause: `${subject} is not valid yet`, fix: "wait, or check the clock of the certificate's issuer" };
  if (type === 'out-of-date') return { cause: `${subject} has expired`, fix: 'have its owner renew it' };
  const cause = type === 'missing' ? `there is no certificate for ${host}` : `${subject} is not valid for ${host}`;
  return {
    cause,
    fix: 'name a Secret with a certificate for the host in spec.tls, or in the certificateRefs of the listener',
  };
}

export interface AccessRule {
  /** Such as "allow list" or "basic authentication". Rules of one type are compared with each other. */
  readonly type: string;
  /** The object that has the rule, unless it is the route's own. Such as "Gateway infra/internal". */
  readonly parent?: string | undefined;
  /** It may let in clients from anywhere without a credential, so it does not make a host private. */
  readonly isPartial?: boolean | undefined;
  /** Never Secret data. */
  readonly values?: readonly string[] | undefined;
  /** The values are networks, and the rule passes only their clients, or refuses them. */
  readonly sources?: 'allow' | 'deny' | undefined;
  /** The answer to a refused client. Without it, the TLS handshake fails. */
  readonly status?: number | undefined;
  /** These two are as in `Action`. */
  readonly pathRegex?: string | undefined;
  readonly hasOtherReadings?: boolean | undefined;
}

/** A redirect, a rewrite, or a refusal that does not depend on the client. */
export interface Action {
  /** Such as "redirect to https://example.com/". */
  readonly description: string;
  /** Set if it answers the request. */
  readonly status?: number | undefined;
  /** The URL of a redirect. It can have `$scheme`, `$host`, `$server_port`, `$request_uri`, `$uri`, `$is_args` and `$args`. */
  readonly location?: string | undefined;
  /** It answers before the access rules. */
  readonly isPublic?: boolean | undefined;
  /** These restrict it to some requests. A host can be a wildcard for one label. */
  readonly scheme?: Scheme | undefined;
  readonly hosts?: readonly string[] | undefined;
  readonly path?: string | undefined;
  /** A regular expression for the whole decoded path. */
  readonly pathRegex?: string | undefined;
  /** `pathRegex` is also tried on the other ways in which servers read a path. */
  readonly hasOtherReadings?: boolean | undefined;
  /** A regular expression for "METHOD TARGET". The action skips the requests that match. */
  readonly except?: string | undefined;
}

export interface NamedObject extends ObjectRef {
  readonly kind: string;
}

/** Such as "Ingress shop/web, spec.rules[0]". */
export function fieldOf({ kind, namespace, name }: Omit<NamedObject, 'alias'>, field?: string): string {
  return `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}${field === undefined ? '' : `, ${field}`}`;
}

export interface AnswerBackend {
  /** The name of the section in haproxy.cfg. */
  readonly name: string;
  /** "namespace/name:port". Absent if the backend answers by itself. */
  readonly service?: string | undefined;
  /** Relative to the other backends of the answer. */
  readonly weight: number;
  readonly failure?: Failure | undefined;
}

/** How some requests are served. */
export interface Answer {
  /** The owner of the route, or of the listener if that refuses the requests. */
  readonly object: NamedObject;
  /** The field of `object`, such as spec.rules[0]. */
  readonly rule?: string | undefined;
  /** The route's own match, which may cover more requests. */
  readonly match: Match;
  /** "namespace/name" of the Secret. Absent if the requests cannot use TLS. */
  readonly certificate?: string | undefined;
  /** The requests can use HTTP/3. */
  readonly http3?: true | undefined;
  /** They arrive at an address that is not public. */
  readonly isInternal?: true | undefined;
  readonly access: readonly AccessRule[];
  /** In the order in which they apply. The first redirect ends the request. */
  readonly actions: readonly Action[];
  readonly backends: readonly AnswerBackend[];
  /** Another Service that takes some of the requests. `when` is like "20%" or "header X-Canary". */
  readonly canary?: { readonly service: string; readonly when: string; readonly backend?: string } | undefined;
  /** Set if the requests fail, or the share of one backend does. A backend without endpoints is not a failure. */
  readonly failure?: Failure | undefined;
}

/** A set of requests. The values of headers and query parameters are left out, because they can be credentials. */
export interface Match {
  /** A name, a wildcard such as *.example.com, or * for any host. */
  readonly host: string;
  /** A `prefix` matches whole path elements and has no trailing slash, unless it is "/". A `string-prefix` matches any rest. */
  readonly path: string;
  readonly pathType: 'exact' | 'prefix' | 'string-prefix' | 'regex';
  readonly method?: string | undefined;
  readonly headers?: readonly string[] | undefined;
  readonly query?: readonly string[] | undefined;
}

export const IMPACT_TYPES = [
  /** The requests had no route. */
  'added',
  /** Their route is gone: they have none now, or fall through to a broader one. */
  'removed',
  /** They go to other Services, or with other weights. */
  'backend',
  /** Another object serves them. */
  'owner',
  /** They worked or had no route, and fail now. So do those that lose their route, while an object still asks for them. */
  'failing',
  'repaired',
  'tls-removed',
  /** TLS was added, or the certificate comes from another Secret. */
  'tls',
  /** An access rule is gone, or the requests fall through to a less restricted route. */
  'access-removed',
  /** An access rule was added or changed. */
  'access',
  /** A redirect or rewrite differs, or a regular expression matches other paths. */
  'action',
  /** An access rule was edited, and may admit more clients. Only `diff` finds this and `detached`. */
  'access-weakened',
  /** Their object was at an internal address. For `diff` also: their host was served, but not by this Gateway or IngressClass. */
  'exposed',
  /** Their route still exists, but its parent or class does not accept it. */
  'detached',
] as const;

export type ImpactType = (typeof IMPACT_TYPES)[number];

/** A change in how some requests are served. Requests that a more specific route takes are not affected. */
export interface Impact {
  readonly types: readonly ImpactType[];
  /** Where the requests arrive, such as "Ingress" or "Gateway shop/edge port 443". */
  readonly entryPoint: string;
  readonly match: Match;
  /** Absent if the requests get a 404, or no listener takes them. */
  readonly before?: Answer | undefined;
  readonly after?: Answer | undefined;
  /** `+` for added, `-` for removed and `~` for the rest. */
  readonly sign: '+' | '-' | '~';
  /** The match in words, such as "shop.example.com/admin". */
  readonly route: string;
  /** The change in words, such as "allow list 10.0.0.0/8 removed" or "now 404". */
  readonly summary: string;
  /** The object that the line is about: the former owner if the route was removed, otherwise the present one. */
  readonly object: NamedObject;
}

export interface ImpactReport {
  /** Sorted by host and path, and cut to the requested limit. */
  readonly impacts: readonly Impact[];
  /** These two count the impacts that were cut too. */
  readonly total: number;
  readonly counts: Readonly<Partial<Record<ImpactType, number>>>;
  /** False if the configuration has no component with the effect `declareTraffic`. */
  readonly isDeclared: boolean;
}

export interface TrafficRequest {
  readonly scheme: Scheme;
  /** In lower case, without a port. */
  readonly host: string;
  readonly port: number;
  /** As it is sent, with its query. */
  readonly target: string;
  readonly method: string;
  /** Names are in lower case. */
  readonly headers: readonly (readonly [name: string, value: string])[];
}

/** A rule that did not match a request. */
export interface NearMiss {
  readonly object: NamedObject;
  readonly rule?: string | undefined;
  readonly match: Match;
  /** Such as "its path is /carts" or "it needs the header x-version". */
  readonly reason: string;
}

/** What one entry point does with a request. */
export interface RequestTrace {
  readonly entryPoint: string;
  /** The object that takes the host there, and its field. */
  readonly listener?:
    { readonly object: NamedObject; readonly host: string; readonly field?: string | undefined } | undefined;
  /** "namespace/name" of the Secret, for an HTTPS request. */
  readonly certificate?: string | undefined;
  readonly certificateFault?: CertificateFault | undefined;
  /** Has only the actions that apply to this request. */
  readonly answer?: Answer | undefined;
  /** Set if there is no answer: a 404, a 400 for a malformed path, or a failed handshake. */
  readonly refusal?: Failure | undefined;
  readonly nearest?: NearMiss | undefined;
}

/** A request whose route has left one entry point, and the entry points that have gained routes of its host. */
export interface MovedRequest {
  readonly request: TrafficRequest;
  readonly from: string;
  readonly to: readonly string[];
}

/** An access rule that an object asks for, and that the templates may not declare. */
export interface Restriction {
  readonly object: ObjectRef;
  /** Of a route or listener. By default, it restricts all routes of the object. */
  readonly field?: string;
  readonly rule: AccessRule;
}

export interface DeclaredRoute {
  readonly entryPoint: string;
  /** How the route itself answers, even if it is shadowed. */
  readonly answer: Answer;
  /** False if a redirect or a fixed response answers all its requests. */
  readonly forwards: boolean;
  /** The Service terminates TLS. */
  readonly isPassthrough: boolean;
  readonly certificateFault?: CertificateFault | undefined;
  /** Another route or listener takes its requests, or none does. */
  readonly shadowed?: { readonly by: NamedObject | undefined; readonly field: string | undefined };
}

/** What the accepted root of one configuration serves, as JSON. Only the render thread of another one reads it. */
export type ServedTraffic = string;

/** Requests that an object serves under one configuration, and not under another. */
export interface RouteLoss extends Pick<Impact, 'route' | 'summary'> {
  readonly object: ObjectRef;
}

export interface RouteLosses {
  readonly losses: readonly RouteLoss[];
  /** False if the comparison ran out of steps. */
  readonly isComplete: boolean;
}

export const NO_LOSSES: RouteLosses = { losses: [], isComplete: true };

export interface TrafficApi {
  /** The impact of a review's change. */
  reviewImpact: [{ readonly render: number; readonly limit?: number }, ImpactReport];
  /** Null if there is no accepted root, or if the configuration declares no traffic. */
  servedTraffic: [null, ServedTraffic | null];
  /** What objects lose if this configuration replaces another. Null like `servedTraffic`. */
  routeLosses: [{ readonly served: ServedTraffic; readonly edited?: readonly ObjectRef[] }, RouteLosses | null];
  /** The `refKey` of each object that has a route, a listener or text in the accepted root. */
  servedObjects: [null, readonly string[]];
  /** Remembers what the accepted root serves, or what another configuration does, for `impactSinceMark`. */
  markTraffic: [ServedTraffic | null, null];
  /** Compares the accepted root with the mark, or with an empty cluster if there is none. */
  impactSinceMark: [
    { readonly limit?: number; readonly restrictions?: Record<'before' | 'after', readonly Restriction[]> },
    ImpactReport,
  ];
  /** For each request, the mark's answer at `from` and the accepted root's at `to`, as in `RequestTrace`. */
  answersSinceMark: [readonly MovedRequest[], readonly Pick<Impact, 'before' | 'after'>[]];
  /** An entry for each object of the accepted root that serves requests, and one for each cause of a `fault`. */
  declaredObjects: [null, readonly { readonly object: NamedObject; readonly fault?: string }[]];
  /** For the accepted root, and without `nearest`. Null if the configuration declares no traffic. */
  traceRequest: [TrafficRequest, readonly RequestTrace[] | null];
}
