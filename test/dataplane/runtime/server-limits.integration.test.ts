import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { closeAtEnd } from '../../support/cleanup.js';
import { until } from '../../support/until.js';
import { type Files, hasDynamicBackends, PREAMBLE, RunningProxy } from './running-proxy.js';

/** A quarter of the preamble's maxconn. */
const SPARE = 50;

const COMMON = `${PREAMBLE}frontend main
  bind unix@http.sock
  use_backend %[path,field(2,/)]
backend healthy
  http-request return status 200
defaults profile
  mode http
  timeout connect 60s
  timeout server 60s
`;

function backend(name: string, count: number, { first = 0, server = '127.0.0.1:9 check inter 1h' } = {}): string {
  const servers = Array.from({ length: count }, (_, index) => `  server s${first + index} ${server}\n`);
  return `backend ${name} from profile\n${servers.join('')}`;
}

const config = (...sections: string[]): Files => ({ 'haproxy.cfg': COMMON + sections.join('') });

async function started(files: Files): Promise<RunningProxy> {
  const proxy = new RunningProxy();
  await proxy.start(files);
  return proxy;
}

/** Accepts connections and never answers, so each health check keeps its socket. */
async function silentServer(): Promise<{ port: number; sockets: Socket[] }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined)));
  closeAtEnd(async () => {
    for (const socket of sockets) socket.destroy();
    await once(server.close(), 'close');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, sockets };
}

test('HAProxy serves and takes commands while more health checks hang than it had sockets', async () => {
  const { port, sockets } = await silentServer();
  const server = `127.0.0.1:${port} check inter 60s`;
  const files = (count: number): Files =>
    config(backend('silent', count, { server }), '  option httpchk\n', 'global\n  max-spread-checks 100ms\n');
  const proxy = await started(files(0));

  const { reloadReason } = await proxy.publish(files(600));
  expect(reloadReason).toBe('HAProxy has too few sockets for the health checks of backend silent');
  await proxy.reload();
  await until(() => sockets.length >= 600);

  expect(await proxy.get('/healthy')).toMatchObject({ status: 200 });
  expect(await proxy.publish(files(601))).toMatchObject({ commands: 3, reloadCause: undefined });
});

test('the sockets are counted across updates and restarts, and replacing a server needs none', async () => {
  const proxy = await started(config(backend('shop', 0), backend('blog', 1)));
  const filled = await proxy.publish(config(backend('shop', SPARE), backend('blog', 1)));
  expect(filled.reloadCause).toBeUndefined();
  expect(await proxy.replaceUpdater()).toBe(true);

  const beyond = await proxy.publish(config(backend('shop', SPARE + 1), backend('blog', 1, { first: 1 })));
  expect(beyond).toMatchObject({ commands: 4, reloadReason: expect.stringMatching(/too few sockets .* shop$/) });
});

test('a deleted backend frees its sockets', async () => {
  const proxy = await started(config(backend('shop', 0), backend('blog', 10)));
  await proxy.publish(config(backend('shop', 0)));
  if (hasDynamicBackends()) await until(async () => !(await proxy.ask('show backend')).includes('blog'));
  else await proxy.reload();
  const spare = hasDynamicBackends() ? SPARE + 10 : SPARE;

  expect(await proxy.publish(config(backend('shop', spare)))).toMatchObject({ reloadCause: undefined });
  expect(await proxy.publish(config(backend('shop', spare + 1)))).toMatchObject({ reloadCause: 'server' });
});
