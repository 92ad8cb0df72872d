/** What a module can import from 'rendergate'. Templates have the same helpers as globals. */
declare module 'rendergate' {
  /** Text that a template wrote: what `<%~ %>` takes. A plain string goes through `<%= %>`. */
  interface SafeText {
    toString(): string;
    readonly __safeText: never;
  }

  /** Deep-frozen JSON. Objects come from outside: any part may be missing, null or of another type. */
  type KubernetesObject = {
    readonly metadata: { readonly name: string; readonly namespace?: string; readonly [key: string]: any };
    readonly [key: string]: any;
  };

  /** Reads of one watched resource; each is recorded exactly, a miss too. Lists are in order of namespace and name. */
  interface ResourceAccessor<Item = KubernetesObject> {
    /** Every object. Whoever calls it runs again whenever any of them changes. */
    list(): readonly Item[];
    /** Objects whose `indexBy` values begin with these. */
    get(...indexPrefix: readonly (string | number)[]): readonly Item[];
    /** One object, or undefined. The namespace of a cluster-scoped one is ''. */
    find(namespace: string, name: string): Item | undefined;
  }

  interface HttpAccessor {
    /** See `http` in rendergate-templates.d.ts. */
    fetch(
      url: string,
      options?: {
        readonly headers?: { readonly [name: string]: string };
        readonly persistent?: boolean;
        readonly document?: string;
        readonly unordered?: boolean;
        readonly steady?: { readonly list: string; readonly id: string };
        readonly rarely?: boolean;
      },
    ): string | undefined;
  }

  interface Clock {
    /** Whether it is this time or later, in milliseconds since 1970. The caller runs again when the answer changes. */
    hasPassed(moment: number): boolean;
  }

  interface SharedAccessor {
    /**
     * Contributes a value to a cell of the component's group (effect publishValue). The smallest rank wins, else the first in
     * the order of component, source, namespace, name and call. All publications of a key have a rank, or none has.
     * Warnings about a lost ranked key call it by its `title`, or else by cell and key. With `null`, there are none.
     */
    publish(
      cell: string,
      key: string,
      value: Json,
      options?: { readonly rank?: string; readonly title?: string | null },
    ): void;
    /** Line or lines of the component's group that are written once for each key, in the order of cell and key. */
    unique(cell: string, key: string, text: SafeText): void;
    /** Puts the text or the unique lines of this instance into a part of its group, which `group(NAME, PARTITION)` mounts. */
    partition(name: string | undefined): void;
    /** The winner's value, or undefined. The group has to be named in `consumes` or `optionalConsumes`. */
    select(group: string, cell: string, key: string): any;
    /** All winners' values, in the order of their keys. */
    selectValues(group: string, cell: string): readonly any[];
    /** Number of keys of the cell. */
    count(group: string, cell: string): number;
    /** Whether that number is above a power of two. The caller runs again only when the answer changes. */
    exceeds(group: string, cell: string, limit: number): boolean;
    /** Whether the winner's value is this text. The caller runs again only when the answer changes. */
    selects(group: string, cell: string, key: string, text: string): boolean;
  }

  type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

  /** What a denial shows besides the field and the reason. */
  interface FailDetails {
    /** Defaults to the value of the field, except in a Secret. */
    readonly value?: unknown;
    readonly expected?: string;
    readonly fix?: string;
  }

  interface Rejection extends FailDetails {
    readonly field: string;
    readonly reason: string;
  }

  /** Declares what the source object serves (effect declareTraffic). See docs/reference/traffic.md. */
  interface Traffic {
    listener(record: TrafficListener): void;
    certificate(record: {
      entryPoint: string;
      host: string;
      secret: string;
      rank?: string | undefined;
      /** The hosts that it covers, if it is also served for others, as a default certificate is. */
      names?: string[] | undefined;
      /** `{}` if it has expired, or `{ validFrom }` in milliseconds if it is not valid yet. Its routes then fail. */
      outOfDate?: { validFrom?: number } | undefined;
    }): void;
    route(record: TrafficRoute): void;
    backend(record: TrafficBackend): void;
    canary(record: RoutePlace & { service: string; when: string; backend?: string | undefined }): void;
    /** A cause of failures that no other object can repair. An update that adds one is denied if working requests start to fail. */
    fault(record: TrafficFault): void;
    /** The entry points in `to` get the requests for `host`, unless a listener names it at least as specifically. The host `*` takes those without a route, and no other handoff applies without it. */
    handoff(record: {
      entryPoint: string;
      host: string;
      /** Only this path is taken, but from any listener. */
      path?: string | undefined;
      /** The path is taken only on a port where the listener with this table gets the host. */
      table?: string | undefined;
      to: Record<'http' | 'https', string>;
      /** On the handoff of `*`: requests can reach the HTTPS entry point without a certificate. */
      isOffloaded?: boolean | undefined;
    }): void;
    /** Keeps a host for `namespaces`. Without them, it cancels the reservation of a broader wildcard. */
    reservation(record: { host: string; namespaces?: string[] | undefined }): void;
  }

