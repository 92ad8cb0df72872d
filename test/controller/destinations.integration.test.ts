import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { closeAtEnd } from '../support/cleanup.js';
import { startDnsServer } from '../support/dns-server.js';
import { freePorts } from '../support/free-ports.js';
import { compatibleClassNamed, ingress, ingressClass, rule, service } from '../support/objects.js';
import { until } from '../support/until.js';
import { openCluster, shippedWith, whileStored } from './cluster.js';
import { referenceGrant } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const withSpec = (namespace, name, spec) => {
  const [own] = service(namespace, name);
  return { ...own, spec: { ...own.spec, ...spec } };
};
const external = (name, externalName, targetPort = 80, namespace = 'shop') =>
  withSpec(namespace, name, { type: 'ExternalName', externalName, ports: [{ name: 'http', port: 80, targetPort }] });
const hosted = (name, to, annotations = {}, spec = {}) =>
  ingress('shop', name, { rules: [rule(`${name.split('-')[0]}.test`, ['Prefix', '/', to])], ...spec }, annotations);

async function serveAt(listener, port, address) {
  const server = createServer(listener).listen(port, address);
  closeAtEnd(() => server.close().closeAllConnections());
  await once(server, 'listening');
}

describe.each([true, false])('an ExternalName, with lua: %s', (lua) => {
  it('reaches no loopback listener on any path, unless the operator exempts its address', async () => {
    const reached = [];
    const pod = ({ socket }, reply) => {
      reached.push(socket.localAddress);
      reply.end('external');
    };
    const [port, tcpPort] = await freePorts(2);
    await serveAt(pod, port, '127.0.0.8');
    await serveAt(pod, port, '127.0.0.9');
    const dns = await startDnsServer();
    dns.address = '127.0.0.8';
    const site = await LiveSite.create();
    const objects = [
      ingressClass,
      external('out', 'out.example.com', port),
      ...service('shop', 'empty'),
      hosted('plain', 'out'),
      hosted('raw', 'out', { 'config-backend': 'http-request allow' }),
      hosted('split', 'empty'),
      hosted('split-canary', 'out', { canary: 'true', 'canary-weight': '100' }),
      hosted('fallback', 'empty', { 'default-backend': 'out' }),
      hosted('moved', 'out', { 'permanent-redirect': 'https://example.com/' }),
    ];
    const settings = {
      lua,
      configBackend: true,
      nameservers: [`127.0.0.1:${dns.port}`],
      destinations: { exemptNetworks: ['127.0.0.8'] },
      tcpServices: { [tcpPort]: 'shop/out:80' },
      defaults: { retries: 0 },
    };
    const output = await site.render(objects, settings);
    await site.start({ ...output, 'haproxy.cfg': output['haproxy.cfg'].replace('hold valid 10s', 'hold valid 1s') });
    const overTcp = async (to) => {
      const socket = connect(to, '127.0.0.1');
      socket.write('GET / HTTP/1.0\r\n\r\n');
      return (await text(socket).catch(() => '')).endsWith('external');
    };
    const outcomes = () =>
      Promise.all([
        ...['plain', 'raw', 'split', 'fallback'].map(
          async (name) => (await send({ host: `${name}.test` }, site.ports.http)).status === 200,
        ),
        overTcp(tcpPort),
      ]);

    await until(async () => (await outcomes()).every(Boolean), 30_000, 'the exempt address');
    dns.address = '127.0.0.9';
    await until(async () => !(await outcomes()).some(Boolean), 60_000, 'the refusal');
    expect(new Set(reached)).toEqual(new Set(['127.0.0.8']));
    expect((await send({ host: 'plain.test' }, site.ports.http)).status).toBe(503);
    expect((await send({ host: 'moved.test' }, site.ports.http)).status).toBe(301);
    await site.stop();
  }, 120_000);
});

