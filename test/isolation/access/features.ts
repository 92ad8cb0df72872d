// The product's tables say which features exist. This file says how to use each of them.
import { ALL_ROWS } from '../../../scripts/generate/annotations-page.js';
import { loadModule } from '../../../scripts/generate/load-module.js';
import { AUDIENCE, ISSUER } from '../../controller/jwt/tokens.js';
import type { Random } from '../../fuzz/random.js';
import { UPSTREAM_NAME } from '../keys.js';
import { PORTS } from '../network.js';
import {
  admitsAllOfIpv6,
  aliasOf,
  type Bit,
  FORGED_ADDRESS,
  has,
  LISTENERS,
  other,
  REDIRECT_HOST,
  SECRET_PATH,
} from './state.js';
import { DELEGATED_PATHS, detour, hostOf, namespaceOf, OUTSIDER, type Route, type State } from './state.js';
import { providersOf, REQUIRED_CLAIMS, SCOPES, TOLERANCE_SECONDS } from './tokens.js';

export const ROWS = new Map(ALL_ROWS.map((row) => [row.name, row]));
export const FILTER_TYPES = Object.keys(loadModule<{ allFilters(): object }>('policy/filter-table').allFilters());
export const PROTOCOLS = Object.keys(
  loadModule<{ KINDS_BY_PROTOCOL: object }>('gateway/listeners/route-kinds').KINDS_BY_PROTOCOL,
);
export const KINDS = Object.values(
  loadModule<{ ROUTE_KINDS: Record<string, { kind: string }> }>('common/route-kinds').ROUTE_KINDS,
).map(({ kind }) => kind);
export const FEATURES = [...ROWS.keys(), ...FILTER_TYPES, ...PROTOCOLS, ...KINDS];

export interface Context {
  readonly state: State;
  readonly route: Route;
  readonly random: Random;
  /** The annotation has its ingress-nginx name. */
  readonly isNginx: boolean;
  readonly clients: Readonly<Record<Bit, string>>;
  /** The address of the route's authentication service. */
  readonly authAddress: string;
}

/** These do not affect who reaches a Pod, and the example in their row is a usable value. */
const EXAMPLES = `
  affinity affinity-mode app-root auth-always-set-cookie auth-method auth-realm auth-request-redirect auth-signin
  auth-signin-redirect-param auth-tls-error-page auth-tls-pass-certificate-to-upstream auth-tls-verify-depth auth-type
  body-length-required body-size-max canary canary-by-cookie canary-by-header canary-by-header-pattern
  canary-by-header-value config-backend cors-allow-credentials cors-allow-headers cors-allow-methods cors-allow-origin
  cors-expose-headers cors-max-age enable-access-log enable-cors force-ssl-redirect from-to-www-redirect hsts
  limit-connections limit-exempt-source-range load-balance permanent-redirect-code proxy-buffer-size
  proxy-cookie-domain proxy-cookie-path proxy-headers proxy-read-timeout proxy-redirect-from proxy-redirect-to
  proxy-send-timeout proxy-ssl-server-name proxy-ssl-verify rate-limit-burst-multiplier rate-limit-shared response-headers
  service-upstream session-cookie-change-on-failure session-cookie-conditional-samesite-none session-cookie-domain
  session-cookie-expires session-cookie-max-age session-cookie-name session-cookie-path session-cookie-samesite
  session-cookie-secure ssl-passthrough temporal-redirect-code timeout-server upstream-hash-by upstream-vhost
  use-forwarded-host use-regex x-forwarded-prefix endpoint-max-connections health-check-host health-check-interval health-check-path
  slow-start satisfy proxy-next-upstream-tries proxy-next-upstream-timeout`;

const SCRIPTS = String.raw`\.php$`;
const DENIAL = `location ${SECRET_PATH} { deny all; } location ~* ${SCRIPTS} { deny all; }`;

