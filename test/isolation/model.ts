// The innocent tenants: the objects that they store, and what their clients must get. Nothing here asks rendergate.
import { backendRef, gateway, gatewayClass, namespaceObject, referenceGrant } from '../controller/gateway-objects.js';
import { ingressClass, secret, tlsSecret } from '../support/objects.js';
import { customerSitesOf, customersOf } from './customers.js';
import { internalObjectsOf, internalSitesOf } from './internal-sites.js';
import { type Keys, UPSTREAM_NAME } from './keys.js';
import { type Pod, PORTS, ZONES } from './network.js';
import { endpointSlice, HOSTILE, route, SAME_ZONE, service, EDGE_GATEWAY, site, times } from './objects.js';
import { PATH, withHints, withTerminating } from './objects.js';
import { sharedObjectsOf, sharedSitesOf, type Stage } from './shared-sites.js';

/** Services with Pods. `marker` gets a new Pod with every change, which shows when the change is published. */
export const SERVICES = ['shop/web', 'shop/next', 'shop/api', 'blog/v1', 'blog/v2', 'marker/web'] as const;
export type ServiceName = (typeof SERVICES)[number];

/** These prefer the proxy's zone. As their Pods are replaced, all, some or none of them are in it, or one has no hint. */
const ZONAL_SERVICES: readonly ServiceName[] = ['shop/next', 'shop/api', 'blog/v1'];
const HINTS = [[ZONES.own], [ZONES.other], [ZONES.own], [ZONES.other, ZONES.own], []];

/** The edge Gateway has a listener for each of these Secrets of the hostile tenant. */
export const HOSTILE_LISTENERS = ['evil-0', 'evil-1', 'evil-2'] as const;
/** The hostile tenant may serve this path of www.shop.test. */
export const DELEGATED_PATH = `${PATH}/admin`;
export const CREDENTIALS = { authorization: `Basic ${btoa('staff:password')}` };
const PASSWORD_FILE = 'staff:$1$abcdefgh$G//4keteveJp0qb8z2DxG/';

const RELEASES: readonly Record<string, string>[] = [
  {},
  { 'body-size-max': '50m' },
  { 'body-size-max': '50m', 'enable-cors': 'true' },
  { 'request-headers': 'X-Release: 3', 'rate-limit-rps': '10000', 'enable-access-log': 'false' },
  { 'rate-limit-key': 'header:X-Api-Key', 'rate-limit-key-rps': '10000', 'rate-limit-shared': 'true' },
];

/** What the innocent tenants change, besides their Pods. */
export interface Choices {
  /** The percentage of blog.test's requests for blog/v2. */
  readonly weight: number;
  readonly canaryWeight: number;
  readonly certificate: 0 | 1 | 2;
  /** Whether news.shop.test has an allow list. */
  readonly isNewsRestricted: boolean;
  readonly movingHost: string;
  /** Names the host of a listener that has no routes. */
  readonly gatewayRevision: number;
  /** Whether blog has one more Service, Secret, Ingress and HTTPRoute. */
  readonly hasPreview: boolean;
  /** Decides the limits and headers of www.shop.test. None of them restricts access. */
  readonly release: number;
  /** With a shared Gateway: how far one host has moved from an Ingress to a route. */
  readonly stage: Stage;
}

export const INITIAL_CHOICES: Choices = {
  weight: 0,
  canaryWeight: 0,
  certificate: 0,
  isNewsRestricted: false,
  movingHost: 'old.shop.test',
  gatewayRevision: 0,
  hasPreview: false,
  release: 0,
  stage: 'Ingress',
};

export interface State extends Choices {
  readonly pods: Readonly<Record<ServiceName, readonly Pod[]>>;
  /** The replaced Pods that their EndpointSlices still list as serving. */
  readonly terminating: Readonly<Partial<Record<ServiceName, readonly Pod[]>>>;
}

/** What does not change during a run. */
export interface Fixtures {
  readonly keys: Keys;
  readonly listeners: number;
  readonly hasSharedGateway: boolean;
  readonly allowedClient: string;
  /** The Pod that every DNS name leads to. */
  readonly external: Pod;
  /** The Pod of the Ingresses of the internal class. */
  readonly internal: Pod;
}

export interface Site {
  readonly host: string;
  /** By default `PATH`. */
  readonly path?: string;
  /** A port of the edge Gateway. Without one, the site is on the ports of the Ingresses. */
  readonly gatewayPort?: number;
  /** It is on the ports of the internal class. */
  readonly isInternal?: boolean;
  /** For HTTPS: the indexes in `Keys.site` of the certificates that it may present. */
  readonly certificates?: readonly number[];
  /** The Pods that may answer. */
  readonly pods: readonly Pod[];
  /** Only the allowed client may get an answer. It has an allowed address, a password and a certificate. */
  readonly isRestricted?: boolean;
  /** All its Pods stop serving while a site of these Pods gets an access rule, so it may answer 503 until the reload. */
  readonly mayBeHeld?: boolean;
}

