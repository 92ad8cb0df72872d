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
      names?: string[] | undefined;
      outOfDate?: { validFrom?: number } | undefined;
    }): void;
    route(record: TrafficRoute): void;
    backend(record: TrafficBackend): void;
    canary(record: RoutePlace & { service: string; when: string; backend?: string | undefined }): void;
    fault(record: TrafficFault): void;
    handoff(record: {
      entryPoint: string;
      host: string;
      path?: string | undefined;
      table?: string | undefined;
      to: Record<'http' | 'https', string>;
      isOffloaded?: boolean | undefined;
    }): void;
    reservation(record: { host: string; namespaces?: string[] | undefined }): void;
  }

  interface TrafficListener {
    entryPoint: string;
    host: string;
    table: string;
    isSingleLabel?: boolean | undefined;
    isStream?: boolean | undefined;
    hasHttp3?: boolean | undefined;
    aliasOf?: string | undefined;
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
    table?: string | undefined;
    host: string;
    path: string;
    pathType: 'exact' | 'prefix' | 'string-prefix' | 'regex' | 'default';
  }

  interface TrafficRoute extends RoutePlace {
    precedenceHost?: string | undefined;
    regex?: { source: string; prefix: string; isWhole?: boolean; length?: number } | undefined;
    method?: string | undefined;
    headers?: { name: string; value: string; isRegex?: boolean | undefined }[] | undefined;
    query?: { name: string; value: string; isRegex?: boolean | undefined }[] | undefined;
    rank?: string | undefined;
    field?: string | undefined;
    backends: { name: string; weight?: number | undefined; failure?: TrafficFailure | undefined }[];
    isExpected?: boolean | undefined;
    isRequired?: boolean | undefined;
    needsTls?: boolean | undefined;
    isShadowed?: boolean | undefined;
    isUnrouted?: boolean | undefined;
    skipsReservedHosts?: boolean | undefined;
    isInternal?: boolean | undefined;
  }

  interface TrafficBackend {
    name: string;
    /** The `backend` section that has its servers, if that has another name. */
    section?: string | undefined;
    service?: string | undefined;
    access?: AccessRule[] | undefined;
    actions?: TrafficAction[] | undefined;
    answersPreflights?: boolean | undefined;
    failure?: TrafficFailure | undefined;
    refusal?: TrafficRefusal | undefined;
  }

  interface TrafficRefusal {
    cause: string;
    fix?: string | undefined;
    requests: RefusedRequests[];
    skipsHosts?: string[] | undefined;
  }

  interface RefusedRequests {
    host: string;
    path?: string | undefined;
    isExempt?: boolean | undefined;
  }

  interface AccessRule {
    type: string;
    parent?: string | undefined;
    isPartial?: boolean | undefined;
    pathRegex?: string | undefined;
    hasOtherReadings?: boolean | undefined;
    values?: string[] | undefined;
    sources?: 'allow' | 'deny' | undefined;
    status?: number | undefined;
    hosts?: string[] | undefined;
  }

  interface TrafficAction {
    description: string;
    status?: number | undefined;
    location?: string | undefined;
    scheme?: 'http' | 'https' | undefined;
    hosts?: string[] | undefined;
    path?: string | undefined;
    pathRegex?: string | undefined;
    hasOtherReadings?: boolean | undefined;
    except?: string | undefined;
    isPublic?: boolean | undefined;
    requestHosts?: string[] | undefined;
    skipsDefaultRoute?: boolean | undefined;
  }

  interface TrafficFailure {
    status?: number | undefined;
    cause: string;
    fix?: string | undefined;
    isMissing?: boolean | undefined;
  }

  interface TrafficFault {
    field: string;
    cause: string;
    fix?: string | undefined;
    scope?: string | undefined;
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