  interface TrafficListener {
    entryPoint: string;
    host: string;
    /** A request that no route of this table matches gets a 404, and tries no other listener. */
    table: string;
    /** Its wildcard covers one label, and not any number. */
    isSingleLabel?: boolean | undefined;
    /** It forwards whole connections, so it needs no certificate, and closes a connection without a route. */
    isStream?: boolean | undefined;
    /** Its hosts that have a certificate are served over HTTP/3 too. */
    hasHttp3?: boolean | undefined;
    /** Routes see this host instead. */
    aliasOf?: string | undefined;
    /** For an alias, this replaces the `requests` of a backend's refusal. */
    refused?: RefusedRequests[] | undefined;
    scheme?: 'http' | 'https' | undefined;
    port?: number | undefined;
    rank?: string | undefined;
    field?: string | undefined;
    access?: AccessRule[] | undefined;
    failure?: TrafficFailure | undefined;
  }

  interface RoutePlace {
    entryPoint: string;
    /** A route without a table needs no listener. */
    table?: string | undefined;
    host: string;
    /** In the form of `pathKey`. A `prefix` ends in `/`. */
    path: string;
    /** A `string-prefix` also matches within an element, and `default` matches last. */
    pathType: 'exact' | 'prefix' | 'string-prefix' | 'regex' | 'default';
  }

  interface TrafficRoute extends RoutePlace {
    /** Replaces `host` in the order of routes, which is that of Gateway API. */
    precedenceHost?: string | undefined;
    /** Matches the start of the decoded path in any case, or with `isWhole` the whole path in its case. Every match starts with `prefix`. It is ordered like a prefix of its `length`. */
    regex?: { source: string; prefix: string; isWhole?: boolean; length?: number } | undefined;
    method?: string | undefined;
    headers?: { name: string; value: string; isRegex?: boolean | undefined }[] | undefined;
    query?: { name: string; value: string; isRegex?: boolean | undefined }[] | undefined;
    rank?: string | undefined;
    field?: string | undefined;
    backends: { name: string; weight?: number | undefined; failure?: TrafficFailure | undefined }[];
    /** The requests that it takes from others cause no warning. */
    isExpected?: boolean | undefined;
    /** A setting asks for it, so a change that leaves its requests without a route gets a warning. */
    isRequired?: boolean | undefined;
    /** It fails unless a certificate covers its host. */
    needsTls?: boolean | undefined;
    /** Another object has the same match, so it is only listed, and takes no requests. */
    isShadowed?: boolean | undefined;
    /** It answers 404 unless a rule of its backend answers first. Its changes have only the type `action`. */
    isUnrouted?: boolean | undefined;
    /** It takes no request whose host has a more specific reservation for other namespaces. */
    skipsReservedHosts?: boolean | undefined;
    /** Its entry point is not public. Replacing it with a route without this mark is the impact `exposed`. */
    isInternal?: boolean | undefined;
  }

  interface TrafficBackend {
    name: string;
    /** The `backend` section that has its servers, if that has another name. */
    section?: string | undefined;
    service?: string | undefined;
    access?: AccessRule[] | undefined;
    /** Redirects and rewrites. */
    actions?: TrafficAction[] | undefined;
    /** If all backends of a route have this, it answers its CORS preflights with a 204. */
    answersPreflights?: boolean | undefined;
    failure?: TrafficFailure | undefined;
    /** Answers some requests with a 403, as required protection does. */
    refusal?: TrafficRefusal | undefined;
  }

  interface TrafficRefusal {
    cause: string;
    fix?: string | undefined;
    /** The first entry that includes a request decides. */
    requests: RefusedRequests[];
    /** The routes with one of these hosts are not refused. Nor are listeners with an access rule. */
    skipsHosts?: string[] | undefined;
  }

  interface RefusedRequests {
    host: string;
    path?: string | undefined;
    isExempt?: boolean | undefined;
  }

