// WebSockets to a Service port that has HTTP/2 without TLS.
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { connect, createServer as createTcpServer } from 'node:net';
import { beforeAll, expect, it } from '@jest/globals';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { gateway, gatewayClass, httpRoute, openGatewaySite, prefixRule } from './gateway-support.js';
import { send } from './site.js';

const PROTOCOLS = { standard: 'kubernetes.io/h2c', short: 'h2c', only: 'http2' };
// The example of RFC 6455.
const KEY = 'dGhlIHNhbXBsZSBub25jZQ==';
const ACCEPT = 's3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
let site;
let lastUpgrade;

/** Takes both versions on one port, and WebSockets in either. */
async function startPod() {
  const http1 = createServer((_, response) => response.end('HTTP/1.1')).on('upgrade', ({ url }, socket) => {
    lastUpgrade = `HTTP/1.1 ${url}`;
    const refusal = 'HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n';
    socket.write(
      url === '/refused'
        ? refusal
        : 'HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n' +
            `Sec-WebSocket-Accept: ${ACCEPT}\r\n\r\n`,
    );
  });
  const http2 = createHttp2Server({ settings: { enableConnectProtocol: true } }).on('stream', (stream, headers) => {
    stream.on('error', () => undefined).respond({ ':status': 200 });
    if (headers[':method'] === 'CONNECT') lastUpgrade = `HTTP/2 ${headers[':path']}`;
    else stream.end('HTTP/2');
  });
  const first = await listen(http1);
  const second = await listen(http2);
  const forward = (client) =>
    client
      .on('error', () => undefined)
      .once('data', (start) => {
        const server = connect(String(start).startsWith('PRI ') ? second : first, '127.0.0.1');
        server.on('error', () => client.destroy()).write(start);
        client.pipe(server).pipe(client);
      });
  return listen(createTcpServer(forward));
}

beforeAll(async () => {
  const port = await startPod();
  const objects = Object.entries(PROTOCOLS).flatMap(([name, appProtocol]) => {
    const [own, slice] = service('shop', name, port);
    return [
      { ...own, spec: { ports: [{ name: 'http', port: 80, appProtocol }] } },
      slice,
      ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', name])] }),
      httpRoute('shop', name, { hostnames: [`${name}.test`], rules: [prefixRule('/', name)] }),
    ];
  });
  site = await openGatewaySite([ingressClass, gatewayClass, gateway('shop', 'edge'), ...objects]);
});

async function upgrade(port, host, path) {
  const key = { 'sec-websocket-key': KEY, 'sec-websocket-version': '13' };
  const headers = { host, connection: 'Upgrade', upgrade: 'websocket', ...key };
  const request = get({ host: '127.0.0.1', port, path, headers, agent: false });
  const [{ statusCode, socket }] = await Promise.race([once(request, 'upgrade'), once(request, 'response')]);
  socket.destroy();
  return `${statusCode} ${lastUpgrade}`;
}

const portOf = (kind) => (kind === 'Ingress' ? site.ingressPort : site.portOf('shop/edge'));

it.each(['Ingress', 'route'].flatMap((kind) => ['standard', 'short'].map((name) => [kind, name])))(
  'use HTTP/1.1 by %s with the %s name of h2c, and other requests HTTP/2',
  async (kind, name) => {
    const host = `${name}.test`;
    expect(await upgrade(portOf(kind), host, '/chat?room=1')).toBe('101 HTTP/1.1 /chat?room=1');
    expect(await upgrade(portOf(kind), host, '/refused')).toBe('403 HTTP/1.1 /refused');
    for (let count = 0; count < 5; count++) expect((await send({ host }, portOf(kind))).text).toBe('HTTP/2');
  },
);

it.each(['Ingress', 'route'])('use RFC 8441 by %s with appProtocol http2', async (kind) => {
  expect(await upgrade(portOf(kind), 'only.test', '/chat')).toBe('101 HTTP/2 /chat');
});

it('need no profile of their own, and so no reload', () => {
  expect(site.files.get('haproxy.cfg')).not.toMatch(/^defaults profile-[0-9a-f]{24}/m);
});
