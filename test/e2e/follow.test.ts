import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { parseIndex } from '../../src/dataplane/publish/published-occurrence.js';
import { askMaster } from '../../src/dataplane/reload/master-socket.js';
import { LOOPBACK_NAMESERVER } from '../cases/config-copy.js';
import { freePorts } from '../support/free-ports.js';
import { startHaproxy } from '../support/haproxy.js';
import { LogLines } from '../support/log-lines.js';
import { CLI, SHIPPED_CONFIG } from '../support/project.js';
import { filesIn } from '../support/files-in.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { eventually, until } from '../support/until.js';
import { accountKubeconfig } from './setup/account.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { poll } from './setup/poll.js';
import { ingress, NO_PROBES, shopObjects } from './shop.js';

/** Of what is published, and nothing else. */
const NAMESPACE = 'rendergate-published';

describe('a follower of published Secrets', () => {
  const accounts = makeScratch('rg-accounts-');
  let plane: ControlPlane;
  let scratch: Scratch;
  let server: ServeProcess;
  /** Kubeconfigs with the rights that the installation gives. */
  let publisher: string;
  let reader: string;
  const children: ChildProcess[] = [];

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    createShop(plane);
    publisher = await accountKubeconfig(plane, accounts.path);
    reader = await accountKubeconfig(plane, accounts.path, { account: 'rendergate-haproxy' });
  });

  afterAll(async () => {
    await plane.stop();
    accounts.remove();
  });

  beforeEach(async () => {
    scratch = makeScratch('rg-follow-');
    server = await serve();
    await server.published();
  });

  afterEach(async () => {
    await server.stop();
    for (const child of children.splice(0)) if (child.exitCode === null) child.kill('SIGKILL');
    scratch.remove();
  });

  const serve = (config = SHIPPED_CONFIG, ...args: string[]): Promise<ServeProcess> =>
    startServe({
      config,
      output: join(scratch.path, 'out'),
      args: ['--kubeconfig', publisher, '--publish-secret', `${NAMESPACE}/rendergate-published`, ...args],
    });
  const apply = (object: object): string => plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(object));
  const followed = join('followed', 'current');
  const follow = (...args: string[]): { child: ChildProcess; log: LogLines } => {
    const output = join(scratch.path, 'followed');
    const flags = ['--kubeconfig', reader, '--namespace', NAMESPACE, '--output', output, '--health-port', '0', ...args];
    const child = spawn(process.execPath, [CLI, 'follow', ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
    children.push(child);
    return { child, log: new LogLines(child.stdout) };
  };
  const same = (): boolean => {
    const path = join(scratch.path, followed);
    return existsSync(path) && JSON.stringify(filesIn(path)) === JSON.stringify(filesIn(server.current));
  };
  const holds = (host: string): boolean =>
    readFileSync(join(scratch.path, followed, 'hosts.map'), 'utf8').includes(host);

  it('has once what was published, byte for byte, and ends', async () => {
    const { child } = follow('--once');
    const [code] = (await once(child, 'exit')) as [number];
    expect(code).toBe(0);
    expect(same()).toBe(true);
  });

  it('mirrors the last fully checked output until every check is full', async () => {
    const secrets = (): string => plane.mustKubectl(['get', 'secrets', '-n', NAMESPACE, '-o', 'name']);
    await poll(() => /-verified$/m.test(secrets()));
    await once(follow('--once').child, 'exit');
    const fallback = join(scratch.path, 'followed/verified/current');
    expect(filesIn(fallback)).toEqual(filesIn(server.current));

    follow();
    apply(ingress('audited', { host: 'audited.example.com' }));
    await until(() => readFileSync(join(fallback, 'hosts.map'), 'utf8').includes('audited.example.com'));
    plane.mustKubectl(['delete', 'ingress', 'audited', '-n', 'shop']);

    await server.stop();
    const config = join(scratch.folder('full'), 'rendergate.yaml');
    const spec = { extends: 'shipped', check: { scope: 'full' } };
    writeFileSync(config, JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', spec }));
    server = await serve(config);
    await poll(() => !existsSync(fallback) && !secrets().includes('-verified'));
    await eventually(() => expect(existsSync(join(scratch.path, 'out/verified'))).toBe(false));
  });

  it('gives HAProxy a new endpoint without a reload', async () => {
    const [http, https, status] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const extraContext = {
      bind: { http: [http], https: [https] },
      status: { bind: status },
      nameservers: [LOOPBACK_NAMESERVER],
      defaults: NO_PROBES,
    };
    const config = join(scratch.folder('loopback'), 'rendergate.yaml');
    const spec = { extends: 'shipped', extraContext };
    writeFileSync(config, JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', spec }));
    await server.stop();
    server = await serve(config);
    await server.published();
    await once(follow('--once').child, 'exit');
    const socket = join(scratch.path, 'master.sock');
    const haproxy = await startHaproxy(join(scratch.path, followed), { socket });
    try {
      await follow('--reload-socket', socket).log.wait((line) => line['msg'] === 'HAProxy reloaded');
      const { workers } = await haproxy.state();
      // HAProxy gets no request and has no health checks, so it never dials this address.
      const slice = shopObjects().find(({ kind }) => kind === 'EndpointSlice');
      apply({ ...slice, endpoints: [{ addresses: ['192.0.2.77'] }] });
      const servers = () => askMaster(socket, '@1 show servers state', AbortSignal.timeout(10_000));
      await until(async () => (await servers()).includes('192.0.2.77'));
      expect((await haproxy.state()).workers).toEqual(workers);
    } finally {
      await haproxy.stop();
    }
  });

  it('follows each change, and says over HTTP what it runs', async () => {
    const { log } = follow();
    const { healthPort } = await log.wait((line) => line['msg'] === 'listening');
    apply(ingress('next', { host: 'next.example.com' }));
    await until(() => existsSync(join(scratch.path, followed)) && holds('next.example.com'));
    await until(same);
    const index = plane.mustKubectl([
      'get',
      'secret',
      'rendergate-published',
      '-n',
      NAMESPACE,
      '-o',
      'jsonpath={.data.index\\.json}',
    ]);
    const { digest } = parseIndex(Buffer.from(index, 'base64').toString('utf8'));
    await until(async () => (await ready(Number(healthPort))).includes(digest.slice(0, 16)));
    plane.mustKubectl(['delete', 'ingress', 'next', '-n', 'shop']);
    await until(() => !holds('next.example.com'));
    await eventually(() => {
      const left = plane.mustKubectl(['get', 'secrets', '-n', NAMESPACE, '-o', 'name']).trim().split('\n');
      expect(left.filter((name) => !/-verified|-heartbeat|-servers/.test(name)).length).toBeLessThanOrEqual(3);
    });
  });

  it('connects again after the credentials of the stream are rotated, damaged or deleted', async () => {
    await server.stop();
    server = await serve(SHIPPED_CONFIG, '--host', '127.0.0.1');
    const { healthPort } = await follow().log.wait((line) => line['msg'] === 'listening');
    const own = ['secret', 'rendergate-stream', '-n', 'rendergate'];
    const generations = () => JSON.parse(atob(plane.mustKubectl(['get', ...own, '-o=jsonpath={.data.stream\\.json}'])));
    const store = (value) =>
      plane.mustKubectl([
        'patch',
        ...own,
        '-p',
        JSON.stringify({ stringData: { 'stream.json': JSON.stringify(value) } }),
      ]);
    const expectConnected = (count) =>
      eventually(async () => {
        const stored = generations();
        const { tls } = JSON.parse(readFileSync(join(scratch.path, 'followed/.received/stream.json'), 'utf8'));
        expect(stored).toHaveLength(count);
        expect(tls.ca).toContain(stored[0].server.ca);
        const authorities = atob(plane.mustKubectl(['get', ...own, '-o=jsonpath={.data.proxy-ca\\.pem}']));
        expect(authorities).toBe(stored.map(({ proxy }) => proxy.ca).join(''));
        expect(stored.map(({ server }) => server.key)).not.toContain(tls.key);
        const metrics = await (await fetch(`http://127.0.0.1:${healthPort}/metrics`)).text();
        expect(metrics).toContain('\nrendergate_proxy_servers_connected 1');
      });

    await expectConnected(1);
    store([{ ...generations()[0], issuedAt: Date.now() - 31 * 24 * 3_600_000 }]);
    await expectConnected(2);
    // As release 0.4 stored them. The followers' credentials must stay.
    const released = generations().map(({ issuedAt, server, follower }) => ({ issuedAt, server, follower }));
    store(released);
    await expectConnected(2);
    expect(generations()).toMatchObject(released);
    store([{ server: 'damaged' }]);
    await expectConnected(1);
    plane.mustKubectl(['delete', ...own]);
    await expectConnected(1);
    expect(JSON.stringify(server.log.lines)).not.toContain('PRIVATE KEY');
  });

  it('keeps what it has while an index names what is not there, and while nobody answers', async () => {
    const { log } = follow();
    await until(() => existsSync(join(scratch.path, followed)));
    const { healthPort } = await log.wait((line) => line['msg'] === 'listening');
    const metrics = async (): Promise<string> => (await fetch(`http://127.0.0.1:${Number(healthPort)}/metrics`)).text();
    await until(async () => (await metrics()).includes('\nrendergate_proxy_stale 0'));
    await server.stop();
    const before = filesIn(join(scratch.path, followed));
    const index = { occurrence: 'torn', parts: ['f'.repeat(64)], position: { term: Date.now(), sequence: 1 } };
    const data = { 'index.json': Buffer.from(JSON.stringify(index)).toString('base64') };
    plane.mustKubectl([
      'patch',
      'secret',
      'rendergate-published',
      '-n',
      NAMESPACE,
      '--type=merge',
      '-p',
      JSON.stringify({ data }),
    ]);
    await log.wait((line) => line['msg'] === 'cannot fetch or write the published configuration');
    await eventually(async () => expect(await metrics()).toContain('\nrendergate_proxy_stale 1'));
    await plane.restartApiserver();
    expect(filesIn(join(scratch.path, followed))).toEqual(before);
    // A publisher that starts anew mends it.
    server = await serve();
    apply(ingress('mended', { host: 'mended.example.com' }));
    await until(() => holds('mended.example.com'));
    plane.mustKubectl(['delete', 'ingress', 'mended', '-n', 'shop']);
  });
});

async function ready(port: number): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}/readyz?verbose`)).text();
}
