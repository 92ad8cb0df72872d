// The Kubernetes objects of a state.
import { gateway, GATEWAY_GROUP, namespaceObject } from '../../controller/gateway-objects.js';
import { jwksOf } from '../../controller/jwt/tokens.js';
import { Random } from '../../fuzz/random.js';
import { ingress, secret, tlsSecret } from '../../support/objects.js';
import { PORTS, ZONES } from '../network.js';
import {
  annotated,
  type Annotations,
  endpointSlice,
  SAME_ZONE,
  service,
  SHARED_GATEWAY,
  withHints,
} from '../objects.js';
import { secretsOf, type SiteCertificates } from './certificates.js';
import { ANNOTATION_VALUES, type Context, FILTER_SETTINGS, ROWS } from './features.js';
import type { AccessKeys } from './keys.js';
import { parentAnnotations } from './parents.js';
import { aliasOf, declaredHostOf, has, hostOf, isIngress, isStream, LISTENERS, namespaceOf } from './state.js';
import {
  isShared,
  namesOf,
  needsOptOut,
  other,
  OUTSIDER,
  ownersOf,
  pathsOf,
  rolesOf,
  USERS,
  usesRegex,
  wildcardOf,
} from './state.js';
import type { Role, Route, State, TenantIndex } from './state.js';
import { signerOfTenant } from './tokens.js';

export const COMPATIBLE_CLASS = 'nginx';
const GATEWAY = 'edge';
const SHARED_SET = 'shared';
const FROM_ALL = { namespaces: { from: 'All' } };
const UNREAD_RULES = [
  'haproxy.org/allow-list',
  'konghq.com/plugins',
  'k8s.apisix.apache.org/allowlist-source-range',
  'alb.ingress.kubernetes.io/inbound-cidrs',
  'rendergate.dev/allowed-networks',
];
/** Of the password `password`. */
const HASH = '$1$abcdefgh$G//4keteveJp0qb8z2DxG/';

export interface Fixtures {
  readonly keys: AccessKeys;
  readonly certificates: SiteCertificates;
  readonly clients: Context['clients'];
  /** The authentication service that all Gateways and ListenerSets use. */
  readonly authUrl: string;
  /** The address of the route's Pod with this role. */
  addressOf(route: Route, role: Role): string;
  clusterIpOf(route: Route, role: Role): string;
}

export function gatewayOf(state: State): string {
  return `${namespaceOf(state, 0)}/${GATEWAY}`;
}

/** The entries of `hostOwnership.grants`. */
export function grantsOf(state: State): [host: string, namespaces: string[]][] {
  const owners = ownersOf(state).map((tenant) => namespaceOf(state, tenant));
  const hosts = [hostOf(state), aliasOf(state), `www.${hostOf(state)}`];
  return [
    [wildcardOf(state), [namespaceOf(state, OUTSIDER)]],
    ...hosts.map((host): [string, string[]] => [host, owners]),
  ];
}

/** With default settings, the tenants may share only what they shared at the first start. These objects exist only then. */
export function earlierUsersOf(state: State): object[] {
  const using = (tenant: TenantIndex, hosts: string[]): object =>
    ingress(namespaceOf(state, tenant), 'earlier', { rules: hosts.map((host) => ({ host })) });
  const hosts = [hostOf(state), aliasOf(state), `www.${hostOf(state)}`];
  return [using(0, hosts), using(1, hosts), using(OUTSIDER, [wildcardOf(state)])];
}

export function withoutDelegation(object) {
  const annotations = Object.entries(object.metadata.annotations ?? {});
  const others = annotations.filter(([key]) => key !== 'rendergate.dev/delegate-hosts');
  if (others.length === annotations.length) return object;
  return { ...object, metadata: { ...object.metadata, annotations: Object.fromEntries(others) } };
}

export function manifestsOf(state: State, fixtures: Fixtures): object[] {
  return [
    ...([0, 1, OUTSIDER] as const).flatMap((tenant) => tenantObjects(state, tenant, fixtures)),
    ...parentObjects(state, fixtures),
    ...state.routes.flatMap((route) => [
      ...serviceObjects(state, route, fixtures),
      ...routeObjects(state, route, fixtures),
      ...(route.flaw === 'foreign policy' ? [foreignPolicy(state, route)] : []),
    ]),
  ];
}

