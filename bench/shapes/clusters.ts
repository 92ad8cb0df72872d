// Clusters whose objects share hosts, Services, Secrets and lists, as those of the other suites do not.
import { gateway, gatewayClass, httpRoute, prefixRule } from '../../test/controller/gateway-objects.js';
import { ingress, ingressClass, rule, service } from '../../test/support/objects.js';
import type { ShapeName } from './names.js';

export interface Shape {
  /** One Ingress or route. Its revisions have different paths or headers. */
  object(index: number, revision: number): object;
  /** All objects lead to the first Service, whose Pods grow with the cluster. */
  readonly hasOneService?: true;
  /** The settings, which grow with the cluster too. */
  settings?(size: number): object;
}

/** The name of the wildcard certificate. The first Ingress, or the Gateway, always uses it. */
export const CERTIFICATE = 'shop/wildcard';
const ONE_HOST = 'api.example.com';
const PODS = 3;

const RULES: readonly ((index: number) => Record<string, string>)[] = [
  (index) => ({ 'timeout-server': `${30 + index}s`, 'body-size-max': `${1 + (index % 50)}m` }),
  (index) => ({ 'enable-cors': 'true', 'cors-allow-origin': `https://ui-${index}.example.com` }),
  (index) => ({ 'allow-source-range': `10.${index % 250}.0.0/16,192.0.2.0/24` }),
  (index) => ({ 'rate-limit-rps': String(10 + index) }),
  (index) => ({ affinity: 'cookie', 'session-cookie-name': `session${index}` }),
  (index) => ({ 'auth-url': `https://auth.example.com/check?app=${index}` }),
  (index) => ({ 'response-headers': `X-App: app-${index}` }),
];

interface Place {
  readonly namespace?: string;
  readonly host?: string;
  readonly path: string;
  readonly to?: string;
  readonly hasTls?: boolean;
}

const nameOf = (index: number): string => `app-${index}`;
const hostOf = (index: number): string => `${nameOf(index)}.example.com`;
const teamOf = (index: number): string => (index % 1_000 === 0 ? 'shop' : `team-${index % 1_000}`);

function site(index: number, place: Place, annotations: Record<string, string> = {}): object {
  const { namespace = 'shop', host = hostOf(index), path, to = nameOf(index), hasTls = index === 0 } = place;
  const rules = [rule(host, [annotations['use-regex'] ? 'ImplementationSpecific' : 'Prefix', path, to])];
  const tls = hasTls && { tls: [{ hosts: [host], secretName: 'wildcard' }] };
  return ingress(namespace, nameOf(index), { rules, ...tls }, annotations);
}

function route(index: number, { namespace = 'shop', host = hostOf(index), path }: Place, headers: object[][]): object {
  const match = { path: { type: 'PathPrefix', value: path } };
  const rules = headers.map((one) => prefixRule(path, nameOf(index), { matches: [{ ...match, headers: one }] }));
  const parentRefs = [{ namespace: 'shop', name: 'edge' }];
  return httpRoute(namespace, nameOf(index), { parentRefs, hostnames: [host], rules });
}

export const SHAPES: Readonly<Record<ShapeName, Shape>> = {
  hosts: { object: (index, revision) => site(index, { namespace: teamOf(index), path: `/v${revision}` }) },
  namespace: { object: (index, revision) => site(index, { path: `/v${revision}`, hasTls: true }) },
  paths: { object: (index, revision) => site(index, { host: ONE_HOST, path: `/${index}/v${revision}`, hasTls: true }) },
  rewrites: {
    object: (index, revision) =>
      site(
        index,
        { host: ONE_HOST, path: `/${index}/v${revision}(/|$)(.*)` },
        { 'use-regex': 'true', 'rewrite-target': '/$2' },
      ),
  },
  annotated: {
    object: (index, revision) =>
      site(index, { namespace: teamOf(index), path: `/v${revision}` }, RULES[index % RULES.length]?.(index)),
  },
  service: { object: (index, revision) => site(index, { path: `/v${revision}`, to: nameOf(0) }), hasOneService: true },
  list: {
    object: (index, revision) => site(index, { path: `/v${revision}` }, { 'request-headers': `X-App: app-${index}` }),
    settings: (size) => {
      const ranges = Array.from({ length: size }, (_, index) => `10.${index >> 8}.${index & 255}.0/24`);
      return { defaultAnnotations: { 'rendergate.dev/deny-source-range': ranges.join() } };
    },
  },
  routes: { object: (index, revision) => route(index, { namespace: teamOf(index), path: `/v${revision}` }, [[]]) },
  'route-paths': {
    object: (index, revision) =>
      route(index, { host: ONE_HOST, path: `/${index}/v${revision}` }, [[], [{ name: 'x-beta', value: 'on' }]]),
  },
  previews: {
    object: (index, revision) =>
      route(index, { host: ONE_HOST, path: '/' }, [[{ name: 'x-preview', value: `${index}-${revision}` }]]),
  },
};

/** The EndpointSlice of an object's Service. Each revision replaces one Pod. */
export function podsOf(shape: Shape, size: number, index: number, revision = 0): object {
  const { metadata } = shape.object(index, 0) as { metadata: { namespace: string } };
  const first = 4 * index + revision;
  const endpoints = Array.from({ length: shape.hasOneService ? size / 5 : PODS }, (_, at) => ({
    addresses: [`198.19.${(first + at) >> 8}.${(first + at) & 255}`],
  }));
  return { ...service(metadata.namespace, nameOf(index), 9000)[1], endpoints };
}

/** Without the certificate and the Pods of the first Service, which change. */
export function clusterOf(shape: Shape, size: number): object[] {
  const objects = Array.from({ length: size }, (_, index) => shape.object(index, 0));
  const services = (shape.hasOneService ? objects.slice(0, 1) : objects).flatMap((object, index) => [
    ...service((object as { metadata: { namespace: string } }).metadata.namespace, nameOf(index)),
    ...(index === 0 ? [] : [podsOf(shape, size, index)]),
  ]);
  const allowedRoutes = { namespaces: { from: 'All' } };
  const listeners = [
    { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes },
    { name: 'https', port: 443, protocol: 'HTTPS', allowedRoutes, tls: { certificateRefs: [{ name: 'wildcard' }] } },
  ];
  const hasRoutes = (objects[0] as { kind: string }).kind === 'HTTPRoute';
  return [
    ...(hasRoutes ? [gatewayClass, gateway('shop', 'edge', listeners)] : [ingressClass]),
    ...services,
    ...objects,
  ];
}