export function sitesOf(state: State, fixtures: Fixtures): Site[] {
  const { external, hasSharedGateway } = fixtures;
  const { pods } = state;
  const web = pods['shop/web'];
  const certificates = [state.certificate];
  const split = (first: readonly Pod[], second: readonly Pod[], weight: number): Pod[] => [
    ...(weight < 100 ? first : []),
    ...(weight > 0 ? second : []),
  ];
  const preview = { host: 'preview.blog.test', pods: pods['blog/v2'] };
  return [
    { host: 'www.shop.test', pods: web },
    { host: 'www.shop.test', pods: web, certificates },
    { host: 'admin.shop.test', pods: web, isRestricted: true },
    { host: 'staff.shop.test', pods: web, isRestricted: true },
    { host: 'news.shop.test', pods: web, isRestricted: state.isNewsRestricted },
    { host: state.movingHost, pods: web, certificates },
    { host: 'api.shop.test', pods: pods['shop/api'] },
    { host: 'canary.shop.test', pods: pods['shop/next'] },
    { host: 'split.shop.test', pods: split(web, pods['shop/next'], state.canaryWeight) },
    { host: 'external.shop.test', pods: [external] },
    { host: 'outside.shop.test', gatewayPort: 80, pods: [external] },
    { host: 'gw.shop.test', gatewayPort: 443, pods: web, certificates },
    { host: 'partners.shop.test', gatewayPort: 8443, pods: web, certificates, isRestricted: true },
    { host: 'blog.test', gatewayPort: 80, pods: split(pods['blog/v1'], pods['blog/v2'], state.weight) },
    { host: 'archive.blog.test', gatewayPort: 80, pods: pods['blog/v1'] },
    ...customerSitesOf(state),
    ...internalSitesOf(fixtures),
    ...(state.hasPreview ? [preview, { ...preview, gatewayPort: 80 }] : []),
    ...(hasSharedGateway ? sharedSitesOf(state) : []),
  ];
}

/** What holds while one state replaces another: either may answer. A site that only one of them has is left out. */
export function sitesBetween(before: readonly Site[], after: readonly Site[], { terminating }: State): Site[] {
  const serving = Object.values(terminating).flat();
  const formerly = (site: Site): Site | undefined => before.find((one) => urlOf(one) === urlOf(site));
  // Sites of the same Pods can share a backend, which is held for all of them.
  const heldPods = after.flatMap((next) => {
    const old = formerly(next);
    return old !== undefined && old.isRestricted !== true && next.isRestricted === true ? next.pods : [];
  });
  return after.flatMap((next) => {
    const old = formerly(next);
    if (old === undefined) return [];
    const hasOldPod = old.pods.some((pod) => next.pods.includes(pod) || serving.includes(pod));
    return {
      ...next,
      pods: [...new Set([...old.pods, ...next.pods])],
      isRestricted: old.isRestricted === true && next.isRestricted === true,
      mayBeHeld: !hasOldPod && next.pods.some((pod) => heldPods.includes(pod)),
      ...(next.certificates && { certificates: [...(old.certificates ?? []), ...next.certificates] }),
    };
  });
}

/** The sites of busy keep-alive clients. Their Services never change, so only a stale endpoint can explain an answer. */
export function isKeptAlive({ host, path, certificates }: Site): boolean {
  return (
    certificates === undefined &&
    path === undefined &&
    ['www.shop.test', 'canary.shop.test', 'archive.blog.test'].includes(host)
  );
}

export type Target = Pick<Site, 'host' | 'path' | 'certificates' | 'gatewayPort' | 'isInternal'>;

export function urlOf({ host, path = '', certificates, gatewayPort, isInternal }: Target): string {
  const place = isInternal ? ' (internal)' : gatewayPort === undefined ? '' : ` (Gateway port ${gatewayPort})`;
  return `${certificates ? 'https' : 'http'}://${host}${path}${place}`;
}

/** The marker's EndpointSlice is last. */
export function objectsOf(state: State, fixtures: Fixtures): object[] {
  const addresses = (pods: readonly Pod[] = []): string[] => pods.map(({ address }) => address);
  const sliceOf = (name: ServiceName): object =>
    withTerminating(
      endpointSlice(name, addresses(state.pods[name]), name === 'shop/api' ? PORTS.tlsPod : PORTS.pod),
      addresses(state.terminating[name]),
    );
  return [
    ingressClass,
    gatewayClass,
    ...['edge', 'shop', 'blog', 'marker', HOSTILE].map((name) =>
      namespaceObject(name, { 'kubernetes.io/metadata.name': name }),
    ),
    ...SERVICES.map((name) => service(name, ZONAL_SERVICES.includes(name) ? SAME_ZONE : {})),
    ...edge(state, fixtures),
    ...shop(state, fixtures),
    ...customersOf(state, fixtures),
    ...blog(state, fixtures),
    ...internalObjectsOf(fixtures),
    ...(fixtures.hasSharedGateway ? sharedObjectsOf(state, fixtures) : []),
    site('marker/web', 'marker.test', 'web'),
    ...SERVICES.map((name) => (ZONAL_SERVICES.includes(name) ? withHints(sliceOf(name), hintsOf) : sliceOf(name))),
  ];
}

