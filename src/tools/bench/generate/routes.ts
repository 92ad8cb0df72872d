import { application, type Manifest, metadata, type Place, placeOf } from './objects.js';

const API_VERSION = 'gateway.networking.k8s.io/v1';
export const GATEWAY = { namespace: 'gateways', name: 'public' };
export const SHARED_HOSTNAME = 'apps.example.com';

export interface RouteOptions {
  /** All routes use SHARED_HOSTNAME and differ by path. By default, each has its own hostname. */
  readonly sharedHostname?: boolean;
}

export function gatewayClass(): Manifest {
  return {
    apiVersion: API_VERSION,
    kind: 'GatewayClass',
    metadata: { name: 'haproxy' },
    spec: { controllerName: 'rendergate.dev/haproxy' },
  };
}

/** One HTTP listener that accepts routes from all namespaces. */
export function gateway(): Manifest {
  return {
    apiVersion: API_VERSION,
    kind: 'Gateway',
    metadata: metadata(GATEWAY.name, GATEWAY.namespace),
    spec: {
      gatewayClassName: 'haproxy',
      listeners: [{ name: 'http', protocol: 'HTTP', port: 80, allowedRoutes: { namespaces: { from: 'All' } } }],
    },
  };
}

/** A request with this host and path reaches the route. */
export function routeAddress(number: number, version = 0, options: RouteOptions = {}): { host: string; path: string } {
  const { name, host } = placeOf(number);
  return options.sharedHostname === true
    ? { host: SHARED_HOSTNAME, path: `/${name}/v${version}` }
    : { host, path: `/v${version}` };
}

/** `version` is part of the path and of a timeout, so a new version changes both a map and a backend. */
export function httpRoute(number: number, version = 0, options: RouteOptions = {}): Manifest {
  const { namespace, name } = placeOf(number);
  const { host, path } = routeAddress(number, version, options);
  const timeouts = { request: `${30 + Math.floor(version / 1000)}s${version % 1000}ms` };
  return {
    apiVersion: API_VERSION,
    kind: 'HTTPRoute',
    metadata: metadata(name, namespace),
    spec: {
      parentRefs: [GATEWAY],
      hostnames: [host],
      rules: rulesOf(number, path).map((rule) => ({ ...rule, timeouts })),
    },
  };
}

/** Of ten routes, six are plain. One each has a header match, weights, a header filter and a rewrite. */
function rulesOf(number: number, prefix: string): readonly Manifest[] {
  const path = { type: 'PathPrefix', value: prefix };
  const own = backendRef(placeOf(number));
  // For the cases that use it, the previous application is in the same namespace.
  const other = backendRef(placeOf(number - 1));
  const plain = { matches: [{ path }], backendRefs: [own] };
  switch (number % 10) {
    case 3:
      return [{ matches: [{ path, headers: [{ name: 'X-Canary', value: 'true' }] }], backendRefs: [other] }, plain];
    case 5:
      return [
        {
          ...plain,
          backendRefs: [
            { ...own, weight: 90 },
            { ...other, weight: 10 },
          ],
        },
      ];
    case 7: {
      const requestHeaderModifier = { set: [{ name: 'X-Environment', value: 'production' }], remove: ['X-Debug'] };
      return [{ ...plain, filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier }] }];
    }
    case 9: {
      const urlRewrite = { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } };
      return [{ ...plain, filters: [{ type: 'URLRewrite', urlRewrite }] }];
    }
    default:
      return [plain];
  }
}

function backendRef({ name }: Place): Manifest {
  return { name, port: 80 };
}

/** The HTTPRoute, its Service and its EndpointSlice with three endpoints. */
export function routeApplication(number: number, version = 0, options: RouteOptions = {}): readonly Manifest[] {
  return [httpRoute(number, version, options), ...application(number).slice(1)];
}

/** All objects of a cluster with this many HTTPRoutes on one Gateway. */
export function routeCluster(routes: number, options: RouteOptions = {}): readonly Manifest[] {
  const applications = Array.from({ length: routes }, (_, number) => routeApplication(number, 0, options));
  return [gatewayClass(), gateway(), ...applications.flat()];
}
