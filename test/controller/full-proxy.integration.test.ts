import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { symlinkSync } from 'node:fs';
import { Agent, createServer, get, type IncomingMessage } from 'node:http';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { connect, createServer as createTcpServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';
import { PROJECT_ROOT } from '../support/project.js';
import { renderChecked } from './cluster.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const WAIT_MS = 30_000;
const GIB = 2 ** 30;

describe('start-haproxy.sh', () => {
  const scratch = makeScratch();
  const output = scratch.folder('output');
  symlinkSync(scratch.folder('release'), join(output, 'current'));

  /** Starts a program that prints its limits in place of HAProxy. */
  function start(memory: number | string, request: number | string, limit: number | string, files: number) {
    const print = 'echo $RENDERGATE_MAXCONN $RENDERGATE_THREADS';
    const script = [join(PROJECT_ROOT, 'deploy/chart/files/start-haproxy.sh'), output, join(scratch.path, 's')];
    const env = { HAPROXY_MEMORY: `${memory}`, HAPROXY_CPU_REQUEST: `${request}`, HAPROXY_CPU_LIMIT: `${limit}` };
    const args = ['-c', `ulimit() { [ $1 != -Hn ] || echo ${files}; }; script=$1; shift; . "$script"`, 'sh', ...script];
    return spawnSync('bash', [...args, 'sh', '-c', print], { env: { ...process.env, ...env }, encoding: 'utf8' });
  }

  it.each([
    ['', '', '', 1e6, '32768 4'],
    [2 * GIB, 1, 96, 1e6, '32768 4'],
    [GIB / 2, 1, 1, 1e6, '8192 1'],
    [8 * GIB, 6, 96, 1e6, '131072 12'],
    [512 * GIB, 48, 96, 1e6, '160000 64'],
    [2 * GIB, 6, 8, 4000, '1800 8'],
  ])('with memory %j, %j of %j CPUs and %i files, exports %s', (memory, request, limit, files, expected) => {
    expect(start(memory, request, limit, files).stdout).toBe(`${expected}\n`);
  });

  it('refuses a quantity with a unit', () => {
    expect(start('2Gi', 1, 1, 1e6)).toMatchObject({ status: 2, stderr: expect.stringContaining('whole numbers') });
  });
});

describe('a proxy with little memory, which no follower measures,', () => {
  const CLIENTS = 30;
  const NAMESPACE = 15;
  const BLOG = { headers: { host: 'blog.test' } };
  const sockets: { destroy(): unknown }[] = [];
  let site: LiveSite;
  let tcpPort: number;
  let routePort: number;

  const web = createServer({ maxHeaderSize: 65_536 }, ({ url }, response) => {
    if (url === '/events') response.setHeader('content-type', 'text/event-stream');
    if (url === '/') response.end('small');
    else response.write('never ends');
  });
  const database = createTcpServer((socket) => socket.on('error', String).resume().write('hello'));
  const streamSessions = new Set<unknown>();
  const grpc = createHttp2Server({ maxSessionMemory: 100 }).on('stream', (stream, headers) => {
    streamSessions.add(stream.session);
    stream.on('error', String).respond({ ':status': 200 });
    if (headers[':path'] === '/feed') stream.write(Buffer.alloc(32 << 20));
    else stream.end('pong');
  });

  beforeAll(async () => {
    site = await LiveSite.create();
    [tcpPort = 0, routePort = 0] = await freePorts(2);
    const webPort = await listen(web);
    const [api, ...apiEndpoints] = service('shop', 'api', await listen(grpc));
    const objects = [
      ingressClass,
      gatewayClass,
      ...['shop', 'blog'].flatMap((namespace) => service(namespace, 'web', webPort)),
      ingress('blog', 'web', { rules: [rule('blog.test', ['Prefix', '/', 'web'])] }),
      httpRoute('shop', 'web', { hostnames: ['web.test'], rules: [prefixRule('/', 'web')] }),
      ...service('shop', 'db', await listen(database)),
      { ...api, spec: { ports: [{ name: 'http', port: 80, appProtocol: 'kubernetes.io/h2c' }] } },
      ...apiEndpoints,
      ingress('shop', 'web', { rules: ['web', 'api'].map((name) => rule(`${name}.test`, ['Prefix', '/', name])) }),
      gateway('shop', 'edge', [
        { name: 'tcp', protocol: 'TCP', port: site.ports.gateway },
        { name: 'http', protocol: 'HTTP', port: routePort },
      ]),
      {
        apiVersion: 'gateway.networking.k8s.io/v1',
        kind: 'TCPRoute',
        metadata: { namespace: 'shop', name: 'db' },
        spec: { parentRefs: [{ name: 'edge' }], rules: [{ backendRefs: [{ name: 'db', port: 80 }] }] },
      },
    ];
    await site.start(await site.render(objects, { tcpServices: { [tcpPort]: 'shop/db:80' } }), {
      RENDERGATE_MAXCONN: String((CLIENTS * 4) / 3),
    });
  }, 60_000);

  const connections = async () => Number(/^CurrConns: (\d+)/m.exec(await site.ask('@1 show info'))?.[1]);
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    web.closeAllConnections();
    await until(async () => (await connections()) === 0, WAIT_MS, 'no connections');
  });

  /** The status, or 0 if the connection is closed. The connection stays open. */
  async function statusOf(path: string, agent = new Agent({ keepAlive: true }), options = {}): Promise<number> {
    sockets.push(agent);
    const headers = { host: 'web.test' };
    const request = get({ host: '127.0.0.1', port: site.ports.http, path, agent, headers, ...options }).on(
      'error',
      String,
    );
    const [response] = (await once(request, 'response').catch(() => [])) as [IncomingMessage?];
    response?.on('error', String).resume();
    if (response && path === '/') await once(response, 'end');
    return response?.statusCode ?? 0;
  }

  function isGreeted(port: number): Promise<boolean> {
    const socket: Socket = connect(port, '127.0.0.1').on('error', String);
    sockets.push(socket);
    return new Promise((resolve) => socket.on('data', () => resolve(true)).on('close', () => resolve(false)));
  }

  it('refuses new clients at the limit, and serves probes and connected clients', async () => {
    const connected = new Agent({ keepAlive: true });
    const statuses = [await statusOf('/', connected)];
    // Idle connections would give way, but these have not sent their request yet.
    for (let count = 1; count < CLIENTS; count++)
      sockets.push(connect(site.ports.http, '127.0.0.1').on('error', String));
    await until(async () => (await connections()) === CLIENTS, WAIT_MS, 'a full proxy');
    statuses.push(...(await Promise.all(Array.from({ length: CLIENTS }, () => statusOf('/')))));

    expect(statuses).toEqual([200, ...Array<number>(CLIENTS).fill(0)]);
    expect((await send({ host: 'pod', path: '/healthz' }, site.ports.status)).status).toBe(200);
    expect([await statusOf('/', connected), await statusOf('/', connected)]).toEqual([200, 200]);
  });

  it.each(['an Ingress', 'a route'])(
    'keeps connections for other namespaces from the streams of %s, from HAProxy 3.0 on',
    async (kind) => {
      const isSupported = !/^Version: 2\./m.test(await site.ask('@1 show info'));
      const options = kind === 'a route' ? { port: routePort } : {};
      const connected = new Agent({ keepAlive: true });
      await statusOf('/', connected, options);
      const statuses = [];
      while (statuses.length < CLIENTS + 5) statuses.push(await statusOf('/events', undefined, options));

      expect(statuses.filter((status) => status === 200).length).toBeGreaterThanOrEqual(0.8 * CLIENTS);
      expect(statuses.at(-1)).toBe(isSupported ? 503 : 0);
      expect(await statusOf('/', connected, options)).toBe(200);
      if (isSupported) await until(async () => (await connections()) < CLIENTS, WAIT_MS, 'closed connections');
      expect(await statusOf('/events', undefined, BLOG)).toBe(isSupported ? 200 : 0);
    },
  );

  it("counts a namespace's TCP services and TCPRoutes together", async () => {
    for (let count = 0; count < NAMESPACE; count++)
      expect(await isGreeted(count % 2 ? tcpPort : site.ports.gateway)).toBe(true);

    expect([await isGreeted(tcpPort), await isGreeted(site.ports.gateway)]).toEqual([false, false]);
  });

  it('accepts a cookie of 20 kB while no object has external authentication', async () => {
    const headers = { cookie: 'a='.padEnd(20_000, 'b') };
    expect((await send({ host: 'web.test', headers }, site.ports.http)).status).toBe(200);
  });

  it('gives each HTTP/2 stream its own connection to the server, from HAProxy 2.8 on', async () => {
    const isSupported = !/^Version: 2\.[0-7]\./m.test(await site.ask('@1 show info'));
    const socket = connect(site.ports.http, '127.0.0.1');
    const client = connectHttp2('http://api.test', { createConnection: () => socket }).on('error', String);
    // After an orderly close, HAProxy keeps the connection of a blocked stream until its timeout.
    sockets.push({ destroy: () => socket.resetAndDestroy() }, client);
    const call = (path: string) => client.request({ ':path': path, ':authority': 'api.test' }).on('error', String);
    await once(client, 'connect');
    client.setLocalWindowSize(1 << 30);
    await once(call('/feed').pause(), 'response');

    const ping = call('/ping');

    // On a shared connection, the request still reaches the server, but its answer can wait behind the feed.
    await once(isSupported ? ping : grpc, isSupported ? 'data' : 'stream');
    expect(streamSessions.size).toBe(isSupported ? 2 : 1);
  });
});

it('TCP services have their own counters without Gateway API', async () => {
  const spec = { watchedResources: { gateways: { enabled: false } } };
  const files = await renderChecked([], { tcpServices: { 5432: 'shop/db:80' } }, spec);
  expect(files.get('haproxy.cfg')).toContain('track-sc1 so_name,field(1,_),field(-1,:),sha1\n');
});
