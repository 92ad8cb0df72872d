// The records of the effect `declareTraffic` (docs/reference/traffic.md).
import { isRecord } from '../../util/is-record.js';
import { TemplateFault } from '../../template/faults.js';
import type { TrafficKind } from '../../template/template-io.js';
import type { AccessRule, Action, Failure, Scheme } from '../protocol/traffic.js';

/** Takes the requests for a host to one table of routes. They do not fall back to a less specific listener. */
export interface ListenerRecord {
  readonly entryPoint: string;
  readonly host: string;
  readonly table: string;
  /** A wildcard covers one label instead of any number. */
  readonly isSingleLabel?: boolean;
  /** It forwards whole connections, so it needs no certificate, and closes those without a route. */
  readonly isStream?: boolean;
  /** The hosts that have a certificate are served over HTTP/3 too. */
  readonly hasHttp3?: boolean;
  /** Routes see this host instead of the request's. */
  readonly aliasOf?: string;
  /** With `aliasOf`: it replaces the `requests` of each backend's refusal. */
  readonly refused?: Refusal['requests'];
  readonly scheme?: Scheme;
  readonly port?: number;
  readonly rank?: string;
  readonly field?: string;
  readonly access?: readonly AccessRule[];
  readonly failure?: Failure;
}

export interface CertificateRecord {
  readonly entryPoint: string;
  /** A wildcard covers one label, and * is the default. */
  readonly host: string;
  readonly secret: string;
  readonly rank?: string;
  /** Set if the certificate does not cover all of `host`: the names below that wildcard which it does cover. */
  readonly names?: readonly string[];
  /** It has expired, or is valid only from a later time, in milliseconds since 1970. */
  readonly outOfDate?: { readonly validFrom?: number };
}

export interface Condition {
  readonly name: string;
  readonly value: string;
  /** `value` is an expression for the whole value. */
  readonly isRegex?: boolean;
}

export interface PathRegex {
  readonly source: string;
  /** Every match starts with it. */
  readonly prefix: string;
  /** It matches the whole path and respects case, instead of the start of the path in any case. */
  readonly isWhole?: boolean;
  /** It counts like a prefix of this length. The default is that of `source`. */
  readonly length?: number;
}

export interface RouteRecord {
  readonly entryPoint: string;
  /** Without it, the route applies under every listener, and without one. */
  readonly table?: string;
  readonly host: string;
  /** Counts instead of `host` in the order of routes. */
  readonly precedenceHost?: string;
  /** In the form of `pathKey`. A `prefix` ends in "/" and matches whole elements, unlike a `string-prefix`. */
  readonly path: string;
  /** A `default` route is a prefix that all others take precedence over. */
  readonly pathType: 'exact' | 'regex' | 'prefix' | 'string-prefix' | 'default';
  /** For `regex`. It sees the decoded path. */
  readonly regex?: PathRegex | undefined;
  readonly method?: string | undefined;
  readonly headers?: readonly Condition[];
  readonly query?: readonly Condition[];
  readonly rank?: string;
  readonly field?: string;
  readonly backends: readonly { readonly name: string; readonly weight?: number; readonly failure?: Failure }[];
  /** It is meant to take these requests from other routes, so that causes no warning. */
  readonly isExpected?: boolean;
  /** A setting asks for it, and not its object. So its removal causes a warning. */
  readonly isRequired?: boolean;
  /** Its object asks for TLS, so it fails without a certificate for its host. */
  readonly needsTls?: boolean;
  /** It is not rendered, because another object has its match. Only route reports have it. */
  readonly isShadowed?: boolean;
  /** It answers 404 unless a rule of its backend answers first. Other routes take nothing from it. */
  readonly isUnrouted?: boolean;
  /** It takes no request whose host is reserved for other namespaces than its own. */
  readonly skipsReservedHosts?: boolean;
  /** Its entry point is not public. */
  readonly isInternal?: boolean;
  /** Only `withRestrictions` sets it. */
  readonly access?: readonly AccessRule[];
}