// These outputs are only rendered, so nothing is sent to their names or addresses.
describe('the setting destinations', () => {
  const CONTROLLER = { 'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io' };
  const slice = (namespace, name, address, labels = {}) => {
    const [, own] = service(namespace, name, 80);
    const metadata = { ...own.metadata, labels: { ...own.metadata.labels, ...labels } };
    return { ...own, metadata, endpoints: [{ addresses: [address] }] };
  };
  const application = (namespace, clusterIP, pod) => [
    withSpec(namespace, 'app', { clusterIP, selector: { app: 'app' } }),
    slice(namespace, 'app', pod, CONTROLLER),
  ];
  const handMade = (address, labels) => [
    withSpec('shop', 'out', { clusterIP: '10.96.0.9' }),
    slice('shop', 'out', address, labels),
  ];
  const base = [
    compatibleClassNamed('haproxy'),
    ...application('pay', '10.96.0.1', '10.244.0.1'),
    ...application('shop', '10.96.0.2', '10.244.0.2'),
    hosted('web', 'out'),
    hosted('mesh', 'out', { 'service-upstream': 'true' }),
  ];
  const destinations = { requireGrants: true, deniedNetworks: ['10.96.0.0/12', '10.244.0.0/16'] };
  const grant = referenceGrant('pay', 'shop', { group: '', kind: 'Service', namespace: 'shop' }, { kind: 'Service' });
  const configOf = async (cluster) => (await cluster.files()).get('haproxy.cfg');
  const served = async (cluster) =>
    [...(await configOf(cluster)).matchAll(/^backend shop_(\w+)_out_80 .*(?:\n .*)*?\n+ {2}server /gm)].map(
      ([, name]) => name,
    );
  let open;
  let strict;
  beforeAll(async () => {
    open = await openCluster(base);
    strict = await openCluster(base, { destinations });
  });

  it.each([
    ['a name of its Service', external('out', 'app.pay.svc.cluster.local')],
    ['that name in upper case', external('out', 'APP.pay.svc.cluster.local.')],
    ['a short name', external('out', 'app.pay.svc')],
    ['the name of one of its Pods', external('out', 'pod-0.app.pay.svc.cluster.local')],
    ['its cluster IP as a name', external('out', '10.96.0.1')],
    ['a chain of names', external('out', 'next.shop.svc.cluster.local'), external('next', 'app.pay.svc.cluster.local')],
    ['the address of its Pod', ...handMade('10.244.0.1')],
    ["that address with the controller's label", ...handMade('10.244.0.1', CONTROLLER)],
    ['its cluster IP as an endpoint', ...handMade('10.96.0.1')],
  ])('refuses another namespace by %s, until that has a ReferenceGrant', async (_, ...objects) => {
    await whileStored(open, objects, async () => expect(await served(open)).toEqual(['mesh', 'web']));
    await whileStored(strict, objects, async () => {
      expect(await served(strict)).toEqual([]);
      expect(strict.events.findLast(({ reason }) => reason === 'DestinationRefused').message).toContain(
        'Service shop/out leads into the namespace pay, which has no ReferenceGrant for the Services of shop',
      );
      await whileStored(strict, [grant], async () => expect(await served(strict)).toEqual(['mesh', 'web']));
    });
  });

  it.each([
    ['a name for any address', [], external('out', '10-244-0-1.shop.pod.cluster.local')],
    ['an address in deniedNetworks that no Service has', [], ...handMade('10.244.9.9')],
    ['a Pod of its own', ['mesh', 'web'], ...handMade('10.244.0.2')],
    ['an address outside the cluster', ['mesh', 'web'], ...handMade('192.0.2.7')],
    ['a circle of names', ['mesh', 'web'], external('out', 'out.shop.svc.cluster.local')],
  ])('with %s, serves %j', (_, names, ...objects) =>
    whileStored(strict, objects, async () => expect(await served(strict)).toEqual(names)),
  );

  it('refuses a metadata service as an endpoint by default', () =>
    whileStored(open, handMade('168.63.129.16'), async () => expect(await served(open)).not.toContain('web')));

  it('refuses that endpoint with service-upstream too, if the Service has no cluster IP', () =>
    whileStored(
      open,
      [withSpec('shop', 'out', { clusterIP: 'None' }), slice('shop', 'out', '168.63.129.16')],
      async () => expect(await served(open)).toEqual([]),
    ));

  it.each([
    ['a public name', 'out.example.com', 'dst_reserved !dst_exempt || dst_denied'],
    ['a Service of its namespace', 'app.shop.svc.cluster.local', 'dst_reserved !dst_exempt'],
  ])('tests %s after its resolution', (_, name, condition) =>
    whileStored(strict, [external('out', name)], async () => {
      const config = await configOf(strict);
      expect(config).toContain(`tcp-request content set-dst ipv4(255.255.255.255) if ${condition}\n`);
      expect(config).toMatch(/acl dst_reserved dst -n .*127\.0\.0\.0\/8 169\.254\.0\.0\/16 .* fe80::\/10 /);
      expect(config).toContain('acl dst_reserved dst_is_local');
      expect(config).toContain('acl dst_denied dst -n 10.244.0.0/16');
    }),
  );

  it('is refused with an invalid network', () => {
    expect(() => shippedWith({ destinations: { deniedNetworks: ['pods'] } })).toThrow('deniedNetworks[0]');
  });
});
