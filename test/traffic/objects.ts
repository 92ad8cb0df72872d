// Random Ingresses, Gateways and HTTPRoutes. They draw on few names, so that they often clash.
import { compatibleClass } from '../controller/foreign-objects.js';
import { backendRef, gateway, httpRoute, referenceGrant } from '../controller/gateway-objects.js';
import { ingress, rule, to } from '../support/objects.js';
import { stringPrefixClass } from '../controller/routing-cluster.js';
import type { Random } from '../fuzz/random.js';

export const NAMESPACES = ['shop', 'blog'];
/** `idle` has no endpoints. Rules also name the Service `gone` and the Secret `gone`, which never exist. */
export const SERVICES = ['web', 'api', 'pay', 'idle'];
export const CERTIFICATES = { one: ['a.shop.test', 'b.shop.test'], wild: ['*.shop.test', 'shop.test'] };
const GATEWAYS = [
  ['shop', 'edge'],
  ['blog', 'side'],
] as const;
/** In a history with the setting `sharedGateway`, it is served on the ports of the Ingresses. */
export const SHARED_GATEWAY = GATEWAYS[0];
export const PORTS = { 80: 'http', 8080: 'http', 443: 'https', 8443: 'https' } as const;
export const NAMES = ['a.shop.test', 'b.shop.test', 'shop.test', 'x.a.shop.test', 'www.shop.test'];
export const PATHS = ['/', '/', '/a', '/a/', '/a/b', '/ab', '/A', '/b', '/a/b/c', '/a.b', '/a%20b'];
export const SOURCES = ['127.0.0.1', '127.0.0.2', '127.0.0.9'];
export const METHODS = ['GET', 'POST'];
export const HEADERS = ['x-a', 'X-B'];
export const PARAMETERS = ['q', 'r'];
export const VALUES = ['1', '2', '12'];
export const ORIGIN = 'https://app.test';
export const PREFER_ROUTES = 'rendergate.dev/prefer-routes';
export const CHALLENGE = '/.well-known/acme-challenge/token';

const HOSTS = [...NAMES, 'a.shop.test', '*.shop.test', '*.shop.test', '*.a.shop.test', '*.test'];
const PATH_TYPES = ['Prefix', 'Prefix', 'Exact', 'ImplementationSpecific'];
const DENIED = ['/a/b', '/A', 'exact:/a', '/a%20b', 'regex:b$', 'regex:(?i)^/a/[0-9]'];
const EXPRESSIONS = [
  '/a/(.*)',
  '/a/?(.*)',
  '/a/',
  '/a(/|$)(.*)',
  '/[ab]+$',
  '/a/[0-9]+',
  '/(a|b)/c',
  '/.*b',
  '/a',
  '/',
];
const WHOLE_PATHS = ['/a/.*', '/a(/.*)?', '/[ab]+', '/a/[0-9]+', '/(a|b)/c', '.*b', '(?i)/a', '/a b.*', '/(?!a).*'];
const VALUE_EXPRESSIONS = ['1.*', '\\d', '.*2', '2|12'];
const NETWORKS = ['127.0.0.1', '127.0.0.0/30', '127.0.0.8/29, 2001:db8::/32', '127.0.0.0/8'];

export type Kind = keyof typeof GENERATORS;

/** Each makes one of a few objects of its kind. */
export const GENERATORS = { ingress: randomIngress, gateway: randomGateway, route: randomRoute, grant: randomGrant };

function times<T>(random: Random, least: number, most: number, make: (index: number) => T): T[] {
  return Array.from({ length: least + random.int(most - least + 1) }, (_, index) => make(index));
}

function maybe<T>(random: Random, percent: number, make: () => T): T | undefined {
  return random.chance(percent) ? make() : undefined;
}

function serviceName(random: Random): string {
  return random.chance(15) ? random.pick(['idle', 'gone']) : random.pick(['web', 'api', 'pay']);
}

function secretName(random: Random): string {
  return random.chance(10) ? 'gone' : random.pick(Object.keys(CERTIFICATES));
}