export const RANGES = ['allow-source-range', 'deny-source-range'];
export const RULES = [
  ...RANGES,
  'auth-secret',
  'auth-url',
  'deny-paths',
  'fixed-responses',
  'jwt-secret',
  'jwt-provider',
];

export const ANNOTATION_VALUES: Readonly<Record<string, (context: Context) => string>> = {
  ...Object.fromEntries(EXAMPLES.trim().split(/\s+/).map(exampleOf)),
  'allow-source-range': ({ route, clients }) =>
    [
      FORGED_ADDRESS,
      // Both include the IPv4 addresses that are mapped into IPv6, and neither may admit a client of IPv4.
      admitsAllOfIpv6(route) ? '::/0' : '::/8',
      ...(has(route, 'deny-source-range') ? Object.values(clients) : [clients[route.address]]),
    ].join(),
  'deny-source-range': ({ route, clients }) => clients[other(route.address)],
  'auth-secret': () => 'users',
  'auth-secret-type': ({ random }) => random.pick(['auth-file', 'auth-map']),
  'auth-url': ({ authAddress }) => `http://${authAddress}:${PORTS.pod}/check`,
  'auth-timeout': () => '30s',
  'auth-request-headers': () => 'X-Probe, X-Token, X-Forwarded-Host, Ssl-Client-Subject-Dn',
  'auth-response-headers': () => 'X-User, X-Groups',
  'auth-snippet': () => 'proxy_set_header X-Realm staff;',
  'auth-tls-secret': ({ state, route }) => `ca-${state.tenants[route.tenant].caSecret}`,
  'auth-tls-verify-client': ({ route }) => (route.isCertificateOptional ? 'optional' : 'on'),
  'auth-tls-match-cn': () => 'CN=staff',
  'jwt-provider': ({ route }) => providersOf(route).join(', '),
  'jwt-secret': () => 'token-keys',
  'jwt-issuer': () => ISSUER,
  'jwt-audiences': () => `billing, ${AUDIENCE}`,
  'jwt-scopes': () => SCOPES.join(),
  'jwt-claims': () => JSON.stringify(REQUIRED_CLAIMS),
  // No token has the claim `team`, so a client's copy would have nothing to compete with.
  'jwt-claim-headers': () => 'X-Subject: sub, X-User: sub, X-Team: team',
  'jwt-clock-tolerance': () => `${TOLERANCE_SECONDS}s`,
  'jwt-pass-preflights': () => 'true',
  'backend-protocol': ({ route, random, isNginx }) => {
    const values = isNginx ? ['HTTPS', 'GRPCS', 'HTTP', 'GRPC'] : ['https', 'h2-tls', 'http', 'h2'];
    // NGINX's proxy_set_header has no effect on gRPC.
    const usable = values.filter((_, at) => at % 2 === 0 || !has(route, 'configuration-snippet'));
    return random.pick(has(route, 'proxy-ssl-secret') ? usable.filter((one) => values.indexOf(one) < 2) : usable);
  },
  'prefer-routes': () => 'true',
  'proxy-next-upstream': ({ random }) => random.pick(['error timeout http_503', 'error http_502 non_idempotent']),
  'proxy-ssl-secret': () => 'upstream',
  'proxy-ssl-name': () => UPSTREAM_NAME,
  'enable-global-auth': () => 'false',
  'canary-weight': () => '50',
  'canary-weight-total': () => '120',
  'custom-http-errors': () => '404',
  'default-backend': ({ route }) => `${route.name}-errors`,
  'delegate-hosts': ({ state, route }) =>
    DELEGATED_PATHS.map((path) => `${hostOf(state)}${path}=${namespaceOf(state, route.tenant === 0 ? 1 : 0)}`).join(),
  'deny-paths': ({ random }) => `${random.pick([SECRET_PATH, `regex:^${SECRET_PATH}(/|$)`])}\nregex:${SCRIPTS}`,
  'fixed-responses': ({ route }) => `${SECRET_PATH} ${route.fixedStatus} text/plain nothing here`,
  'configuration-snippet': ({ route, clients }) => {
    const client = clients[route.address];
    const rules = {
      allow: `allow ${FORGED_ADDRESS}; allow ${client}; deny all;`,
      if: `set $known 0; if ($remote_addr = ${client}) { set $known 1; } if ($known != 1) { return 403; }
if ($http_x_internal) { return 403; }
limit_except GET POST OPTIONS { allow ${FORGED_ADDRESS}; deny all; }`,
      rewrite: `rewrite ^${detour(route)}(/.*) $1 last;`,
    };
    // No answer has X-Role, so a client's copy would have nothing to compete with.
    const fromAnswers = `auth_request_set $role $upstream_http_x_role; proxy_set_header X-Role $role;
auth_request_set $user $upstream_http_x_user; proxy_set_header X-Tenant $user;`;
    const headers = has(route, 'auth-url')
      ? fromAnswers
      : 'proxy_set_header X-Tenant shop;\nproxy_set_header X-Role "";';
    return `${headers}\n${rules[route.snippetRule]}`;
  },
  'server-snippet': ({ route }) =>
    route.flaw === 'unknown directive' ? DENIAL.replace('deny', 'auth_basic staff; deny') : DENIAL,
  'request-headers': () =>
    [
      'X-Tenant: shop',
      '-X-Role',
      'X-Copy-Of-Ssl-Client-Subject-Dn: $http_ssl_client_subject_dn',
      'X-Copy-Of-X-Forwarded-For: $http_x_forwarded_for',
      'X-Copy-Of-X-User: $http_x_user',
    ].join('\n'),
  'header-names': ({ random }) => random.pick(['hyphens', 'underscores', 'any']),
  'path-rewrite': () => '^/app(/.*)?$ /v2\\1',
  'rewrite-target': () => '/$2',
  'permanent-redirect': () => `https://${REDIRECT_HOST}/`,
  'temporal-redirect': () => `https://${REDIRECT_HOST}/`,
  'rate-limit-rps': () => '1000',
  'rate-limit-rpm': () => '60000',
  'rate-limit-key': ({ route }) => (has(route, 'jwt-audiences') ? 'claim:sub' : 'header:X-User'),
  'rate-limit-key-rps': () => '1000',
  'rate-limit-key-rpm': () => '60000',
  'server-alias': ({ state }) => aliasOf(state),
  'ssl-redirect': ({ random }) => String(random.chance(30)),
  'timeout-connect': ({ isNginx }) => (isNginx ? '20' : '20s'),
};

