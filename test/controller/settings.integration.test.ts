import { once } from 'node:events';
import { Agent, createServer, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls';
import { createServer as createTlsServer } from 'node:https';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { freePorts } from '../support/free-ports.js';
import { until } from '../support/until.js';
import { backendRef, gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';
import { renderCluster } from './gateway-support.js';
import { LiveSite, type Output } from './live-site.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret } from '../support/objects.js';
import { tcpListener, tcpRoute, terminatingListener } from './streams/objects.js';
import { issue } from './tls-objects.js';

const LITERAL = `100% %[src] $HOME \${PATH} "a" 'b' \\n # {x}`;
const POLICY = 'p'.repeat(3000);
const PAGE = `<h1>Nicht gefunden: ü</h1>\r\n\t${LITERAL}\n${'x'.repeat(12000)}`;
const LARGE = 'large '.repeat(20000);
const BALANCER = '127.0.0.7';
const PROXY = '127.0.0.2';
const CLIENT = '192.0.2.9';
const HSTS = 'max-age=600; includeSubDomains';

const SETTINGS = {
  trustedProxies: [PROXY],
  requestHeaders: { set: { 'X-Set': LITERAL, 'X-Own': 'setting' }, add: { 'X-Add': 'b' }, remove: ['X-Internal-*'] },
  responseHeaders: {
    set: { 'X-Set': LITERAL, 'X-Own': 'setting', 'Content-Security-Policy': POLICY },
    add: { 'X-Add': 'b' },
    remove: ['X-Powered-By', 'Server'],
  },
  hsts: { enabled: true, maxAge: 600, includeSubDomains: true },
  tlsProfile: { name: 'intermediate', cipherSuites: ['TLS_AES_128_GCM_SHA256'] },
  compression: { enabled: true },
  errorPages: {
    400: { body: 'bad' },
    401: { body: 'who' },
    403: { body: 'forbidden' },
    404: { body: PAGE },
    413: { body: 'large' },
    429: { body: 'often' },
    500: { body: 'broken' },
    502: { body: 'garbled' },
    503: { body: '{"down":true}', contentType: 'application/json' },
    504: { body: 'late' },
  },
  proxyProtocol: { enabled: true, networks: [`${BALANCER}/32`, '2001:db8::/32'] },
};

const certificate = await issue('site', ['web.test']);
const mirrored: string[] = [];
const pod = createServer(({ url = '', headers }, response) => {
  if (url.endsWith('/missing')) return void response.writeHead(404).end('from the application');
  if (url.endsWith('/garbled')) return void response.socket?.end('no HTTP\r\n\r\n');
  if (url === '/late') return;
  const type = url.endsWith('.png') ? 'image/png' : 'application/json';
  response.writeHead(200, { 'content-type': type, 'x-powered-by': 'pod', 'x-add': 'a' });
  response.end(JSON.stringify({ headers, padding: LARGE }));
});
const mirror = createServer(({ url = '' }, response) => response.end(String(mirrored.push(url))));
const tlsPod = createTlsServer(certificate, (_, response) => response.end('passed through'));
const sockets: Socket[] = [];
let site: LiveSite;
let objects: object[];
let ports: Record<'Ingress' | 'HTTPRoute', { http: number; https: number }> & { tcp: number };

async function render(settings: object, more: object[] = []): Promise<Output> {
  const bind = { http: [`127.0.0.1:${site.ports.http}`], https: [`127.0.0.1:${site.ports.https}`] };
  const listeners = { bindAddresses: ['127.0.0.1'], useListenerPorts: true };
  const local = { bind, status: { bind: `127.0.0.1:${site.ports.status}` }, gateway: listeners, nbthread: 1 };
  return Object.fromEntries(await renderCluster([...objects, ...more], { ...local, ...settings }));
}

beforeAll(async () => {
  const [podPort, mirrorPort, tlsPort] = await Promise.all(
    [pod, mirror, tlsPod].map(async (server) => {
      await once(server.listen(0, '127.0.0.1'), 'listening');
      return (server.address() as AddressInfo).port;
    }),
  );
  site = await LiveSite.create();
  const [https = 0, tcp = 0] = await freePorts(2);
  ports = { Ingress: site.ports, HTTPRoute: { http: site.ports.gateway, https }, tcp };
  const at = (name: string, annotations: Record<string, string>, to = 'web'): object =>
    ingress('shop', name, { rules: [rule('web.test', ['Prefix', `/${name}`, to])] }, annotations);
  const tls = (host: string): object => ({ tls: [{ hosts: [host], secretName: 'tls' }] });
  const own = { set: [{ name: 'X-Own', value: 'route' }] };
  const filters = [
    { type: 'RequestHeaderModifier', requestHeaderModifier: { ...own, remove: ['Accept-Encoding'] } },
    { type: 'ResponseHeaderModifier', responseHeaderModifier: own },
  ];
  objects = [
    ingressClass,
    gatewayClass,
    tlsSecret('shop/tls', certificate),
    ...service('shop', 'web', podPort),
    ...service('shop', 'mirror', mirrorPort),
    ...service('shop', 'secure', tlsPort),
    ...service('shop', 'down'),
    ingress('shop', 'web', { rules: [rule('web.test', ['Prefix', '/web', 'web'])], ...tls('web.test') }),
    at('down', {}, 'down'),
    at('own', {
      'request-headers': 'X-Own: route\n-Accept-Encoding',
      'response-headers': 'X-Own: route',
      hsts: 'true',
    }),
    at('late', { 'timeout-server': '100ms' }),
    at('small', { 'body-size-max': '1k' }),
    at('limited', { 'rate-limit-rpm': '1', 'rate-limit-burst-multiplier': '1' }),
    at('staff', { 'auth-secret': 'staff' }),
    secret('shop/staff', { auth: 'ann:$apr1$s$bHQMM1UunWFj8XWEuTGlW.' }),
    at('no-hsts', { hsts: 'false' }),
    at('paged', { 'custom-http-errors': '503', 'default-backend': 'web' }, 'down'),
    at('private', { 'allow-source-range': CLIENT }),
    gateway('shop', 'edge', [
      { name: 'http', protocol: 'HTTP', port: site.ports.gateway, hostname: 'web.test' },
      terminatingListener('https', https, undefined, 'HTTPS'),
      tcpListener('tcp', tcp),
    ]),
    httpRoute('shop', 'route', {
      hostnames: ['web.test'],
      rules: [
        prefixRule('/web', 'web'),
        prefixRule('/down', 'down'),
        prefixRule('/own', 'web', { filters }),
        prefixRule('/invalid', 'absent'),
      ],
    }),
    httpRoute('shop', 'mirrored', {
      rules: [
        prefixRule('/mirror', 'web', {
          filters: [{ type: 'RequestMirror', requestMirror: { backendRef: backendRef('mirror') } }],
        }),
      ],
    }),
    tcpRoute('tcp', { on: ['tcp'], to: ['web'], annotations: { 'rendergate.dev/allow-source-range': CLIENT } }),
  ];
  await site.start(await render(SETTINGS));
});

afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  await site.stop();
  for (const server of [pod, mirror, tlsPod]) server.close().closeAllConnections();
});