function randomIngress(random: Random): object {
  const isRegex = random.chance(30);
  const path = (): object => ({
    pathType: isRegex && random.chance(80) ? 'ImplementationSpecific' : random.pick(PATH_TYPES),
    path: random.chance(3) ? CHALLENGE : random.pick(isRegex ? EXPRESSIONS : PATHS),
    backend: to(serviceName(random)),
  });
  const rules = times(random, random.chance(10) ? 0 : 1, 2, () => ({
    host: maybe(random, 85, () => random.pick(random.chance(40) ? ['shop.test'] : HOSTS)),
    http: maybe(random, 95, () => ({ paths: times(random, 1, 3, path) })),
  }));
  const hosts = rules.flatMap(({ host }) => host ?? []);
  const tls = (): object => ({
    secretName: secretName(random),
    hosts: maybe(random, 85, () => (random.chance(80) ? hosts : [random.pick(HOSTS)])),
  });
  const spec = {
    ingressClassName: random.chance(35) ? random.pick([compatibleClass, stringPrefixClass]).metadata.name : 'haproxy',
    rules,
    defaultBackend: maybe(random, rules.length === 0 ? 100 : isRegex ? 40 : 20, () => to(serviceName(random))),
    tls: maybe(random, 50, () => [tls()]),
  };
  const regex = random.pick([
    { 'use-regex': 'true' },
    { 'rewrite-target': '/new/$1' },
    { 'rewrite-target': 'https://other.test/new' },
  ]);
  const snippet = maybe(random, spec.ingressClassName === 'haproxy' ? 0 : 20, () => ({
    'nginx.ingress.kubernetes.io/server-snippet': random.pick(['location /a/b { deny all; }', 'gzip on;']),
  }));
  const annotations = { ...(isRegex ? regex : {}), ...snippet, ...randomAnnotations(random, 10) };
  return ingress(random.pick(NAMESPACES), `site-${random.int(3)}`, spec, annotations);
}

/** Each annotation has a chance of `percent`. */
export function randomAnnotations(random: Random, percent: number): Record<string, string> {
  const choices: Record<string, string>[] = [
    { 'allow-source-range': random.pick(NETWORKS) },
    { 'allow-source-range': random.pick(NETWORKS) },
    { 'deny-source-range': random.pick(NETWORKS) },
    { 'auth-secret': random.pick(['staff', 'staff', 'gone']) },
    { 'server-alias': random.pick(HOSTS) },
    { 'server-alias': random.pick(HOSTS) },
    { 'from-to-www-redirect': 'true' },
    { [random.pick(['ssl-redirect', 'force-ssl-redirect'])]: 'true' },
    { [random.pick(['permanent-redirect', 'temporal-redirect'])]: `https://${random.pick(NAMES)}/moved` },
    { 'app-root': random.pick(['/a', '/b']) },
    { 'deny-paths': random.pick(DENIED) },
    { 'deny-paths': random.pick(DENIED) },
    { 'fixed-responses': `${random.pick(DENIED)} ${random.pick([204, 410])}` },
    { 'path-rewrite': random.pick(['/one', '/two']) },
    { canary: 'true', ...random.pick([{ 'canary-weight': '50' }, { 'canary-by-header': 'x-canary' }]) },
    // An invalid value quarantines the Ingress.
    random.chance(50) ? { [random.pick(['app-root', 'allow-source-range'])]: 'invalid' } : {},
  ];
  return Object.assign({}, ...random.some(choices, percent)) as Record<string, string>;
}

function randomGateway(random: Random): object {
  const [namespace, name] = random.pick([GATEWAYS[0], ...GATEWAYS]);
  const listeners = times(random, 1, 4, (index) => {
    const port = random.pick([80, 80, 443, 443, 8080, 8443] as const);
    const isTls = PORTS[port] === 'https';
    return {
      name: `l${index}`,
      port,
      protocol: isTls ? 'HTTPS' : 'HTTP',
      hostname: maybe(random, 40, () => random.pick(HOSTS)),
      tls: isTls ? { certificateRefs: [{ name: secretName(random) }] } : undefined,
      allowedRoutes: { namespaces: { from: random.chance(85) ? 'All' : 'Same' } },
    };
  });
  const annotations = maybe(random, 15, () =>
    random.pick([
      ...NETWORKS.map((network) => ({ 'rendergate.dev/allow-source-range': network })),
      ...NETWORKS.map(() => ({ 'rendergate.dev/auth-secret': 'staff' })),
    ]),
  );
  return gateway(namespace, name, listeners, {}, { annotations });
}