  interface AccessRule {
    type: string;
    /** The object that has the rule, if that is not the route's own. */
    parent?: string | undefined;
    /** It can admit anyone, so it does not make a host private. */
    isPartial?: boolean | undefined;
    /** Restricts it to the decoded paths that this matches as a whole. */
    pathRegex?: string | undefined;
    /** `pathRegex` is also tried on the other readings of a path, such as one that is cut at its first `;`. */
    hasOtherReadings?: boolean | undefined;
    values?: string[] | undefined;
    /** Says that `values` are networks. */
    sources?: 'allow' | 'deny' | undefined;
    status?: number | undefined;
    hosts?: string[] | undefined;
  }

  interface TrafficAction {
    description: string;
    /** Answers the request. */
    status?: number | undefined;
    /** The URL of a redirect, with NGINX's variables. If it reaches the same rule, the rule fails. */
    location?: string | undefined;
    scheme?: 'http' | 'https' | undefined;
    hosts?: string[] | undefined;
    path?: string | undefined;
    pathRegex?: string | undefined;
    hasOtherReadings?: boolean | undefined;
    /** A regular expression for the `METHOD TARGET` of the requests that skip it. */
    except?: string | undefined;
    /** It answers before the access rules. */
    isPublic?: boolean | undefined;
    requestHosts?: string[] | undefined;
    /** It does not apply to a `default` route. */
    skipsDefaultRoute?: boolean | undefined;
  }

  interface TrafficFailure {
    /** Without it, the connection is refused. */
    status?: number | undefined;
    cause: string;
    fix?: string | undefined;
    /** The cause is an object that does not exist. */
    isMissing?: boolean | undefined;
  }

  interface TrafficFault {
    field: string;
    cause: string;
    fix?: string | undefined;
    /** Only routes and listeners whose `field` is within this one count. */
    scope?: string | undefined;
    /** The update is also denied if routes within `scope` disappear. */
    omitsRoutes?: boolean | undefined;
  }

  type EventOptions = (EventSchedule & { compatibility?: Compatibility }) | { deny: Denial };

  /**
   * Returns the text of `make`, or undefined if that exceeds a size limit. Then everything that `make` has published,
   * declared or recorded is undone. With `dryRun`, it is undone in any case.
   */
  type IfFits = (make: () => SafeText, options?: { readonly dryRun?: boolean }) => SafeText | undefined;

  /** Tells `rendergate migrate` whether a warning is a difference from the controller that is being replaced. */
  interface Compatibility {
    readonly differs: boolean;
    /** The "namespace/name" of an object that takes precedence. If it is migrated too, nothing differs. */
    readonly lostTo?: string;
    /** The key of the annotation that the warning is about. */
    readonly annotation?: string;
    /** An annotation has no effect because one that it requires is not set. */
    readonly lacksPrerequisite?: boolean;
  }

  /** Denies the change that causes an Event, as `fail` would. A stored object is still rendered. */
  interface Denial extends FailDetails {
    readonly field: string;
    readonly reason: string;
    /** A change of another object that causes the Event is admitted, with the Event as a warning. */
    readonly ownChangesOnly?: boolean;
    /** The change that creates the instance is admitted, with the Event as a warning. */
    readonly updatesOnly?: boolean;
    /** An update that is stored anyway is quarantined, so the object's previous revision stays in service. */
    readonly keepPrevious?: boolean;
    /** Applies only if the change ends this instance's publication of `key` in `cell`. It is then a fault of the instance `by`. */
    readonly takeover?: {
      readonly cell: string;
      readonly key: string;
      readonly by: Readonly<Record<'component' | 'source' | 'namespace' | 'name', string>>;
    };
  }

  /** What `fail` and the validating helpers throw. */
  interface Fault extends Error {
    readonly field?: string;
    readonly reason: string;
    /** The details that were passed to `fail`. */
    readonly given?: string | number | boolean;
    readonly expected?: string;
    readonly fix?: string;
    readonly also?: readonly Fault[];
  }