export interface BackendRecord {
  readonly name: string;
  /** The `backend` section that has its servers, if that has another name. */
  readonly section?: string;
  readonly service?: string;
  /** `hosts` restricts a rule to the routes with these hosts. */
  readonly access?: readonly (AccessRule & { readonly hosts?: readonly string[] })[];
  /**
   * With `skipsDefaultRoute`, an action applies only to the routes of the other path types. `requestHosts` restricts it to
   * the requests for these hosts, in which `*` is any number of labels.
   */
  readonly actions?: readonly (Action & {
    readonly skipsDefaultRoute?: boolean;
    readonly requestHosts?: readonly string[];
  })[];
  /** It answers CORS preflights, also those that no route matches and that ask about the method of one of its routes. */
  readonly answersPreflights?: boolean;
  readonly failure?: Failure;
  readonly refusal?: Refusal;
}

/** Refuses some requests, unless their listener has an access rule or their route has one of `skipsHosts`. */
export interface Refusal extends Pick<Failure, 'cause' | 'fix'> {
  /** The first entry that includes a request decides. A `path` ends in "/", and includes those below it. */
  readonly requests: readonly { readonly host: string; readonly path?: string; readonly isExempt?: boolean }[];
  readonly skipsHosts?: readonly string[];
}

/** Sends some requests of another object's route to another Service. */
export interface CanaryRecord extends Pick<RouteRecord, 'entryPoint' | 'table' | 'host' | 'path' | 'pathType'> {
  readonly service: string;
  readonly when: string;
  /** The backend with the Service's servers, unless they are in the route's own. */
  readonly backend?: string;
}

/** A cause of failures that lies in the object itself. */
export interface FaultRecord {
  readonly field: string;
  readonly cause: string;
  readonly fix?: string;
  /** The field of the routes or listeners that it affects. Default: all. */
  readonly scope?: string;
  /** The affected routes are left out, instead of being declared with a failure. */
  readonly omitsRoutes?: boolean;
}

/** Keeps a host, or those below a wildcard, from the routes of other namespaces that match it by a broader name. */
export interface ReservationRecord {
  readonly host: string;
  /** Without it, the host is exempt from the reservation of a broader wildcard. */
  readonly namespaces?: readonly string[];
}

/** Gives the requests for a host to the entry points that have the same ports, unless a listener names it as specifically. */
export interface HandoffRecord {
  readonly entryPoint: string;
  /** `*` takes the requests without a route, and is needed for any other handoff to apply. */
  readonly host: string;
  /** Only this path is taken, but from any listener. */
  readonly path?: string;
  /** With `path`: only where the listener with this table gets the host. */
  readonly table?: string;
  readonly to: Readonly<Record<Scheme, string>>;
  /** With `*`: a load balancer can end TLS before the HTTPS port, so its requests need no certificate. */
  readonly isOffloaded?: boolean;
}

export interface TrafficRecords {
  listener: ListenerRecord;
  certificate: CertificateRecord;
  route: RouteRecord;
  backend: BackendRecord;
  canary: CanaryRecord;
  fault: FaultRecord;
  reservation: ReservationRecord;
  handoff: HandoffRecord;
}

export type Declaration<Kind extends TrafficKind = TrafficKind> = {
  [K in Kind]: {
    readonly kind: K;
    /** The key of the instance. */
    readonly owner: string;
    readonly record: TrafficRecords[K];
  };
}[Kind];

/** Tells whether a value has a type. A shape is a mapping of fields; a name that ends in "?" is optional. */
type Type = ((value: unknown) => boolean) | { readonly [field: string]: Type } | readonly [Type];

const text: Type = (value) => typeof value === 'string';
/** Becomes a part of an index key. */
const key: Type = (value) => typeof value === 'string' && !value.includes('\0');
const number: Type = (value) => typeof value === 'number';
const flag: Type = (value) => typeof value === 'boolean';
const path: Type = (value) => key(value) && (value as string).startsWith('/');
const oneOf =
  (...choices: readonly unknown[]): Type =>
  (value) =>
    choices.includes(value);

