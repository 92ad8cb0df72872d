// body-size-max for bodies without a Content-Length, with a real HAProxy.
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, nginxAnnotations, rule, service } from '../support/objects.js';
import { until } from '../support/until.js';
import { openCluster, renderCluster } from './cluster.js';
import { compatibleClass } from './compatible-class.js';
import { backendRef, gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';

const LIMIT = 200 * 1024;
const LIMITED = { 'body-size-max': '200k' };

/** By path: how many bytes the application got, and whether it saw their end. */
const received = new Map<string, { bytes: number; isComplete: boolean; isClosed: boolean }>();

function application(incoming, response): void {
  const seen = { bytes: 0, isComplete: false, isClosed: false };
  received.set(incoming.url, seen);
  if (incoming.url.startsWith('/early')) response.write('early');
  if (incoming.url.startsWith('/echo')) incoming.on('data', (chunk) => response.write(chunk));
  incoming.on('data', (chunk) => (seen.bytes += chunk.length));
  incoming.on('error', () => undefined).on('close', () => (seen.isClosed = true));
  incoming.on('end', () => {
    seen.isComplete = !incoming.aborted;
    response.end();
  });
}

const web = createServer(application).on('upgrade', ({ headers }, socket) => {
  const accept = hash('sha1', `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`, 'base64');
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n');
  socket.write(`Sec-WebSocket-Accept: ${accept}\r\n\r\n`);
  socket.on('error', () => undefined).pipe(socket);
});
const login = createServer();
const loginPort = await listen(login);
const base = [
  ...[ingressClass, compatibleClass, gatewayClass],
  ...service('shop', 'web', await listen(web)),
  ...service('shop', 'h2', await listen(createHttp2Server(application))),
  ...service('shop', 'shadow', await listen(createServer((_, response) => response.end()))),
];
const hosted = (name: string, annotations: Record<string, string>, to = 'web', spec = {}): object =>
  ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', to])], ...spec }, annotations);
const route = (name: string, more = {}): object =>
  httpRoute(
    'shop',
    name,
    { hostnames: [`${name}.test`], rules: [prefixRule('/', 'web', more)] },
    { annotations: { 'rendergate.dev/body-size-max': '200k' } },
  );

let count = 0;

interface Upload {
  method?: string;
  headers?: Record<string, string>;
  path?: string;
  hasTrailers?: boolean;
}

/** Sends the headers first, so that no rule sees the body. */
async function chunked(port: number, host: string, bytes: number, upload: Upload = {}) {
  const { method = 'POST', path = `/${count++}`, hasTrailers } = upload;
  const headers = { host, 'transfer-encoding': 'chunked', ...upload.headers };
  const outgoing = request({ host: '127.0.0.1', port, method, path, headers, agent: false });
  const answer = new Promise((resolve) => {
    outgoing.on('response', (response) => resolve(response.on('error', () => undefined).resume().statusCode));
    outgoing.on('error', (error) => resolve(error.message));
  });
  outgoing.write('x');
  await until(() => received.has(path));
  for (let left = bytes - 1; left > 0; left -= 7000) outgoing.write(Buffer.alloc(Math.min(left, 7000)));
  if (hasTrailers) outgoing.addTrailers({ checksum: 'c'.repeat(200) });
  outgoing.end();
  return outcomeOf(path, await answer);
}

async function overHttp2(port: number, host: string, bytes: number, headers = {}) {
  const path = `/${count++}`;
  const client = connectHttp2(`http://127.0.0.1:${port}`);
  const stream = client.request(
    { ':method': 'POST', ':authority': host, ':path': path, ...headers },
    { endStream: false },
  );
  const answer = once(stream, 'response');
  stream.on('error', () => undefined).write('x');
  await until(() => received.has(path));
  stream.resume().end(Buffer.alloc(bytes - 1));
  const outcome = await outcomeOf(path, (await answer)[0][':status']);
  client.destroy();
  return outcome;
}

async function outcomeOf(path: string, status: unknown) {
  await until(() => received.get(path)?.isClosed === true || received.get(path)?.isComplete === true);
  const { bytes = 0, isComplete } = received.get(path) ?? {};
  return { status, isComplete, isWithin: bytes <= LIMIT };
}

async function webSocket(port: number, host: string): Promise<Duplex> {
  const socket = connect(port, '127.0.0.1');
  socket.write(`GET / HTTP/1.1\r\nHost: ${host}\r\nConnection: upgrade\r\nUpgrade: websocket\r\n`);
  socket.write('Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n');
  expect(String(await once(socket, 'data'))).toContain(' 101 ');
  return socket;
}

async function http2WebSocket(port: number, host: string): Promise<Duplex> {
  const client = connectHttp2(`http://127.0.0.1:${port}`);
  await once(client, 'remoteSettings');
  const stream = client.request({
    ':method': 'CONNECT',
    ':protocol': 'websocket',
    ':scheme': 'http',
    ':path': '/',
    ':authority': host,
  });
  expect((await once(stream, 'response'))[0][':status']).toBe(200);
  return stream.on('close', () => client.destroy());
}

/** Closes the tunnel. */
async function echoes(tunnel: Duplex, bytes: number): Promise<boolean> {
  let echoed = 0;
  tunnel.on('error', () => undefined).on('data', (chunk) => (echoed += chunk.length));
  tunnel.write(Buffer.alloc(bytes));
  await until(() => echoed === bytes || tunnel.destroyed);
  tunnel.destroy();
  return echoed === bytes;
}

const PASSED = { status: 200, isComplete: true, isWithin: true };
const REFUSED = { status: 413, isComplete: false, isWithin: true };

describe.each([
  ['of the object', {}],
  ['that is the default', { defaultAnnotations: { 'rendergate.dev/body-size-max': '200k' } }],
])('a limit %s', (_, settings) => {
  const isDefault = 'defaultAnnotations' in settings;
  const own = isDefault ? {} : LIMITED;
  let site: LiveSite;
  const portOf = (name: string): number => (name.endsWith('route') ? site.ports.gateway : site.ports.http);

  beforeAll(async () => {
    site = await LiveSite.create();
    const mirror = { type: 'RequestMirror', requestMirror: { backendRef: backendRef('shadow') } };
    const objects = [
      ...base,
      gateway('shop', 'edge', [{ ...HTTP_LISTENER, port: site.ports.gateway }]),
      hosted('own', own),
      hosted('nginx', nginxAnnotations({ 'proxy-body-size': '200k' }), 'web', { ingressClassName: 'nginx' }),
      hosted('unlimited', nginxAnnotations({ 'proxy-body-size': '0' }), 'web', { ingressClassName: 'nginx' }),
      hosted('grpc', { ...own, 'backend-protocol': 'h2' }, 'h2'),
      hosted('split', own, 'shadow'),
      ingress(
        'shop',
        'canary',
        { rules: [rule('split.test', ['Prefix', '/', 'web'])] },
        { canary: 'true', 'canary-weight': '100' },
      ),
      hosted('fallback', { ...own, 'default-backend': 'web' }, 'missing'),
      hosted('strict', { ...LIMITED, 'body-length-required': 'true' }),
      hosted('login', { 'body-size-max': '10', 'auth-url': `http://127.0.0.1:${loginPort}/` }),
      hosted('idle', { ...own, 'timeout-server': '1s' }),
      route('route'),
      route('mirrored-route', { filters: [mirror] }),
    ];
    // HAProxy wants the filter of compression declared beside any other.
    await site.start(
      await site.render(objects, {
        ...settings,
        destinations: { exemptNetworks: ['127.0.0.1'] },
        defaults: { 'compression algo': 'gzip' },
      }),
    );
  });

  it.each(['own', 'nginx', 'split', 'fallback', 'route', 'mirrored-route'])(
    'holds to the byte for %s',
    async (name) => {
      for (const upload of [chunked, overHttp2]) {
        expect(await upload(portOf(name), `${name}.test`, LIMIT)).toEqual(PASSED);
        expect(await upload(portOf(name), `${name}.test`, LIMIT + 1)).toEqual(REFUSED);
      }
    },
  );

  it.each([
    ['a GET', { method: 'GET' }],
    ['an offered upgrade', { headers: { connection: 'upgrade', upgrade: 'h2c' } }],
    ['trailers, which do not count', { hasTrailers: true }],
  ])('holds with %s', async (__, upload) => {
    expect(await chunked(site.ports.http, 'own.test', LIMIT, upload)).toEqual(PASSED);
    expect(await chunked(site.ports.http, 'own.test', LIMIT + 1, upload)).toEqual(REFUSED);
  });

  it('holds for a gRPC stream', async () => {
    const grpc = { 'content-type': 'application/grpc' };
    expect(await overHttp2(site.ports.http, 'grpc.test', LIMIT, grpc)).toEqual(PASSED);
    // Before HAProxy 2.8, any upload that is cut can seem complete to an HTTP/2 backend (docs/reference/protocols.md).
    const seemsComplete = /version 2\.[67]\./.test(execFileSync('haproxy', ['-v'], { encoding: 'utf8' }));
    const expected = { ...REFUSED, isComplete: seemsComplete ? expect.any(Boolean) : false };
    expect(await overHttp2(site.ports.http, 'grpc.test', 5 * LIMIT, grpc)).toEqual(expected);
  });

  it('refuses a body that arrives while the login is checked', async () => {
    const headers = { host: 'login.test', 'transfer-encoding': 'chunked', 'content-type': 'application/grpc' };
    const outgoing = request({
      host: '127.0.0.1',
      port: site.ports.http,
      method: 'POST',
      path: '/late',
      headers,
      agent: false,
    });
    const checked = once(login, 'request');
    outgoing.on('error', () => undefined).flushHeaders();
    const [, verdict] = await checked;
    outgoing.end('more than ten bytes', () => setTimeout(() => verdict.end(), 50));
    expect((await once(outgoing, 'response'))[0].statusCode).toBe(413);
    expect(received.has('/late')).toBe(false);
  });

  it.each(['grpc', 'own'])('holds back no message of a stream in either direction for %s', async (name) => {
    const client = connectHttp2(`http://127.0.0.1:${site.ports.http}`);
    const stream = client.request({ ':method': 'POST', ':authority': `${name}.test`, ':path': `/echo${count++}` });
    for (let round = 0; round < 20; round++) {
      stream.write(String(round));
      expect(String(await once(stream, 'data', { signal: AbortSignal.timeout(5000) }))).toBe(String(round));
    }
    await once(stream.end().resume(), 'end');
    client.destroy();
  });

  it.each([1, 2])('leaves an idle WebSocket of HTTP/%i its own timeout', async (version) => {
    const tunnel =
      version === 1
        ? await webSocket(site.ports.http, 'idle.test')
        : await http2WebSocket(site.ports.http, 'idle.test');
    await sleep(1500);
    expect(await echoes(tunnel, 5 * LIMIT)).toBe(true);
  });

  it('survives many refusals at once', async () => {
    const uploads = ['own', 'mirrored-route'].flatMap((name) =>
      Array.from({ length: 20 }, (__, at) =>
        (at % 2 ? chunked : overHttp2)(portOf(name), `${name}.test`, LIMIT + 1 + at * 500),
      ),
    );
    expect(await Promise.all(uploads)).toEqual(uploads.map(() => REFUSED));
  });

  it('cuts off a request whose response has begun', async () => {
    const outcome = await chunked(site.ports.http, 'own.test', 5 * LIMIT, { path: `/early${count++}` });
    expect(outcome).toMatchObject({ isComplete: false, isWithin: true });
  });

  it('leaves a route without a limit alone', async () => {
    expect(await chunked(site.ports.http, 'unlimited.test', 5 * LIMIT)).toEqual({ ...PASSED, isWithin: false });
  });

  it.each(['own', 'strict'])('does not count a WebSocket of %s', async (name) => {
    expect(await echoes(await webSocket(site.ports.http, `${name}.test`), 5 * LIMIT)).toBe(true);
  });

  it('refuses a late body without a length, whatever its method, if the length is required', async () => {
    const client = connectHttp2(`http://127.0.0.1:${site.ports.http}`);
    const stream = client.request({ ':method': 'DELETE', ':authority': 'strict.test' }, { endStream: false });
    const answer = once(stream, 'response');
    await sleep(100);
    stream.on('error', () => undefined).end('x');
    expect((await answer)[0][':status']).toBe(411);
    client.destroy();
  });
});

describe('the filter', () => {
  const configOf = async (objects: object[], settings = {}): Promise<string> =>
    (await renderCluster([...base, ...objects], settings)).get('haproxy.cfg') ?? '';
  const sectionsWithFilter = (config: string): string[] =>
    config.split(/^(?=\w)/m).flatMap((text) => (/^ +filter /m.test(text) ? text.split('\n', 1) : []));

  it('is only in the backends with a limit', async () => {
    const config = await configOf([hosted('limited', LIMITED), hosted('plain', {})]);
    expect(sectionsWithFilter(config)).toEqual(['backend shop_limited_web_80']);
  });

  it('is in the frontend for a default limit, so that Ingresses keep their profiles', async () => {
    const config = await configOf([hosted('plain', {})], {
      defaultAnnotations: { 'rendergate.dev/body-size-max': '1m' },
    });
    expect(sectionsWithFilter(config)).toEqual(['frontend http']);
    expect(config).toMatch(/^backend shop_plain_web_80 from profile-/m);
  });

  it('gives way to a 411 without Lua', async () => {
    const config = await configOf([hosted('limited', LIMITED)], { lua: false });
    expect(sectionsWithFilter(config)).toEqual([]);
    expect(config).toContain('status 411');
  });
});

it('tells the upgrade check of the objects whose limit now counts', async () => {
  const strict = hosted('strict', { ...LIMITED, 'body-length-required': 'true' });
  const objects = [
    ...base,
    gateway('shop', 'edge'),
    hosted('limited', LIMITED),
    hosted('plain', {}),
    strict,
    route('api'),
  ];
  const { events } = await openCluster(objects, { upgradeFrom: '0.7.0' });
  const named = (wanted) => events.filter(({ reason }) => reason === wanted).map(({ name }) => name);
  expect(named('ClosedByUpgrade')).toEqual(['strict']);
  expect(named('ChangedByUpgrade').sort()).toEqual(['api', 'limited']);
});