/** The Gateway of the history, and its ListenerSets on the shared Gateway. */
export function parentObjects(state: State, fixtures: Fixtures): object[] {
  const { settings, parents } = state;
  const sets = settings.hasSharedGateway ? [sharedListenerSet(state, 0), sharedListenerSet(state, OUTSIDER)] : [];
  return [
    annotated(gatewayObject(state), parentAnnotations(state, parents.gateway, fixtures)),
    ...sets.map((set) => annotated(set, parentAnnotations(state, parents.sets, fixtures))),
  ];
}

function tenantObjects(state: State, tenant: TenantIndex, { keys, certificates }: Fixtures): object[] {
  const { pod, cas, signers } = keys;
  const namespace = namespaceOf(state, tenant);
  const { ca, caSecret, user } = state.tenants[tenant];
  const key = signers[signerOfTenant(state, tenant)];
  const users = [USERS[user], 'guessed'];
  return [
    namespaceObject(namespace),
    ...secretsOf(state, tenant).map((name) => tlsSecret(`${namespace}/${name}`, certificates[name])),
    secret(`${namespace}/upstream`, { 'ca.crt': pod.cert }),
    secret(`${namespace}/users`, { auth: users.map((name) => `${name}:${HASH}`).join('\n') }),
    secret(
      `${namespace}/token-keys`,
      state.seed % 4 < 2 ? { 'jwks.json': jwksOf(key) } : { 'keys.pem': signers.retired.pem + key.pem },
    ),
    secret(`${namespace}/user-map`, Object.fromEntries(users.map((name) => [name, HASH]))),
    secret(`${namespace}/ca-${caSecret}`, { 'ca.crt': cas[ca].ca.cert }),
    secret(`${namespace}/ca-${other(caSecret)}`, { 'ca.crt': cas[other(ca)].ca.cert }),
    ...(tenant === 0 ? cas.map((one, at) => secret(`${namespace}/gateway-ca-${at}`, { 'ca.crt': one.ca.cert })) : []),
  ];
}

export function protocolOf({ routes }: State, port: number): string {
  if (port === LISTENERS.http) return routes.some((route) => route.port === port) ? 'TCP' : 'HTTP';
  return port === LISTENERS.tcp ? 'TCP' : port === LISTENERS.tls ? 'TLS' : 'HTTPS';
}

function gatewayObject(state: State): object {
  const listeners = state.ports.map((port) => {
    const protocol = protocolOf(state, port);
    const tls = ['HTTPS', 'TLS'].includes(protocol) && {
      tls: { mode: 'Terminate', certificateRefs: secretsOf(state, 0).map((name) => ({ name })) },
    };
    return { name: `port-${port}`, port, protocol, ...tls, allowedRoutes: FROM_ALL };
  });
  const validation = { caCertificateRefs: [{ group: '', kind: 'Secret', name: `gateway-ca-${state.gatewayCa}` }] };
  const frontend = { default: {}, perPort: [{ port: LISTENERS.mutualTls, tls: { validation } }] };
  const edge = gateway(namespaceOf(state, 0), GATEWAY, listeners, {
    allowedListeners: FROM_ALL,
    ...(state.ports.includes(LISTENERS.mutualTls) && { tls: { frontend } }),
  });
  // A TCPRoute takes every host of its listener.
  const delegation = { 'rendergate.dev/delegate-hosts': `*=${namespaceOf(state, 1)}` };
  return state.settings.hasOwnership ? annotated(edge, delegation) : edge;
}

/** The operator's Gateway on the ports of the Ingresses, which all histories of a batch share. */
export function sharedGatewayObjects({ pod }: AccessKeys): object[] {
  const { namespace, name } = SHARED_GATEWAY;
  const listeners = [
    { name: 'http', port: LISTENERS.http, protocol: 'HTTP', allowedRoutes: FROM_ALL },
    {
      name: 'https',
      port: LISTENERS.https,
      protocol: 'HTTPS',
      allowedRoutes: FROM_ALL,
      tls: { certificateRefs: [{ name }] },
    },
  ];
  return [
    namespaceObject(namespace),
    tlsSecret(`${namespace}/${name}`, pod),
    gateway(namespace, name, listeners, { allowedListeners: FROM_ALL }),
  ];
}

/** Gives the shared Gateway the certificates of the first tenant for its names, and the outsider's for the wildcard. */
function sharedListenerSet(state: State, tenant: TenantIndex): object {
  const tls = { certificateRefs: secretsOf(state, tenant).map((name) => ({ name })) };
  const hostnames = tenant === OUTSIDER ? [wildcardOf(state)] : [hostOf(state), aliasOf(state)];
  const listeners = hostnames.map((hostname, at) => ({
    name: `https-${at}`,
    hostname,
    port: LISTENERS.https,
    protocol: 'HTTPS',
    tls,
    allowedRoutes: FROM_ALL,
  }));
  return {
    apiVersion: `${GATEWAY_GROUP}/v1`,
    kind: 'ListenerSet',
    metadata: { namespace: namespaceOf(state, tenant), name: SHARED_SET, generation: 1 },
    spec: { parentRef: SHARED_GATEWAY, listeners },
  };
}