function hintsOf(address: string): string[] {
  return HINTS[Number(address.split('.')[3]) % HINTS.length] ?? [];
}

function edge({ gatewayRevision }: State, { keys, listeners }: Fixtures): object[] {
  const only = (namespace: string): object => ({
    namespaces: { from: 'Selector', selector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } } },
  });
  const https = (name: string, hostname: string, namespace: string, secretName: string, port = 443): object => ({
    name,
    hostname,
    port,
    protocol: 'HTTPS',
    allowedRoutes: only(namespace),
    tls: { certificateRefs: [{ namespace, name: secretName }] },
  });
  const http = (name: string, hostname: string, namespace: string): object => ({
    name,
    hostname,
    port: 80,
    protocol: 'HTTP',
    allowedRoutes: only(namespace),
  });
  const used = [
    { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } },
    http('spare', `spare-${gatewayRevision}.test`, 'edge'),
    https('shop', 'gw.shop.test', 'shop', 'tls'),
    https('partners', 'partners.shop.test', 'shop', 'tls', 8443),
    ...HOSTILE_LISTENERS.map((name) => https(name, `${name}.evil.test`, HOSTILE, name)),
  ];
  const others = times(listeners - used.length, (index) =>
    index % 8 === 0
      ? https(`tenant-${index}`, `tenant-${index}.test`, 'edge', 'tls')
      : http(`tenant-${index}`, `tenant-${index}.test`, 'edge'),
  );
  const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'clients' }] };
  const tls = { frontend: { default: {}, perPort: [{ port: 8443, tls: { validation } }] } };
  const metadata = { namespace: 'edge', name: 'clients' };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'ca.crt': keys.ca.cert } },
    tlsSecret('edge/tls', keys.upstream),
    gateway(EDGE_GATEWAY.namespace, EDGE_GATEWAY.name, [...used, ...others], { tls }),
  ];
}

function shop(state: State, { keys, allowedClient }: Fixtures): object[] {
  const allowList = { 'allow-source-range': allowedClient };
  const delegation = { 'delegate-hosts': `www.shop.test${DELEGATED_PATH}=${HOSTILE}` };
  const canary = (weight: number): Record<string, string> => ({ canary: 'true', 'canary-weight': String(weight) });
  return [
    tlsSecret('shop/tls', keys.site[state.certificate]),
    secret('shop/staff', { auth: PASSWORD_FILE }),
    secret('shop/upstream-ca', { 'ca.crt': keys.upstream.cert }),
    referenceGrant('shop', 'edge', { kind: 'Gateway', namespace: 'edge' }, { kind: 'Secret' }),
    service('shop/scaled-to-zero'),
    service('shop/external', { type: 'ExternalName', externalName: 'external.test' }),
    site('shop/www', 'www.shop.test', 'web', { ...RELEASES[state.release % RELEASES.length], ...delegation }, 'tls'),
    site('shop/admin', 'admin.shop.test', 'web', allowList),
    site('shop/staff', 'staff.shop.test', 'web', { 'auth-secret': 'staff', 'ssl-redirect': 'false' }),
    site('shop/news', 'news.shop.test', 'web', state.isNewsRestricted ? allowList : {}),
    site('shop/moving', state.movingHost, 'web', {}, 'tls'),
    site('shop/api', 'api.shop.test', 'api', {
      'backend-protocol': 'https',
      'proxy-ssl-secret': 'upstream-ca',
      'proxy-ssl-verify': 'on',
      'proxy-ssl-name': UPSTREAM_NAME,
    }),
    site('shop/stable', 'canary.shop.test', 'scaled-to-zero'),
    site('shop/stable-canary', 'canary.shop.test', 'next', canary(100)),
    site('shop/split', 'split.shop.test', 'web'),
    site('shop/split-canary', 'split.shop.test', 'next', canary(state.canaryWeight)),
    site('shop/external', 'external.shop.test', 'web'),
    site('shop/external-canary', 'external.shop.test', 'external', canary(100)),
    route('shop/outside', 'http', 'outside.shop.test', 'external'),
    route('shop/gw', 'shop', 'gw.shop.test', 'web'),
    route('shop/partners', 'partners', 'partners.shop.test', 'web'),
  ];
}

function blog({ weight, hasPreview }: State, { keys }: Fixtures): object[] {
  const backendRefs = [backendRef('v1', { weight: 100 - weight }), backendRef('v2', { weight })];
  const preview = [
    service('blog/unused'),
    tlsSecret('blog/unused', keys.upstream),
    site('blog/preview', 'preview.blog.test', 'v2'),
    route('blog/preview', 'http', 'preview.blog.test', 'v2'),
  ];
  return [
    route('blog/www', 'http', 'blog.test', [{ backendRefs }]),
    route('blog/archive', 'http', 'archive.blog.test', 'v1'),
    ...(hasPreview ? preview : []),
  ];
}