interface Connection {
  readonly from?: string;
  readonly sendsProxy?: boolean;
  readonly tls?: ConnectionOptions | undefined;
}

interface Reply {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** The request headers that reached the Pod. */
  readonly received?: IncomingHttpHeaders;
}

async function open(port: number, { from = '127.0.0.9', sendsProxy, tls }: Connection = {}): Promise<Socket> {
  const plain = connect({ host: '127.0.0.1', port, localAddress: from });
  sockets.push(plain);
  await once(plain, 'connect');
  if (!tls) {
    // Node refuses a socket on which an answer has arrived, so the PROXY line goes out with the request.
    plain.cork();
    setImmediate(() => plain.uncork());
  }
  if (sendsProxy) plain.write(`PROXY TCP4 ${CLIENT} 192.0.2.1 1000 80\r\n`);
  if (!tls) return plain;
  const socket = connectTls({ socket: plain, servername: 'web.test', rejectUnauthorized: false, ...tls });
  await once(socket, 'secureConnect');
  return socket;
}

/** The result sends requests on one connection. */
async function client(port: number, connection?: Connection) {
  const socket = await open(port, connection);
  const agent = Object.assign(new Agent({ keepAlive: true }), { createConnection: () => socket });
  return async (path = '/web', headers = {}): Promise<Reply> => {
    const sent = request({ agent, path, headers: { host: 'web.test', ...headers } }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    const body = await buffer(response);
    const text = String(response.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body);
    const received = text.includes(LARGE) && (JSON.parse(text) as { headers: IncomingHttpHeaders }).headers;
    return {
      status: response.statusCode,
      headers: response.headers,
      text: received ? '' : text,
      ...(received && { received }),
    };
  };
}

const ask = async (port: number, path?: string, headers?: object, connection?: Connection): Promise<Reply> =>
  (await client(port, connection))(path, headers);
const GZIP = { 'accept-encoding': 'gzip' };
const BALANCED = { from: BALANCER, sendsProxy: true };
const KINDS = ['Ingress', 'HTTPRoute'] as const;

describe.each(KINDS)('for an %s', (kind) => {
  it('requestHeaders are literal, and a route can override them', async () => {
    const { received } = await ask(ports[kind].http, '/web', { 'x-set': 'a', 'x-add': 'a', 'x-internal-user': 'a' });
    expect(received).toMatchObject({ 'x-set': LITERAL, 'x-add': 'a, b' });
    expect(received).not.toHaveProperty('x-internal-user');
    expect((await ask(ports[kind].http, '/own')).received).toMatchObject({ 'x-own': 'route' });
  });

  it.each(['/web', '/own', '/down', '/nowhere'])('responseHeaders apply last to %s', async (path) => {
    const { headers } = await ask(ports[kind].http, path);
    expect(headers).toMatchObject({ 'x-set': LITERAL, 'x-own': 'setting', 'content-security-policy': POLICY });
    expect(headers['x-add']).toMatch(/^(a, )?b$/);
    expect([headers['x-powered-by'], headers.server]).toEqual([undefined, undefined]);
  });

  it('hsts applies where the client used HTTPS', async () => {
    const { http, https } = ports[kind];
    const forwarded = { 'x-forwarded-proto': 'https' };
    const replies = await Promise.all([
      ...['/web', '/own', '/nowhere', '/web/../x'].map((path) => ask(https, path, {}, { tls: {} })),
      ask(http, '/web', forwarded, { from: PROXY }),
      ask(http, '/web', forwarded),
    ]);
    const values = replies.map(({ headers }) => headers['strict-transport-security']);
    expect(values).toEqual([HSTS, HSTS, HSTS, HSTS, HSTS, undefined]);
  });

  it('tlsProfile limits the ciphers', async () => {
    const cipherOf = async (tls: ConnectionOptions): Promise<string> =>
      ((await open(ports[kind].https, { tls })) as TLSSocket).getCipher().name;
    expect(await cipherOf({})).toBe('TLS_AES_128_GCM_SHA256');
    expect(await cipherOf({ maxVersion: 'TLSv1.2' })).toBe('ECDHE-ECDSA-AES128-GCM-SHA256');
    await expect(cipherOf({ maxVersion: 'TLSv1.2', ciphers: 'ECDHE-ECDSA-AES128-SHA256' })).rejects.toThrow(/alert/);
  });

  it('compression applies to the listed types, unless the route removes Accept-Encoding', async () => {
    const { http } = ports[kind];
    const compressed = { 'content-encoding': 'gzip', vary: 'Accept-Encoding' };
    expect(await ask(http, '/web', GZIP)).toMatchObject({ headers: compressed, received: {} });
    for (const reply of [await ask(http), await ask(http, '/web/a.png', GZIP), await ask(http, '/own', GZIP)])
      expect([reply.status, reply.headers['content-encoding']]).toEqual([200, undefined]);
  });

  it("errorPages replace HAProxy's errors, and not the application's", async () => {
    const { http } = ports[kind];
    const page = { status: 404, text: PAGE, headers: { 'content-type': 'text/html; charset=utf-8' } };
    expect(await ask(http, '/nowhere')).toMatchObject(page);
    expect(await ask(http, '/web', { host: 'other.test' })).toMatchObject(page);
    const down = { status: 503, text: '{"down":true}', headers: { 'content-type': 'application/json' } };
    expect(await ask(http, '/down')).toMatchObject(down);
    expect(await ask(http, '/web/../x')).toMatchObject({ status: 400, text: 'bad' });
    expect(await ask(http, '/web/missing')).toMatchObject({ status: 404, text: 'from the application' });
  });

  it('proxyProtocol is read only from the listed networks', async () => {
    const { http, https } = ports[kind];
    expect((await ask(http, '/web', {}, BALANCED)).received).toMatchObject({ 'x-real-ip': CLIENT });
    expect((await ask(https, '/web', {}, { ...BALANCED, tls: {} })).received).toMatchObject({ 'x-real-ip': CLIENT });
    expect((await ask(http)).received).toMatchObject({ 'x-real-ip': '127.0.0.9' });
    expect((await ask(http, '/web', {}, { sendsProxy: true })).status).toBe(400);
    await expect(ask(http, '/web', {}, { from: BALANCER })).rejects.toThrow();
  });
});

it('an Ingress can turn hsts off', async () => {
  const { status, headers } = await ask(ports.Ingress.https, '/no-hsts', {}, { tls: {} });
  expect([status, headers['strict-transport-security']]).toEqual([200, undefined]);
});

it('errorPages cover access rules and invalid backends', async () => {
  expect(await ask(ports.Ingress.http, '/private')).toMatchObject({ status: 403, text: 'forbidden' });
  expect(await ask(ports.HTTPRoute.http, '/invalid')).toMatchObject({ status: 500, text: 'broken' });
});

it.each([
  [401, 'who', '/staff', { 'x-forwarded-proto': 'https' }],
  [413, 'large', '/small', { 'content-length': '2000' }],
  [429, 'often', '/limited', {}],
  [502, 'garbled', '/web/garbled', {}],
  [504, 'late', '/late', {}],
])('errorPages cover the status %d', async (status, text, path, headers) => {
  if (status === 429) await ask(ports.Ingress.http, path);
  const challenge = status === 401 && { headers: { 'www-authenticate': expect.stringMatching(/^Basic /) } };
  expect(await ask(ports.Ingress.http, path, headers)).toMatchObject({ status, text, ...challenge });
});

it('custom-http-errors take precedence over errorPages', async () => {
  expect((await ask(ports.Ingress.http, '/paged')).received).toMatchObject({ 'x-code': '503' });
});

it('a mirrored request gets a compressed response', async () => {
  const reply = await ask(ports.HTTPRoute.http, '/mirror', GZIP);
  expect(reply).toMatchObject({ headers: { 'content-encoding': 'gzip' }, received: {} });
  await until(() => mirrored.includes('/mirror'));
});

it('a TCP listener reads the PROXY header', async () => {
  expect((await ask(ports.tcp, '/', {}, BALANCED)).status).toBe(200);
  await expect(ask(ports.tcp)).rejects.toThrow();
});

// These tests reload HAProxy, and each builds on the one before.
describe('after a reload', () => {
  async function expectHandover(next: Output): Promise<void> {
    const clients = await Promise.all(
      KINDS.flatMap((kind) => [
        client(ports[kind].http, BALANCED),
        client(ports[kind].https, { ...BALANCED, tls: {} }),
      ]),
    );
    for (const send of clients) await send();
    await site.deploy(next);
    for (const send of clients) {
      expect(await send('/web', GZIP)).toMatchObject({
        headers: { 'x-add': 'a, c', 'content-encoding': 'gzip' },
        received: { 'x-real-ip': CLIENT, 'x-add': 'b' },
      });
    }
  }
  const changed = { ...SETTINGS, responseHeaders: { add: { 'X-Add': 'c' } } };
  const passthrough = ingress(
    'shop',
    'through',
    { rules: [rule('through.test', ['Prefix', '/', 'secure'])] },
    { 'ssl-passthrough': 'true', 'allow-source-range': CLIENT },
  );

  it('an old worker passes requests on, and the new settings apply once', async () => {
    await expectHandover(await render(changed));
  });

  it('also if HAProxy is in the listed networks, and a host is passed through', async () => {
    const proxyProtocol = { enabled: true, networks: ['127.0.0.0/29'] };
    const output = await render({ ...changed, proxyProtocol }, [passthrough]);
    await site.deploy(output);
    await expectHandover({ ...output, 'haproxy.cfg': `${output['haproxy.cfg']}\nbackend neighbour\n` });
    const tls = { servername: 'through.test' };
    expect((await ask(ports.Ingress.https, '/', {}, { ...BALANCED, tls })).text).toBe('passed through');
    await expect(ask(ports.Ingress.https, '/', {}, { tls })).rejects.toThrow();
  });

  it('proxyProtocol without networks applies to everyone, and the modern profile needs TLS 1.3', async () => {
    await site.deploy(await render({ proxyProtocol: { enabled: true }, tlsProfile: { name: 'modern' } }));
    for (const kind of KINDS) {
      const { http, https } = ports[kind];
      const { received } = await ask(https, '/web', {}, { sendsProxy: true, tls: {} });
      expect(received).toMatchObject({ 'x-real-ip': CLIENT });
      await expect(ask(http)).rejects.toThrow();
      await expect(open(https, { sendsProxy: true, tls: { maxVersion: 'TLSv1.2' } })).rejects.toThrow(/version/);
    }
  });
});
