import { once } from 'node:events';
import { Agent, createServer, type Server } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { reloadBySocket } from '../../../src/dataplane/reload/reload-socket.js';
import { until } from '../../support/until.js';
import { type Files, hasDynamicBackends, NEVER, pemOf, PREAMBLE, RunningProxy, SHORT_IDLE } from './running-proxy.js';

const proxy = new RunningProxy();
let origins: Server[];
let pems: string[];

beforeAll(async () => {
  pems = await Promise.all(['p0', 'p1'].map(pemOf));
  origins = [0, 1, 2].map((at) =>
    createServer({ keepAliveTimeout: 0 }, ({ socket }, response) => {
      setTimeout(() => response.writeHead(200, { 'x-origin': at, 'x-peer': socket.remotePort }).end(), 2);
    })
      .on('upgrade', (_request, socket) => {
        socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n');
        socket.on('error', () => undefined).pipe(socket);
      })
      .listen(0, '127.0.0.1'),
  );
  await Promise.all(origins.map((origin) => once(origin, 'listening')));
});
beforeEach(() => proxy.start(version(0)));
afterAll(() => {
  for (const origin of origins) origin.close();
});

/** Each version replaces the only server. Some also move the route, renew the certificate or move it to another file. */
function version(n: number, options = SHORT_IDLE): Files {
  const { port } = origins[n % 3]?.address() as AddressInfo;
  const [used, empty] = n & 4 ? ['b', 'a'] : ['a', 'b'];
  const backends = [`backend ${used}\n  server s${n} 127.0.0.1:${port} ${options}\n`, `backend ${empty}\n`];
  return {
    'haproxy.cfg': `${PREAMBLE}  retries 0
frontend main
  bind unix@http.sock
  bind unix@tls.sock ssl crt-list list.txt strict-sni alpn h2
  use_backend %[path,map_beg(paths.map)]
${backends.sort().join('')}`,
    'paths.map': `/ ${used}\n/v${n >> 1} ${used}\n`,
    'list.txt': `certs/${n >> 2}.pem a.test\n`,
    [`certs/${n >> 2}.pem`]: pems[n % 2] ?? '',
  };
}

const serverNames = async () => (await proxy.ask('show stat -1 4 -1')).map((row) => row.split(',')[1]);
const origin = async () => (await proxy.get('/')).headers['x-origin'];

test('no request, handshake or tunnel fails while servers, routes and certificates change', async () => {
  const tunnel = connect(proxy.path('http.sock')).setEncoding('utf8');
  tunnel.write('GET / HTTP/1.1\r\nHost: a.test\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n');
  expect(await once(tunnel, 'data')).toEqual([expect.stringContaining(' 101 ')]);
  const agent = new Agent({ keepAlive: true });
  const outcomes = new Set<unknown>();
  let running = true;
  const clients = [
    ...[agent, agent, agent, false].map(
      (via) => async () => (await proxy.get('/', { agent: via, method: 'POST' })).status,
    ),
    () => proxy.handshake('a.test'),
  ].map(async (send) => {
    while (running) outcomes.add(await send().catch(String));
  });
  const last = Number(process.env['RUNTIME_CHANGES'] ?? 16);
  try {
    for (let n = 1; n <= last; n++) {
      expect((await proxy.publish(version(n))).reloadReason).toBeUndefined();
      expect(await origin()).toBe(String(n % 3));
    }
  } finally {
    running = false;
    await Promise.all(clients);
    agent.destroy();
  }
  expect(outcomes).toEqual(new Set([200, 'p0 h2', 'p1 h2']));

  // The tunnel keeps the first server, which can return to service.
  await until(async () => (await serverNames()).length === 2, 20_000, 'the deletion of drained servers');
  expect(await serverNames()).toEqual(['s0', `s${last}`]);
  expect((await proxy.publish(version(0))).reloadReason).toBeUndefined();
  expect(await origin()).toBe('0');
  await proxy.publish(version(1));
  tunnel.write('still open');
  expect(await once(tunnel, 'data')).toEqual(['still open']);
  tunnel.destroy();
  await until(async () => (await serverNames()).join() === 's1', 20_000, 'the deletion of the first server');
}, 900_000);

/** Adds a backend with its route, if it has a profile. */
function withApp(n: number, profile?: string): Files {
  const files = version(0);
  const { port } = origins[n % 3]?.address() as AddressInfo;
  const profiles = ['p', 'q'].map(
    (name) =>
      `defaults ${name}\n${PREAMBLE.split('defaults\n')[1]}  option http-buffer-request\n  http-response set-header x-profile ${name}\n`,
  );
  const backend = profile ? `backend app from ${profile}\n  server s${n} 127.0.0.1:${port} ${SHORT_IDLE}\n` : '';
  return {
    ...files,
    'haproxy.cfg': files['haproxy.cfg'] + profiles.join('') + backend,
    'paths.map': files['paths.map'] + (profile ? '/app app\n' : ''),
  };
}