const scheme = oneOf('http', 'https');
const failure: Type = { 'status?': number, cause: text, 'fix?': text, 'isMissing?': flag };
const conditions: Type = [{ name: text, value: text, 'isRegex?': flag }];
const access: Type = [
  {
    type: text,
    'parent?': text,
    'isPartial?': flag,
    'values?': [text],
    'sources?': oneOf('allow', 'deny'),
    'status?': number,
    'hosts?': [text],
    'pathRegex?': text,
    'hasOtherReadings?': flag,
  },
];
const refused: Type = [{ host: text, 'path?': path, 'isExempt?': flag }];
const place = {
  entryPoint: key,
  'table?': key,
  host: key,
  path,
  pathType: oneOf('exact', 'regex', 'prefix', 'string-prefix', 'default'),
};

const TYPES: Readonly<Record<TrafficKind, Type>> = {
  listener: {
    entryPoint: key,
    host: key,
    table: key,
    'isSingleLabel?': flag,
    'aliasOf?': key,
    'refused?': refused,
    'scheme?': scheme,
    'port?': number,
    'rank?': key,
    'field?': text,
    'access?': access,
    'failure?': failure,
    'isStream?': flag,
    'hasHttp3?': flag,
  },
  certificate: {
    entryPoint: key,
    host: key,
    secret: key,
    'rank?': key,
    'names?': [key],
    'outOfDate?': { 'validFrom?': number },
  },
  route: {
    ...place,
    'regex?': { source: text, prefix: text, 'isWhole?': flag, 'length?': number },
    'precedenceHost?': key,
    'method?': text,
    'headers?': conditions,
    'query?': conditions,
    'rank?': key,
    'field?': text,
    'isExpected?': flag,
    'isRequired?': flag,
    'needsTls?': flag,
    'isShadowed?': flag,
    'isUnrouted?': flag,
    'skipsReservedHosts?': flag,
    'isInternal?': flag,
    backends: [{ name: key, 'weight?': number, 'failure?': failure }],
  },
  backend: {
    name: key,
    'section?': key,
    'service?': text,
    'access?': access,
    'failure?': failure,
    'answersPreflights?': flag,
    'refusal?': {
      cause: text,
      'fix?': text,
      requests: refused,
      'skipsHosts?': [text],
    },
    'actions?': [
      {
        description: text,
        'status?': number,
        'location?': text,
        'scheme?': scheme,
        'hosts?': [text],
        'path?': text,
        'pathRegex?': text,
        'hasOtherReadings?': flag,
        'except?': text,
        'skipsDefaultRoute?': flag,
        'requestHosts?': [text],
        'isPublic?': flag,
      },
    ],
  },
  canary: { ...place, service: text, when: text, 'backend?': text },
  fault: { field: text, cause: text, 'fix?': text, 'scope?': text, 'omitsRoutes?': flag },
  reservation: { host: key, 'namespaces?': [text] },
  handoff: {
    entryPoint: key,
    host: key,
    'path?': path,
    'table?': key,
    to: { http: key, https: key },
    'isOffloaded?': flag,
  },
};

/** Returns the path of the first invalid field, or undefined. */
type Check = (value: unknown) => string | undefined;

function compile(type: Type): Check {
  if (typeof type === 'function') return (value) => (type(value) ? undefined : '');
  if (Array.isArray(type)) {
    const check = compile((type as readonly [Type])[0]);
    return (value) => (Array.isArray(value) ? value.map(check).find((found) => found !== undefined) : '');
  }
  const fields = new Map(Object.entries(type).map(([name, one]) => [name.replace('?', ''), compile(one)]));
  const required = Object.keys(type).filter((name) => !name.endsWith('?'));
  return (value) => {
    if (!isRecord(value)) return '';
    for (const name of required) if (value[name] === undefined) return `.${name}`;
    for (const name in value) {
      const found = fields.has(name) ? fields.get(name)?.(value[name]) : '';
      if (found !== undefined) return `.${name}${found}`;
    }
    return undefined;
  };
}

const CHECKS = new Map(Object.entries(TYPES).map(([kind, type]) => [kind, compile(type)]));

/** `record` is plain JSON. */
export function declarationOf(kind: TrafficKind, owner: string, record: unknown): Declaration {
  const field = CHECKS.get(kind)?.(record);
  if (field === undefined) return { kind, owner, record } as Declaration;
  throw new TemplateFault(
    `traffic.${kind}(record): record${field} is missing, unknown or invalid; see docs/reference/traffic.md`,
  );
}
