import { once } from 'node:events';
import { createServer } from 'node:http';
import { INTERNAL, internalAt, internalClass } from '../../test/controller/extra-classes/objects.js';
import { findProgram } from '../../src/check/program/find-program.js';
import { gateway, gatewayClass, httpRoute, routeCluster } from '../../src/tools/bench/generate/routes.js';
import { application, ingressClass, type Manifest, placeOf } from '../data.js';
import { gatewayPort } from '../routes/traffic.js';
import { atMost, type Row, skipped } from '../table.js';
import { directoryWith, MINIMAL, podLines, rendered } from '../throughput-rows.js';
import { tlsIngress, tlsSecret } from '../tls/data.js';
import { HTTP_PORT, POD_PORT } from '../tls/traffic.js';
import { instructionsPerRequest } from './count.js';

const SIZE = 300;
/** It has no certificate, so no class redirects it to HTTPS. As a route, it has only a path match. */
const APPLICATION = SIZE - 2;
const REQUESTS = 1_000;
const HEADER_ROUTES = 1_000;
/** Each takes about as many instructions as fifteen others. */
const HEADER_REQUESTS = 100;
/** HAProxy samples at random, and a span costs about as much as a request. */
const TRACED_REQUESTS = 4_000;
/** Nothing connects to it, because no exporter runs. */
const TRACING = { endpoint: 'http://127.0.0.1:4318', samplePercent: 1 };

/**
 * What the shipped rules add to a request, as ratios to a proxy with the same log and no rules.
 * Runs agree within 1%, and each bound or guard is 2% above the measured figure.
 */
export async function instructionRows(names: readonly string[]): Promise<readonly Row[]> {
  if (findProgram('valgrind', process.env['PATH']).kind === 'missing')
    return names.map((name) => skipped(name, 'needs valgrind'));
  const pods = createServer({ keepAliveTimeout: 0 }, (_, response) => response.end('ok'));
  await once(pods.listen(POD_PORT), 'listening');
  try {
    const { host } = placeOf(APPLICATION);
    const cost = (output: string, port = HTTP_PORT, count = REQUESTS): Promise<number> =>
      instructionsPerRequest({ output, port, host, count });
    const minimal = await cost(minimalProxy());
    const row = (name: string, count: number, limit: number, subject: string): Row =>
      atMost(name, count / minimal, limit, 'x', `${Math.round(count)} against ${Math.round(minimal)}; ${subject}`);

    const applications = halfWithTls();
    const plain = await cost(rendered([ingressClass(), ...applications]));
    const compatible = await cost(rendered([compatibleClass(), ...applications]));
    const classes = internalAt(HTTP_PORT + 1, HTTP_PORT + 2);
    const internal = await cost(
      rendered([ingressClass(), internalClass, ...applications.map(asInternal)], classes),
      HTTP_PORT + 1,
    );
    const previews = rendered(headerRoutes());
    const headers = { 'x-preview': `p${HEADER_ROUTES / 2}` };
    const preview = await instructionsPerRequest({
      output: previews,
      port: gatewayPort(previews),
      host,
      count: HEADER_REQUESTS,
      headers,
    });
    const routes = rendered(routeCluster(SIZE));
    const route = await cost(routes, gatewayPort(routes));
    const tracing = rendered([ingressClass(), ...applications], { tracing: TRACING });
    const traced = await cost(tracing, HTTP_PORT, TRACED_REQUESTS);
    return [
      row('instructions-ingress', plain, 1.85, `plain HTTP to one of ${SIZE} Ingresses, half of which have TLS`),
      row('instructions-compatible', compatible, 2.15, 'the same in a class with ingress-nginx compatibility'),
      row('instructions-internal', internal, 2.05, 'the plain Ingress in an extra class'),
      row('instructions-route', route, 2.47, `a path match among ${SIZE} HTTPRoutes`),
      row(
        'instructions-header-routes',
        preview,
        31.2,
        `the middle one of ${HEADER_ROUTES} HTTPRoutes that differ by a header`,
      ),
      row('instructions-tracing', traced, 2.24, 'the plain Ingress, while 1% of the requests start a trace'),
    ];
  } finally {
    pods.close();
  }
}

function minimalProxy(): string {
  return directoryWith('haproxy.cfg', MINIMAL + podLines(rendered([ingressClass(), ...application(APPLICATION)])));
}

function halfWithTls(): readonly Manifest[] {
  return Array.from({ length: SIZE }, (_, number) =>
    number % 2 === 0 ? application(number) : [tlsIngress(number), ...application(number).slice(1), tlsSecret(number)],
  ).flat();
}

function asInternal(object: Manifest): Manifest {
  return object['kind'] === 'Ingress' ? { ...object, spec: { ...(object['spec'] as Manifest), ...INTERNAL } } : object;
}

/** All have the host and the Service of one application. */
function headerRoutes(): readonly Manifest[] {
  const { spec, ...route } = httpRoute(APPLICATION) as Manifest & { spec: Manifest };
  const { namespace, name } = placeOf(APPLICATION);
  const backendRefs = [{ name, port: 80 }];
  const routes = Array.from({ length: HEADER_ROUTES }, (_, number) => ({
    ...route,
    metadata: { namespace, name: `preview-${String(number).padStart(4, '0')}` },
    spec: { ...spec, rules: [{ matches: [{ headers: [{ name: 'x-preview', value: `p${number}` }] }], backendRefs }] },
  }));
  return [gatewayClass(), gateway(), ...application(APPLICATION).slice(1), ...routes];
}

function compatibleClass(): Manifest {
  const plain = ingressClass();
  const annotations = { 'rendergate.dev/compatibility': 'ingress-nginx' };
  return { ...plain, metadata: { ...(plain['metadata'] as Manifest), annotations } };
}