test('backends come and go without a failed request or a cut tunnel, and from HAProxy 3.4 without a reload', async () => {
  const isDynamic = hasDynamicBackends();
  const apply = async (files: Files): Promise<void> => {
    const { reloadCause } = await proxy.publish(files);
    expect(reloadCause).toBe(isDynamic ? undefined : 'configuration');
    if (!isDynamic) await proxy.reload();
  };
  const app = async () => {
    const { headers } = await proxy.get('/app');
    return `${headers['x-origin']} ${headers['x-profile']}`;
  };
  await proxy.start(withApp(0));
  await apply(withApp(1, 'p'));
  const [tunnel, upload] = [0, 1].map(() => connect(proxy.path('http.sock')).setEncoding('utf8')) as [Socket, Socket];
  upload.write('POST /app HTTP/1.1\r\nHost: a.test\r\nContent-Length: 2\r\n\r\na');
  tunnel.write('GET /app HTTP/1.1\r\nHost: a.test\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n');
  expect(await once(tunnel, 'data')).toEqual([expect.stringContaining(' 101 ')]);
  const outcomes = new Set<unknown>();
  let running = true;
  const client = (async () => {
    while (running) outcomes.add(await proxy.get('/app').then(({ status }) => status, String));
  })();
  try {
    for (let n = 2; n < (isDynamic ? Number(process.env['RUNTIME_CHANGES'] ?? 16) : 3); n++) {
      await apply(withApp(n));
      expect(await app()).toBe('0 undefined');
      await apply(withApp(n, 'p'));
      expect(await app()).toBe(`${n % 3} p`);
    }
    await apply(withApp(0));
  } finally {
    running = false;
    await client;
  }
  expect(outcomes).toEqual(new Set([200]));
  // The open connections keep the name from another profile.
  expect((await proxy.publish(withApp(1, 'q'))).reloadCause).toBe('configuration');
  await proxy.publish(withApp(0));
  upload.write('b');
  expect(await once(upload, 'data')).toEqual([expect.stringContaining(' 200 ')]);
  tunnel.write('still open');
  expect(await once(tunnel, 'data')).toEqual(['still open']);
  for (const socket of [tunnel, upload]) socket.destroy();
  await until(async () => !(await proxy.ask('show backend')).includes('app'), 20_000, 'the deletion of the backend');
  await apply(withApp(1, 'q'));
  expect(await app()).toBe('1 q');
}, 900_000);

test('a new updater continues with the crt-list of an earlier one, and deletes what that one left', async () => {
  await proxy.start(withApp(1, hasDynamicBackends() ? 'p' : undefined));
  const next = (n: number): Files => ({
    ...version(n),
    'haproxy.cfg': `${version(n)['haproxy.cfg']}defaults p${withApp(0)['haproxy.cfg']?.split('defaults p')[1]}`,
  });
  for (const n of [5, 8, 13]) {
    expect((await proxy.publish(next(n))).reloadReason).toBeUndefined();
    expect(await proxy.replaceUpdater()).toBe(true);
    expect([await origin(), await proxy.handshake('a.test')]).toEqual([String(n % 3), `p${n % 2} h2`]);
  }
  expect(await proxy.publish(next(13))).toMatchObject({ commands: 0, reloadReason: undefined });
  await until(async () => (await serverNames()).join() === 's13', 20_000, 'the deletion of drained servers');
  await until(async () => (await proxy.ask('show backend')).join() === 'a,b', 20_000, 'the deletion of the backend');
});

test('a new updater does not take over a worker that was restarted, or that has part of an output', async () => {
  const files = version(1);
  await proxy.publish({ ...files, 'haproxy.cfg': `${files['haproxy.cfg']}  retries 1\n` });
  expect(await proxy.replaceUpdater()).toBe(false);
  await proxy.reload();
  expect(await proxy.replaceUpdater()).toBe(true);
  await proxy.restart();
  expect(await proxy.replaceUpdater()).toBe(false);
});

test('connections to an added server are reused', async () => {
  await proxy.publish(version(1, ''));
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const peers = new Set();
  for (let n = 0; n < 5; n++) peers.add((await proxy.get('/', { agent })).headers['x-peer']);
  agent.destroy();
  expect(peers.size).toBeLessThan(3);
});

test.each([
  ['restarted', () => proxy.restart()],
  ['reloaded', () => reloadBySocket(proxy.target, 60_000, NEVER)],
])('an HAProxy that another process %s gets no commands until the next reload', async (_name, replaceWorker) => {
  await replaceWorker();
  expect(await proxy.publish(version(1))).toMatchObject({ commands: 0, reloadCause: 'worker-changed' });
  expect(await proxy.publish(version(2))).toMatchObject({ commands: 0, reloadCause: 'worker-changed' });
  await reloadBySocket(proxy.target, 60_000, NEVER);
  await proxy.updater.loaded(proxy.target.directory);
  expect((await proxy.publish(version(3))).reloadReason).toBeUndefined();
  expect(await origin()).toBe('0');
});

test('endpoints still change after a failed reload', async () => {
  const broken = (n: number): Files => ({ ...version(n), 'haproxy.cfg': `${version(n)['haproxy.cfg']}  nonsense\n` });
  await proxy.publish(broken(0));
  await expect(reloadBySocket(proxy.target, 60_000, NEVER)).rejects.toThrow('rejected');
  expect((await proxy.publish(broken(1))).reloadReason).toBe('the settings of backend b changed');
  expect(await origin()).toBe('1');
});

test('a failed command asks for a reload and reveals no key', async () => {
  const mismatched = `${pems[0]?.split('\n\n')[0]}\n${pems[1]?.split('\n\n')[1]}`;
  const result = await proxy.publish({ ...version(0), 'certs/0.pem': mismatched });
  expect(result.reloadReason).toMatch(/^commit ssl cert certs\/0.pem failed: .*private key/);
  expect(JSON.stringify([result, proxy.logs])).not.toMatch(/-----|[\w+/]{64}/);
  expect(await proxy.handshake('a.test')).toBe('p0 h2');
  expect(await proxy.publish(version(1))).toMatchObject({ commands: 0, reloadCause: 'command-failed' });
});