function randomRoute(random: Random): object {
  const parentRefs = times(random, 1, 2, () => {
    const [namespace, name] = random.pick([GATEWAYS[0], ...GATEWAYS]);
    return { namespace, name, sectionName: maybe(random, 20, () => `l${random.int(3)}`) };
  });
  const hostnames = [...new Set(times(random, 0, 2, () => random.pick(HOSTS)))];
  const isApi = random.chance(35);
  const rules = times(random, 1, 3, () => randomRule(random, isApi));
  const access = maybe(random, isApi ? 70 : 25, () =>
    random.pick([
      { 'rendergate.dev/allow-source-range': random.pick([...NETWORKS, 'invalid']) },
      { 'rendergate.dev/deny-source-range': random.pick(NETWORKS) },
      { 'rendergate.dev/deny-paths': random.pick(DENIED) },
      { 'rendergate.dev/auth-secret': random.pick(['staff', 'staff', 'gone']) },
    ]),
  );
  const annotations = { ...access, ...maybe(random, 15, () => ({ 'rendergate.dev/timeout-server': '90s' })) };
  return httpRoute(
    random.pick(NAMESPACES),
    `route-${random.int(3)}`,
    { parentRefs, hostnames, rules },
    { annotations },
  );
}

/** Most rules of an API match a method and have a CORS filter, on the rule or on some of its backends. */
function randomRule(random: Random, isApi: boolean): object {
  const cors = (percent: number): object[] =>
    random.chance(isApi ? percent : 3) ? [{ type: 'CORS', cors: { allowOrigins: [ORIGIN] } }] : [];
  const ruleCors = cors(60);
  const conditions = (names: readonly string[]): object[] =>
    random.some(names, 15).map((name) => ({
      name,
      ...(random.chance(30)
        ? { type: 'RegularExpression', value: random.pick(VALUE_EXPRESSIONS) }
        : { value: random.pick(VALUES) }),
    }));
  const matches = times(random, 1, 2, () => ({
    path: random.chance(20)
      ? { type: 'RegularExpression', value: random.pick(WHOLE_PATHS) }
      : { type: random.pick(['PathPrefix', 'PathPrefix', 'Exact']), value: random.pick(PATHS) },
    method: maybe(random, isApi ? 90 : 15, () => (random.chance(10) ? 'OPTIONS' : random.pick(METHODS))),
    headers: conditions(HEADERS),
    queryParams: conditions(PARAMETERS),
  }));
  const backendRefs = times(random, random.chance(5) ? 0 : 1, random.chance(20) ? 3 : 1, () =>
    backendRef(serviceName(random), {
      weight: maybe(random, 25, () => random.int(4)),
      namespace: maybe(random, 10, () => random.pick(NAMESPACES)),
      filters: ruleCors.length === 0 ? cors(50) : undefined,
    }),
  );
  const requestRedirect = { hostname: random.pick(NAMES), statusCode: random.pick([301, 302]) };
  const urlRewrite = { path: { type: 'ReplaceFullPath', replaceFullPath: random.pick(['/one', '/two']) } };
  const extensionRef = { group: 'example.test', kind: 'Filter', name: 'unknown' };
  const variants: Record<string, { filters?: object[]; backendRefs?: object[]; retry?: object }> = {
    plain: {},
    redirect: { filters: [{ type: 'RequestRedirect', requestRedirect }], backendRefs: [] },
    rewrite: { filters: [{ type: 'URLRewrite', urlRewrite }] },
    retry: { retry: { attempts: 2 } },
    extension: { filters: [{ type: 'ExtensionRef', extensionRef }] },
  };
  const variant = random.weighted({ plain: 36, redirect: 4, rewrite: 4, retry: 2, extension: 1 });
  const { filters = [], ...rest } = variants[variant] ?? {};
  return { matches, backendRefs, filters: [...filters, ...ruleCors], ...rest };
}

/** An ACME solver of either kind, as cert-manager writes it. */
export function randomSolver(random: Random): object {
  const [namespace, name] = SHARED_GATEWAY;
  const host = random.pick(NAMES);
  if (random.chance(50)) return ingress(namespace, 'solver', { rules: [rule(host, ['Exact', CHALLENGE, 'pay'])] });
  const rules = [{ matches: [{ path: { type: 'Exact', value: CHALLENGE } }], backendRefs: [backendRef('api')] }];
  return httpRoute(namespace, 'solver', { parentRefs: [{ namespace, name }], hostnames: [host], rules });
}

/** A route on the shared Gateway that takes every path of these hosts. */
export function successorRoute(random: Random, hostnames: readonly string[]): object {
  const [namespace, name] = SHARED_GATEWAY;
  const rules = [
    { matches: [{ path: { type: 'PathPrefix', value: '/' } }], backendRefs: [backendRef(serviceName(random))] },
  ];
  return httpRoute(random.pick(NAMESPACES), 'successor', { parentRefs: [{ namespace, name }], hostnames, rules });
}

function randomGrant(random: Random): object {
  const [namespace = '', from = ''] = random.shuffled(NAMESPACES);
  return referenceGrant(namespace, 'services', { kind: 'HTTPRoute', namespace: from }, { kind: 'Service' });
}
