// The work that a review of a GRPCRoute, TLSRoute or TCPRoute takes, among few and among many routes of its kind.
import { gatewayClass, GATEWAY } from '../../src/tools/bench/generate/routes.js';
import type { LogLine } from '../../test/support/log-lines.js';
import { application, type Manifest, metadata, placeOf } from '../data.js';
import { allEqual, atMost, type Row } from '../table.js';
import { manifestDirectory, serve } from '../tls/server.js';
import { loggedReview } from './review-rows.js';

const apiVersion = 'gateway.networking.k8s.io/v1';
const LISTENERS_PER_GATEWAY = 64;

interface Kind {
  readonly kind: string;
  /** Gateways with a listener for this many routes. */
  gateways(routes: number): Manifest[];
  /** A route with `backendRefs`. */
  spec(number: number, backendRefs: readonly Manifest[]): Manifest;
}

const KINDS: readonly Kind[] = [
  {
    kind: 'GRPCRoute',
    gateways: () => [gatewayWith(GATEWAY.name, [{ name: 'grpc', protocol: 'HTTP', port: 80 }])],
    spec: (number, backendRefs) => ({
      parentRefs: [GATEWAY],
      hostnames: [placeOf(number).host],
      rules: [{ matches: [{ method: { service: 'shop.v1.Orders' } }], backendRefs }],
    }),
  },
  {
    kind: 'TLSRoute',
    gateways: () => [
      gatewayWith(GATEWAY.name, [{ name: 'tls', protocol: 'TLS', port: 443, tls: { mode: 'Passthrough' } }]),
    ],
    spec: (number, backendRefs) => ({
      parentRefs: [GATEWAY],
      hostnames: [placeOf(number).host],
      rules: [{ backendRefs }],
    }),
  },
  {
    kind: 'TCPRoute',
    gateways: (routes) =>
      Array.from({ length: Math.ceil(routes / LISTENERS_PER_GATEWAY) }, (_, at) =>
        gatewayWith(
          `tcp-${at}`,
          Array.from({ length: LISTENERS_PER_GATEWAY }, (_, i) => ({ name: `p${i}`, protocol: 'TCP', port: 5000 + i })),
        ),
      ),
    spec: (number, backendRefs) => {
      const name = `tcp-${Math.floor(number / LISTENERS_PER_GATEWAY)}`;
      const parentRef = { ...GATEWAY, name, sectionName: `p${number % LISTENERS_PER_GATEWAY}` };
      return { parentRefs: [parentRef], rules: [{ backendRefs }] };
    },
  },
];

export async function routeKindRows(sizes = [300, 5_000]): Promise<readonly Row[]> {
  const rows: Row[] = [];
  for (const kind of KINDS) {
    const prefix = kind.kind.toLowerCase();
    const bySize = [];
    for (const size of sizes) bySize.push(await reviewsAmong(kind, size));
    for (const change of ['changed', 'added'] as const) {
      const counts = bySize.map((reviews) => Number(reviews[change]['executed']));
      const note = `${counts.join(' and ')} at ${sizes.join(' and ')} routes`;
      rows.push(allEqual(`${prefix}-${change}-instances`, counts, 'instances', note));
    }
    const all = bySize.flatMap((reviews) => Object.values(reviews));
    const wide = all.filter((line) => line['checkScope'] !== 'change');
    const note = [`of these ${all.length} reviews`, ...new Set(wide.map((line) => line['checkScopeReason']))];
    rows.push(atMost(`${prefix}-unscoped-checks`, wide.length, 0, 'checks', note.join('; ')));
  }
  return rows;
}

async function reviewsAmong(kind: Kind, size: number): Promise<Record<'changed' | 'added', LogLine>> {
  const routes = Array.from({ length: size }, (_, number) => routeOf(kind, number));
  const services = Array.from({ length: size + 1 }, (_, number) => application(number).slice(1));
  const objects = [gatewayClass(), ...kind.gateways(size + 1), ...routes, ...services.flat()];
  const server = await serve({ resources: manifestDirectory(objects) });
  const changed = await loggedReview(server, routeOf(kind, 0, [0, 1]), routeOf(kind, 0));
  const added = await loggedReview(server, routeOf(kind, size), null);
  await server.stop();
  return { changed, added };
}

/** @param applications Those whose Services are the backends. They have to be in the route's namespace. */
function routeOf(kind: Kind, number: number, applications = [number]): Manifest {
  const { name, namespace } = placeOf(number);
  const backendRefs = applications.map((one) => ({ name: placeOf(one).name, port: 80 }));
  return { apiVersion, kind: kind.kind, metadata: metadata(name, namespace), spec: kind.spec(number, backendRefs) };
}

function gatewayWith(name: string, given: readonly Manifest[]): Manifest {
  const listeners = given.map((listener) => ({ ...listener, allowedRoutes: { namespaces: { from: 'All' } } }));
  const spec = { gatewayClassName: 'haproxy', listeners };
  return { apiVersion, kind: 'Gateway', metadata: metadata(name, GATEWAY.namespace), spec };
}
