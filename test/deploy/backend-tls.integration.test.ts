import { once } from 'node:events';
import { createServer as createPlainServer, type IncomingMessage, request } from 'node:http';
import { createSecureServer } from 'node:http2';
import type { AddressInfo, Server, Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, expect, it } from '@jest/globals';

import { RunningProxy } from '../dataplane/runtime/running-proxy.js';
import { makeCa, sign } from '../support/client-pairs.js';
import { freePorts } from '../support/free-ports.js';
import { caBundle, caRef, clientCertificate, HOSTNAME, target, tlsPolicy } from './backend-tls-objects.js';
import { gateway, gatewayClass, type GatewayCluster, httpRoute, openCluster, prefixRule } from './gateway-support.js';
import { ingress, ingressClass, rule, service } from './objects.js';
import { send } from './site.js';
import { secret, tlsSecret } from './tls-objects.js';

const [INGRESS = 0, https, status, EDGE = 0, RED = 0, BLUE = 0, BROKEN = 0] = await freePorts(7);
const [ca, otherCa] = [await makeCa('ca'), await makeCa('other')];
const clientSecret = async (name: string, commonName = name): Promise<object> =>
  tlsSecret(`shop/${name}`, await sign(ca, { names: [commonName] }));

let plainRequests = 0;
const plain = createPlainServer((_request, response) => response.end(`plain ${++plainRequests}`));
const pair = await sign(ca, { names: [HOSTNAME], usage: 'serverAuth' });
const secure = createSecureServer(
  { ...pair, ca: ca.cert, allowHTTP1: true, requestCert: true, rejectUnauthorized: false },
  ({ socket, httpVersion }, response) => {
    const tls = socket as TLSSocket;
    const { subject } = tls.getPeerCertificate() as { subject?: { CN: string } };
    response.end(`${httpVersion} ${String(tls.servername)} ${subject?.CN ?? 'anonymous'}`);
  },
);
secure.on('upgrade', (_request: IncomingMessage, socket: Socket) => {
  const accept = 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`);
  socket.on('error', () => socket.destroy()).pipe(socket);
});

const altNames = (...subjectAltNames: object[]): object => ({ subjectAltNames });
const spiffe = { type: 'URI', uri: 'spiffe://cluster.local/ns/shop/sa/api' };
/** The validation of each Service's policy. The servers of these use TLS. */
const SECURE = {
  api: {},
  h2: {},
  rotated: { caCertificateRefs: [caRef('rotated')] },
  several: { caCertificateRefs: [caRef('other'), caRef('missing'), caRef('ca', 'Secret')] },
  listed: altNames(spiffe, { type: 'Hostname', hostname: HOSTNAME }),
  'wrong-name': { hostname: 'other.internal.test' },
  'wrong-ca': { caCertificateRefs: [caRef('other')] },
  system: { caCertificateRefs: undefined, wellKnownCACertificates: 'System' },
  uri: altNames(spiffe),
};
/** The servers of these would answer plaintext. */
const PLAIN = {
  'no-tls': {},
  'no-ca': { caCertificateRefs: [caRef('missing')] },
  injected: { hostname: `${HOSTNAME}) verify none\n  no-ssl` },
};

const proxy = new RunningProxy();
let cluster: GatewayCluster;

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

const gatewayOn = (name: string, port: number, spec?: object): object =>
  gateway('shop', name, [{ name: 'http', port, protocol: 'HTTP' }], spec);

beforeAll(async () => {
  const [securePort, plainPort] = [await listen(secure), await listen(plain)];
  const services = [...Object.keys(SECURE), ...Object.keys(PLAIN)];
  const [h2] = service('shop', 'h2');
  const rules = [...services, 'web'].map((name) => prefixRule(`/${name}`, name));
  const byHeader = { matches: [{ headers: [{ name: 'x-api', value: '1' }] }] };
  const parentRefs = ['edge', 'red', 'blue', 'broken'].map((name) => ({ name }));
  const objects = [
    ...[gatewayClass, ingressClass, gatewayOn('edge', EDGE)],
    gatewayOn('red', RED, clientCertificate({ name: 'red' })),
    gatewayOn('blue', BLUE, clientCertificate({ name: 'blue' })),
    gatewayOn('broken', BROKEN, clientCertificate({ name: 'missing' })),
    ...[await clientSecret('red'), await clientSecret('blue')],
    ...[caBundle('ca', ca.cert), caBundle('other', otherCa.cert), caBundle('rotated', otherCa.cert)],
    secret('shop/ca', { 'ca.crt': ca.cert }, 'kubernetes.io/tls'),
    ...services.flatMap((name) => service('shop', name, name in SECURE ? securePort : plainPort)),
    ...service('shop', 'web', plainPort),
    ...Object.entries({ ...SECURE, ...PLAIN }).map(([name, validation]) => tlsPolicy(name, validation)),
    tlsPolicy('other-port', {}, { targetRefs: [target('web', 'https')] }),
    httpRoute('shop', 'all', { parentRefs, rules: [...rules, prefixRule('/', 'api', byHeader)] }),
    ingress('shop', 'old', { rules: [rule('shop.test', ['Prefix', '/', 'no-tls'])] }),
  ];
  cluster = await openCluster(objects, {
    nbthread: 1,
    bind: { http: [`127.0.0.1:${INGRESS}`], https: [`127.0.0.1:${https}`] },
    status: { bind: `127.0.0.1:${status}` },
    gateway: { useListenerPorts: true, bindAddresses: ['127.0.0.1'] },
    defaults: { retries: 0, 'default-server': 'verify none sni str(operator.test)' },
  });
  await cluster.store({ ...h2, spec: { ports: [{ name: 'http', port: 80, appProtocol: 'kubernetes.io/h2c' }] } });
  await proxy.start(Object.fromEntries(await cluster.files()));
}, 60_000);

afterAll(async () => {
  await proxy.stop();
  await cluster.close();
  plain.close();
  secure.close();
});

async function get(port: number, path: string, headers = {}): Promise<string | number> {
  const answer = await send({ host: 'shop.test', path, headers }, port);
  return answer.status === 200 ? answer.text : answer.status;
}

/** Returns the cause of the reload that the change needs. */
async function publish(...objects: object[]): Promise<string | undefined> {
  await cluster.store(...objects);
  return (await proxy.publish(Object.fromEntries(await cluster.files()))).reloadCause;
}

it.each([
  ['api', `1.1 ${HOSTNAME} anonymous`],
  ['h2', `2.0 ${HOSTNAME} anonymous`],
  ['several', `1.1 ${HOSTNAME} anonymous`],
  ['listed', `1.1 ${HOSTNAME} anonymous`],
  ['wrong-name', 503],
  ['wrong-ca', 503],
  ['system', 503],
  ['uri', 500],
])('answers for the Service %s with %s', async (name, expected) => {
  expect(await get(EDGE, `/${name}`)).toBe(expected);
});

it('verifies the name of the policy, not the Host of the request', async () => {
  expect((await send({ host: HOSTNAME, path: '/wrong-name' }, EDGE)).status).toBe(503);
});

it('never sends plaintext to a port with a policy, except for an Ingress', async () => {
  const before = plainRequests;
  expect([await get(EDGE, '/no-tls'), await get(EDGE, '/no-ca'), await get(EDGE, '/injected')]).toEqual([
    503, 500, 500,
  ]);
  expect(await get(EDGE, '/web')).toBe(`plain ${before + 1}`);
  expect(await get(INGRESS, '/')).toBe(`plain ${before + 2}`);
});

it("presents each Gateway's own certificate, also on reused connections", async () => {
  const expected = ['red', 'anonymous', 'blue'].flatMap((name) => [name, name, name]);
  for (let round = 0; round < 2; round++) {
    const seen = [];
    for (const port of [RED, EDGE, BLUE]) {
      seen.push(await get(port, '/api'), await get(port, '/h2'), await get(port, '/', { 'x-api': '1' }));
    }
    expect(seen.map((text) => String(text).split(' ')[2])).toEqual(expected);
  }
});

it('closes only the Services with a policy if the certificate of the Gateway is missing', async () => {
  expect(await get(BROKEN, '/api')).toBe(503);
  expect(await get(BROKEN, '/web')).toMatch(/^plain/);
});

it('carries a WebSocket', async () => {
  const key = { 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==', 'sec-websocket-version': '13' };
  const headers = { host: 'shop.test', connection: 'Upgrade', upgrade: 'websocket', ...key };
  const upgrade = request({ host: '127.0.0.1', port: RED, path: '/api', headers }).end();
  const [, socket] = (await once(upgrade, 'upgrade')) as [IncomingMessage, Socket];
  socket.write('ping');
  expect(String(await once(socket, 'data'))).toBe('ping');
  socket.destroy();
});

it('renews a client certificate without a reload', async () => {
  expect(await publish(await clientSecret('red', 'renewed'))).toBeUndefined();
  expect(await get(RED, '/several')).toMatch(/ renewed$/);
});

it('follows a new CA', async () => {
  expect(await get(EDGE, '/rotated')).toBe(503);
  expect(await publish(caBundle('rotated', ca.cert))).toBe('certificate');
  await proxy.reload();
  expect(await get(EDGE, '/rotated')).toBe(`1.1 ${HOSTNAME} anonymous`);
});