  /** Ends this instance with a fault of its source object; `field` is the path in it, such as `spec.rules[0].host`. */
  function fail(field: string, reason: string, details?: FailDetails & { also?: readonly Rejection[] }): never;
  /** One word for a place where HAProxy evaluates log-format: `%` is doubled. */
  function fmt(value: string | number | boolean): SafeText;
  /** Raw configuration lines that passed the allow-list; otherwise the instance fails, naming `field`. */
  function rawLines(field: string, lines: string): SafeText;
  /**
   * Tagged template: interpolates safely, by the kind of this template. Its own strings stand as they are; so `text([line])`
   * is for lines of the operator, never for what comes from an object.
   */
  function text(strings: readonly string[], ...values: readonly (string | number | boolean | SafeText)[]): SafeText;
  /** Joined by line breaks. */
  function lines(texts: readonly SafeText[]): SafeText;
  function base64Decode(text: string): string;
  function base64Encode(text: string): string;
  /** Hexadecimal. */
  function sha256(text: string): string;
  /** Times are milliseconds since 1970. `names` are the DNS names in lower case or, without any, the common names. */
  interface CertificateInfo {
    readonly names: readonly string[];
    readonly keyType: string;
    readonly subject: string;
    readonly issuer: string;
    readonly isCa: boolean;
    readonly notBefore: number;
    readonly notAfter: number;
    /** It has no subject alternative name of any type. */
    readonly lacksAltNames?: true;
    /** Whether the private key in the text belongs to the certificate. Absent if the text has no key. */
    readonly keyMatches?: boolean;
  }
  /** The first certificate in a PEM text, or undefined if it is not valid X.509. */
  function parseCertificate(pem: string): CertificateInfo | undefined;
  /**
   * The first expiry among the certificates of a PEM chain that clients need, and that certificate's position from 0. They
   * need no root, and no cross-signed copy of a public root or of a self-signed certificate in either text.
   */
  function chainExpiry(
    chain: string,
    roots?: string,
  ): { readonly notAfter: number; readonly index: number } | undefined;
  interface PublicKeyInfo {
    /** The key alone, as a PUBLIC KEY block. */
    readonly pem: string;
    /** Such as rsa or ec. */
    readonly type: string;
    /** Of an RSA key's modulus. */
    readonly bits: number | undefined;
    readonly exponent: number | undefined;
    /** OpenSSL's name, such as prime256v1. */
    readonly curve: string | undefined;
  }
  /** The public key of a PEM text, or of a JSON Web Key in JSON. Undefined if it has none. */
  function parsePublicKey(text: string): PublicKeyInfo | undefined;
  /** Strengths are bits of security, as OpenSSL counts them. They are undefined for an unknown algorithm. */
  interface PemReport {
    /** `unreadable` is damage to the PEM encoding, and `invalid` to its content. OpenSSL skips an `ignored` block. */
    readonly status: 'valid' | 'invalid' | 'unreadable' | 'ignored';
    /** 0 for a damaged key. */
    readonly keyStrength?: number;
    /** Undefined for a self-signed certificate. */
    readonly signatureStrength?: number;
    readonly key?: 'matches' | 'differs' | 'invalid';
  }
  /** Examines one PEM certificate or revocation list, and compares a certificate with the private key, if one is given. */
  function inspectPem(block: string, key?: string): PemReport;
  /** Milliseconds since 1970 as an RFC 3339 time in UTC. */
  function isoTime(ms: number): string;
  /**
   * `parse(...inputs)` as frozen JSON, computed once for the same frozen inputs, such as the `data` of a Secret. `parse` must be
   * declared at the top level of a module. An exception is not remembered.
   */
  function parseOnce<Inputs extends readonly unknown[], Result>(
    parse: (...inputs: Inputs) => Result,
    ...inputs: Inputs
  ): Result;
  /** The Levenshtein distance. Its cost is the product of the lengths. */
  function editDistance(left: string, right: string): number;
  /** When an Event applies, in milliseconds since 1970. `metric` exports `from`. */
  interface EventSchedule {
    from?: number;
    until?: number;
    metric?: boolean;
  }
  function toJson(value: unknown): string;
  function toYaml(value: unknown): string;
  /** A new array, stable, by code units (numbers by value). */
  function sortBy<T>(values: readonly T[], keyOf?: (value: T) => string | number): T[];
  function unique<T>(values: readonly T[]): T[];
  function isCidr(text: unknown): text is string;
  function isIp(text: unknown): text is string;
  function isIpv6(text: unknown): text is string;
  /** One name from several parts: two different lists of parts never give the same one. */
  function identifier(...parts: readonly (string | number)[]): string;
  /** A path in the one form that all its spellings share, percent-encoded; without blanks. */
  function pathKey(path: string): string;
  /** "90s" to milliseconds, or fail(field, ...). */
  function duration(field: string, value: string | number): number;
  /** "10m" to bytes, or fail(field, ...). */
  function size(field: string, value: string | number): number;
}