function sharedParentsOf(state: State, route: Route): object[] {
  const namespace = namespaceOf(state, route.tenant === OUTSIDER ? OUTSIDER : 0);
  return isShared(state, route) ? [SHARED_GATEWAY, { kind: 'ListenerSet', namespace, name: SHARED_SET }] : [];
}

/** No controller's policy can name an Ingress, but Istio's can name its Service. */
function foreignPolicy(state: State, route: Route): object {
  const { kind, name, tenant } = route;
  const metadata = { namespace: namespaceOf(state, tenant), name };
  if (isIngress(route)) {
    const spec = { targetRefs: [{ group: '', kind: 'Service', name: `${name}-app` }] };
    return { apiVersion: 'security.istio.io/v1', kind: 'AuthorizationPolicy', metadata, spec };
  }
  const spec = { targetRefs: [{ group: GATEWAY_GROUP, kind, name }], authorization: { defaultAction: 'Deny' } };
  return { apiVersion: 'gateway.envoyproxy.io/v1alpha1', kind: 'SecurityPolicy', metadata, spec };
}

function serviceObjects(state: State, route: Route, { addressOf, clusterIpOf }: Fixtures): object[] {
  return rolesOf(route).flatMap((role) => {
    const title = `${namespaceOf(state, route.tenant)}/${route.name}-${role}`;
    const clusterIP = clusterIpOf(route, role);
    const ports = [{ name: 'http', port: PORTS.pod }];
    const slice = endpointSlice(title, [addressOf(route, role)]);
    if (route.variant % 4 === 0) return [service(title, { ports, clusterIP }), slice];
    // New Pods can be in another zone than those that they replace.
    const zone = new Random(route.variant + route.rollouts).chance(70) ? ZONES.own : ZONES.other;
    return [service(title, { ports, clusterIP, ...SAME_ZONE }), withHints(slice, () => [zone])];
  });
}

/** The Ingress and its canary, or the route and its ListenerSet. */
export function routeObjects(state: State, route: Route, fixtures: Fixtures): object[] {
  const own = [...route.features.filter((name) => !isCanary(name)), ...timeoutsOf(route)];
  if (needsOptOut(state, route)) own.push('enable-global-auth');
  const annotations = annotationsOf(state, route, fixtures, withJwtFlaw(route, own));
  if (route.flaw === 'invalid range') annotations['rendergate.dev/allow-source-range'] = 'the office';
  if (route.flaw === 'foreign annotation') annotations[new Random(route.variant).pick(UNREAD_RULES)] = '192.0.2.0/24';
  if (!isIngress(route)) return gatewayRoute(state, route, annotations, fixtures);
  const main = ingressObject(state, route, 'app', annotations);
  if (!has(route, 'canary')) return [main];
  const features = [...route.features.filter(isCanary), ...(usesRegex(route) ? ['use-regex'] : [])];
  if (has(route, 'prefer-routes')) features.push('prefer-routes');
  return [main, ingressObject(state, route, 'canary', annotationsOf(state, route, fixtures, features))];
}

function withJwtFlaw({ flaw, variant }: Route, features: string[]): string[] {
  const others = features.filter((name) => !name.startsWith('jwt-'));
  const options = ['jwt-issuer', 'jwt-audiences', 'jwt-scopes', 'jwt-claims', 'jwt-claim-headers'];
  if (flaw === 'JWT without keys') return [...others, new Random(variant).pick(options)];
  if (flaw !== 'JWT and a password') return features;
  return [...others.filter((name) => name !== 'satisfy'), 'auth-secret', 'jwt-provider', 'jwt-audiences'];
}

/** A timeout changes the names of a route's backends and its way through the frontend, so most routes have one. */
function timeoutsOf(route: Route): string[] {
  if (isIngress(route) || isStream(route)) return [];
  return new Random(route.variant).some(['timeout-server', 'proxy-read-timeout', 'proxy-send-timeout'], 25);
}

function isCanary(feature: string): boolean {
  return feature.startsWith('canary');
}

