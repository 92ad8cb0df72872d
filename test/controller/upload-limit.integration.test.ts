import { spawnSync } from 'node:child_process';
import { createServer, request } from 'node:http';
import { type ClientHttp2Session, connect } from 'node:http2';
import { afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { canTestHttp3, Http3Connection } from '../http3/client.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { until } from '../support/until.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';
import { issue, tlsIngress } from './tls-objects.js';

const WAIT_MS = 30_000;
/** Two fifths of it are 14.7 MB. An upload is admitted while those before it fit in there. */
const MEMORY = 40 * 920_000;
const WINDOWS = 3;
const UNLIMITED = 60;
const LARGE = { 'content-length': '9000000' };
/** An upload over the limit is judged when this much has arrived. */
const START_OF_BODY = { withLength: 'a'.repeat(21_000), without: 'a'.repeat(400_000) };
const hasCounters = spawnSync('haproxy', ['-cc', 'version_atleast(3.0)']).status === 0;

/** A test of uploads ends when one reaches the Pod, which is 200 here, or is refused. */
let onArrival: (status: number) => void;
const pod = createServer(({ method }, reply) => {
  if (method === 'GET') reply.write('a page', () => reply.end());
  else onArrival(200);
});
const clients: { destroy(): unknown }[] = [];
let site: LiveSite;

beforeAll(async () => {
  site = await LiveSite.create();
  const port = await listen(pod);
  const byHeader = { ...prefixRule('/', 'web'), matches: [{ headers: [{ name: 'x-team', value: 'blog' }] }] };
  const parentRefs = [{ name: 'edge', namespace: 'shop' }];
  const allowedRoutes = { namespaces: { from: 'All' } };
  const objects = [
    ...[ingressClass, gatewayClass, ...service('shop', 'web', port), ...service('blog', 'web', port)],
    tlsSecret('shop/tls', await issue('first', ['shop.test'])),
    tlsIngress('shop/web', ['shop.test'], ['tls']),
    ingress('blog', 'web', { rules: [rule('blog.test', ['Prefix', '/', 'web'])] }),
    gateway('shop', 'edge', [{ name: 'http', protocol: 'HTTP', port: site.ports.gateway, allowedRoutes }]),
    httpRoute('shop', 'web', { hostnames: ['shop.test'], rules: [prefixRule('/', 'web')] }),
    httpRoute('blog', 'web', { parentRefs, hostnames: ['shop.test'], rules: [byHeader] }),
  ];
  const output = await site.render(objects, { http3: { enabled: canTestHttp3() } });
  await site.start(output, { HAPROXY_MEMORY: String(MEMORY) });
}, 60_000);

afterEach(async () => {
  for (const client of clients.splice(0)) await client.destroy();
  pod.closeAllConnections();
  await until(async () => !/conn_cur=[1-9]/.test(await site.ask('@1 show table downloads')), WAIT_MS, 'no transfers');
});

function session(port = site.ports.http): ClientHttp2Session {
  const opened = connect(`http://127.0.0.1:${port}`).on('error', String);
  clients.push(opened);
  return opened;
}

function overHttp2(headers: object = {}, on = session()): Promise<number> {
  return new Promise((resolve) => {
    onArrival = resolve;
    const upload = on.request({ ':method': 'PUT', ':authority': 'shop.test', ...headers }).on('error', String);
    upload.on('response', (answer) => resolve(Number(answer[':status'])));
    upload.write('content-length' in headers ? START_OF_BODY.withLength : START_OF_BODY.without);
  });
}

function overHttp1(): Promise<number> {
  return new Promise((resolve) => {
    onArrival = resolve;
    const options = { port: site.ports.http, method: 'PUT', headers: { host: 'shop.test', ...LARGE }, agent: false };
    const upload = request({ host: '127.0.0.1', ...options }, ({ statusCode = 0 }) => resolve(statusCode));
    clients.push(upload.on('error', String));
    upload.write('a');
  });
}

function overHttp3(): Promise<number> {
  return new Promise((resolve) => {
    onArrival = resolve;
    const connection = new Http3Connection({ port: site.ports.https, servername: 'shop.test' });
    const message = { method: 'PUT', host: 'shop.test', body: START_OF_BODY.without, hidesLength: true };
    // Only an upload over the limit waits for its body. If HAProxy stalls it after packet loss, the refusal is a 408.
    const answered = connection.send(message).then(({ status }) => resolve(status === 408 ? 503 : status));
    // HAProxy would try for a minute to send its error to a client that has left in the middle of a body.
    const destroy = (): Promise<void> => {
      pod.closeAllConnections();
      return answered.then(() => connection.close());
    };
    clients.push({ destroy });
  });
}

/** How many uploads are admitted before the first 503. */
async function admitted(upload: () => Promise<number>, most = UNLIMITED): Promise<number> {
  for (let count = 0; count < most; count++) {
    const status = await upload();
    if (status === 503) return count;
    expect(status).toBe(200);
  }
  return most;
}

describe('uploads, while no follower measures the memory,', () => {
  // Before HAProxy 3.0, they are not counted.
  const limited = (count: number): number => (hasCounters ? count : UNLIMITED);

  it('are not limited over HTTP/1.1, which has no window', async () => {
    expect(await admitted(overHttp1)).toBe(UNLIMITED);
  });

  it.each([
    ['a large length', LARGE, WINDOWS],
    ['no length', {}, WINDOWS],
    ['a length of a few buffers', { 'content-length': '400000' }, 37],
  ])('are limited over HTTP/2, with %s', async (_, headers, count) => {
    expect(await admitted(() => overHttp2(headers))).toBe(limited(count));
  });

  (canTestHttp3() ? it : it.skip)('are limited over HTTP/3', async () => {
    expect(await admitted(overHttp3)).toBe(WINDOWS);
  });

  it('count the window of a busy connection once', async () => {
    const shared = session();
    expect(await admitted(() => overHttp2(LARGE, shared))).toBe(UNLIMITED);
  });

  it("refuse no other namespace, and none of their own namespace's other requests", async () => {
    await admitted(overHttp2);

    expect((await send({ host: 'shop.test' }, site.ports.http)).text).toBe('a page');
    expect(await overHttp2({ 'content-length': '60000' })).toBe(200);
    expect(await overHttp2({ 'content-type': 'application/grpc' })).toBe(200);
    expect(await overHttp2({ ':authority': 'blog.test' })).toBe(200);
    pod.closeAllConnections();
    await until(async () => (await overHttp2()) === 200, WAIT_MS, 'an upload');
  });

  it('count for the namespace of the route that gets them', async () => {
    const toGateway = (headers = {}): Promise<number> => overHttp2(headers, session(site.ports.gateway));
    expect(await admitted(toGateway)).toBe(limited(WINDOWS));
    expect(await toGateway({ 'x-team': 'blog' })).toBe(200);
  });
});
