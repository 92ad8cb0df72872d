import { describe, expect, it } from '@jest/globals';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { openCluster, whileStored } from './cluster.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';

const [plainService, plainSlice] = service('shop', 'web', 8080);
const ADMIN = { name: 'admin', port: 81 };
const SELECTOR = { selector: { app: 'web' } };
const NAMES = { addressType: 'FQDN', endpoints: [{ addresses: ['storage.example.com'] }] };
const ports = (...names: string[]): object => ({ ports: names.map((name, at) => ({ name, port: 8080 + at })) });

/** A Service with two ports, of which the routes use `http`. */
function web(spec: object, port: object, ...slices: object[]): object[] {
  const labels = { 'kubernetes.io/service-name': 'web' };
  return [
    { ...plainService, spec: { ports: [{ name: 'http', port: 80, ...port }, ADMIN], ...spec } },
    ...slices.map((slice, at) => ({
      ...plainSlice,
      metadata: { namespace: 'shop', name: `web-${at}`, labels },
      ...slice,
    })),
  ];
}

describe.each([
  ['an Ingress', ingress('shop', 'site', { rules: [rule('shop.test', ['Prefix', '/', 'web'])] })],
  ['an HTTPRoute', httpRoute('shop', 'site', { rules: [prefixRule('/', 'web')] })],
])('%s', (_, route) => {
  const open = (): ReturnType<typeof openCluster> =>
    openCluster([ingressClass, gatewayClass, gateway('shop', 'edge', [HTTP_LISTENER])]);

  it.each([
    ['names as addresses', web({}, {}, NAMES), 'addressType FQDN'],
    ['names beside usable addresses', web({}, {}, NAMES, {}), 'addressType FQDN'],
    ['other port names', web({}, {}, ports('web', 'tls')), 'no EndpointSlice with a port named http'],
    ['a port without a number', web({}, {}, { ports: [{ name: 'http' }] }), 'no EndpointSlice with a port named http'],
    [
      'a targetPort that no Pod has',
      web(SELECTOR, { targetPort: 'htp' }, ports('admin')),
      'no Pod with a port named htp',
    ],
  ])('gets a warning and an Event for %s', async (_title, objects, cause) => {
    const cluster = await open();
    await cluster.store(...objects);
    const message: unknown = expect.stringContaining(cause);
    expect(await cluster.review(route)).toMatchObject({ allowed: true, warnings: [message] });
    await cluster.store(route);
    const events = cluster.events.filter(({ type }) => type === 'Warning');
    expect(events).toMatchObject([{ name: 'site', reason: 'EndpointsUnusable', message }]);
  });

  it('gets none for endpoints that work or will work', async () => {
    const cluster = await open();
    const starting = { endpoints: [{ addresses: ['127.0.0.1'], conditions: { ready: false } }] };
    for (const [title, objects] of Object.entries({
      'no slice': web({}, {}),
      'starting Pods': web(SELECTOR, {}, starting),
      'no Pods': web(SELECTOR, { targetPort: 'http' }, { ports: null, endpoints: null }),
      'one slice for each port': web({}, {}, ports('admin'), starting),
      'another name for the targetPort': web({}, { targetPort: 8080 }, ports('web', 'tls')),
      'a port that was just added': web(SELECTOR, { targetPort: 9090 }, ports('admin')),
      'a port that was just renamed': web(SELECTOR, { targetPort: 'web' }, ports('old', 'admin')),
    })) {
      await whileStored(cluster, objects, async () => {
        expect({ title, ...(await cluster.review(route)) }).toMatchObject({ title, allowed: true, warnings: [] });
      });
    }
  });
});