function annotationsOf(state: State, route: Route, fixtures: Fixtures, features: string[]): Record<string, string> {
  const { clients } = fixtures;
  const authAddress = has(route, 'auth-url') ? fixtures.addressOf(route, 'auth') : '';
  const entries = features.flatMap((name): [string, string][] => {
    const row = ROWS.get(name);
    const generate = ANNOTATION_VALUES[name];
    if (row === undefined || generate === undefined) return [];
    // A change of one annotation leaves the others as they are.
    const random = new Random(route.variant + [...ROWS.keys()].indexOf(name));
    const isNginx = route.isCompatible && row.nginx !== undefined && (row.isNginxOnly === true || random.chance(75));
    const key = isNginx
      ? `nginx.ingress.kubernetes.io/${random.pick(row.nginx?.names ?? [])}`
      : `rendergate.dev/${name}`;
    return [[key, generate({ state, route, random, isNginx, clients, authAddress })]];
  });
  const hasUserMap = entries.some(([, value]) => value === 'auth-map');
  return Object.fromEntries(entries.map(([key, value]) => [key, hasUserMap && value === 'users' ? 'user-map' : value]));
}

function ingressObject(state: State, route: Route, role: Role, annotations: Annotations): object {
  const backend = { service: { name: `${route.name}-${role}`, port: { number: PORTS.pod } } };
  // On a shared path, a canary could join a sibling and get that one's rules.
  const paths = pathsOf(role === 'app' ? route : { ...route, paths: [] }).map(({ type, value }) => ({
    path: value,
    pathType: type,
    backend,
  }));
  const host = declaredHostOf(state, route);
  const hosts = route.tenant === OUTSIDER ? [host] : [host, aliasOf(state)];
  const spec = {
    ...(route.isCompatible && { ingressClassName: COMPATIBLE_CLASS }),
    rules: [{ host, http: { paths } }],
    tls: secretsOf(state, route.tenant).map((secretName) => ({ hosts, secretName })),
  };
  const name = role === 'app' ? route.name : `${route.name}-${role}`;
  return ingress(namespaceOf(state, route.tenant), name, spec, annotations);
}

function gatewayRoute(state: State, route: Route, annotations: Annotations, fixtures: Fixtures): object[] {
  const { kind, name, port } = route;
  const metadata = { namespace: namespaceOf(state, route.tenant), name, generation: 1 };
  const object = (kind: string, spec: object): object => ({ apiVersion: `${GATEWAY_GROUP}/v1`, kind, metadata, spec });
  const parentRef = { namespace: namespaceOf(state, 0), name: GATEWAY };
  const hostname = declaredHostOf(state, route);
  const hostnames = kind === 'TCPRoute' ? {} : { hostnames: namesOf(state, route) };
  const shared = sharedParentsOf(state, route);
  const attachedTo = (parent: object): object =>
    annotated(object(kind, { parentRefs: [parent, ...shared], ...hostnames, rules: rulesOf(route) }), annotations);
  if (port !== LISTENERS.https && route.hasListener !== true)
    return [attachedTo({ ...parentRef, ...(port && { sectionName: `port-${port}` }) })];
  const protocol = isStream(route) ? { protocol: 'TLS', tls: { mode: 'Passthrough' } } : { protocol: 'HTTP' };
  const listeners = [{ name: 'own', port: port ?? LISTENERS.http, hostname, ...protocol }];
  const set = annotated(
    object('ListenerSet', { parentRef, listeners }),
    parentAnnotations(state, state.parents.sets, fixtures),
  );
  return [set, attachedTo({ kind: 'ListenerSet', name })];
}

function rulesOf(route: Route): object[] {
  const backendRef = { name: `${route.name}-app`, port: PORTS.pod };
  if (isStream(route)) return [{ backendRefs: [backendRef] }];
  return pathsOf(route).map(({ type, value }) => {
    const filters = route.features
      .filter((name) => name !== 'URLRewrite' || type !== 'Exact')
      .flatMap((name) => (FILTER_SETTINGS[name] ? [{ type: name, ...FILTER_SETTINGS[name](route) }] : []));
    const [, service, method] = value.split('/');
    const path = { type: type === 'Exact' ? type : 'PathPrefix', value };
    const matches = [route.kind === 'GRPCRoute' ? { method: { service, method } } : { path }];
    if (has(route, 'RequestRedirect')) return { matches, filters };
    return route.variant % 3 === 0
      ? { matches, backendRefs: [{ ...backendRef, filters }] }
      : { matches, filters, backendRefs: [backendRef] };
  });
}