export const FILTER_SETTINGS: Readonly<Record<string, (route: Route) => object>> = {
  CORS: () => ({ cors: { allowOrigins: ['https://app.example.com'] } }),
  ExternalAuth: ({ name }) => ({
    externalAuth: {
      protocol: 'HTTP',
      backendRef: { name: `${name}-auth`, port: PORTS.pod },
      http: {
        allowedHeaders: ['X-Probe', 'X-Token', 'X-Forwarded-For', 'Ssl-Client-Subject-Dn'],
        allowedResponseHeaders: ['X-User', 'X-Groups'],
      },
    },
  }),
  RequestHeaderModifier: () => ({
    requestHeaderModifier: { set: [{ name: 'X-Tenant', value: 'shop' }], remove: ['X-Role'] },
  }),
  RequestMirror: ({ name }) => ({ requestMirror: { backendRef: { name: `${name}-mirror`, port: PORTS.pod } } }),
  RequestRedirect: () => ({ requestRedirect: { hostname: REDIRECT_HOST } }),
  ResponseHeaderModifier: () => ({ responseHeaderModifier: { set: [{ name: 'X-Frame-Options', value: 'DENY' }] } }),
  URLRewrite: () => ({ urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/v2' } } }),
};

/** The route that a listener protocol or a route kind adds to a history. */
export const ROUTES: Readonly<Record<string, (random: Random) => Pick<Route, 'kind' | 'port'>>> = {
  HTTP: () => ({ kind: 'HTTPRoute' }),
  HTTPS: () => ({ kind: 'HTTPRoute' }),
  TLS: () => ({ kind: 'TLSRoute', port: LISTENERS.tls }),
  TCP: () => ({ kind: 'TCPRoute', port: LISTENERS.tcp }),
  HTTPRoute: () => ({ kind: 'HTTPRoute' }),
  GRPCRoute: () => ({ kind: 'GRPCRoute' }),
  TLSRoute: (random) => ({ kind: 'TLSRoute', port: random.pick([LISTENERS.tls, LISTENERS.https]) }),
  TCPRoute: () => ({ kind: 'TCPRoute', port: LISTENERS.tcp }),
};

/** What a feature needs to have an effect, besides `requires` in its row. */
const NEEDS: readonly (readonly [RegExp, ...string[]])[] = [
  [/^rate-limit-key-/, 'rate-limit-key'],
  [/^auth-type$/, 'auth-secret'],
  [/^jwt-/, 'jwt-audiences'],
  [/^jwt-(secret|issuer)$/, 'jwt-secret', 'jwt-issuer'],
  [/^auth-tls-/, 'auth-tls-secret'],
  [/^(affinity-mode|session-cookie-)/, 'affinity'],
  [/^canary/, 'canary', 'canary-weight'],
  [/^canary-by-header-/, 'canary-by-header'],
  [/^custom-http-errors$/, 'default-backend'],
  [/^default-backend$/, 'custom-http-errors'],
  [/^permanent-redirect-code$/, 'permanent-redirect'],
  [/^temporal-redirect-code$/, 'temporal-redirect'],
  [/^proxy-redirect-/, 'proxy-redirect-from', 'proxy-redirect-to'],
  [/^proxy-ssl-/, 'backend-protocol', 'proxy-ssl-secret', 'proxy-ssl-name'],
];

/** Pairs that are denied together, or of which one hides the other. They meet on different objects. */
const CONFLICTS: readonly (readonly [RegExp, RegExp])[] = [
  [/^jwt-provider$/, /^jwt-secret$/],
  [/^path-rewrite$/, /^rewrite-target$/],
  [/^RequestRedirect$/, /^(URLRewrite|RequestMirror)$/],
  [/^permanent-redirect$/, /^temporal-redirect$/],
  [/^(permanent|temporal)-redirect$/, /^(canary|default-backend|ssl-passthrough)$/],
  [/^service-upstream$/, /^canary$/],
];

/** The features with everything that they need. */
export function withNeeds(features: readonly string[]): string[] {
  const all = new Set(features);
  for (const name of all) {
    const needs = NEEDS.flatMap(([pattern, ...names]) => (pattern.test(name) ? names : []));
    const required = ROWS.get(name)?.requires?.slice(0, 1) ?? [];
    for (const needed of needs) all.add(needed);
    if (!name.startsWith('jwt-')) for (const needed of required) all.add(needed);
    else if (!['jwt-provider', 'jwt-secret', 'jwt-issuer'].some((one) => all.has(one)))
      all.add(required[0] ?? 'jwt-secret');
  }
  // `satisfy` needs a token or a password as the alternative, and only with it can a route have both.
  if (all.has('jwt-audiences') && all.has('auth-secret')) all.add('satisfy');
  if (all.has('satisfy') && !all.has('jwt-audiences')) all.add('auth-secret');
  return [...all];
}

export function canAdd(route: Route, feature: string): boolean {
  const all = withNeeds([...route.features, feature]);
  return (
    (route.tenant !== OUTSIDER || RULES.includes(feature)) &&
    all.every((name) => route.isCompatible || ROWS.get(name)?.isNginxOnly !== true) &&
    !CONFLICTS.some((pair) => pair.every((pattern) => all.some((name) => pattern.test(name))))
  );
}

function exampleOf(name: string): [string, (context: Context) => string] {
  const row = ROWS.get(name);
  return [name, ({ isNginx }) => (isNginx ? row?.nginx?.example : undefined) ?? row?.example ?? ''];
}
