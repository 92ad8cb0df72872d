import { connect, createServer } from 'node:net';
import { beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { manifests, rendergate } from '../cli/run-cli.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';
import { gateway, gatewayClass, HTTP_LISTENER } from './gateway-objects.js';
import { renderCluster } from './gateway-support.js';
import { LiveSite, type Output } from './live-site.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { startOrigin } from './origin.js';
import { send } from './site.js';
import { issue } from './tls-objects.js';

const scratch = makeScratch();
let site: LiveSite;

const origin = await startOrigin('web');
beforeEach(async () => void (site = await LiveSite.create()));

async function render(objects: object[], settings: object, { http, https, status } = site.ports): Promise<Output> {
  const bind = { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`] };
  const local = { bind, status: { bind: `127.0.0.1:${status}` }, nbthread: 1 };
  return Object.fromEntries(await renderCluster(objects, { ...local, ...settings }));
}

describe('TCP services', () => {
  /** Speaks first, as a database does, and then repeats what it receives. */
  const database = createServer((socket) => {
    socket.on('error', () => undefined).write('hello ');
    socket.pipe(socket);
  });
  let postgres: object[];
  beforeAll(async () => {
    postgres = service('db', 'postgres', await listen(database));
  });

  /** Resolves when the answer has `end`, or the connection closes. */
  function talk(port: number, sent = 'end'): Promise<string> {
    return new Promise((resolve) => {
      let answer = '';
      const socket = connect(port, '127.0.0.1').on('error', () => undefined);
      socket.on('data', (data) => (answer += String(data)).endsWith('end') && socket.destroy());
      socket.on('close', () => resolve(answer)).write(sent);
    });
  }

  it('forward each port, and a wrong entry closes only its own', async () => {
    const [plain = 0, named = 0, proxied = 0, missing = 0, wrong = 0] = await freePorts(5);
    const tcpServices = {
      [plain]: 'db/postgres:80',
      [named]: 'db/postgres:http',
      [proxied]: 'db/postgres:80:PROXY:PROXY',
      [missing]: 'db/absent:80',
      [wrong]: 'db/postgres:81',
    };
    await site.start(await render(postgres, { tcpServices, jsonAccessLog: true }));

    expect(await Promise.all([plain, named, missing, wrong].map((port) => talk(port)))).toEqual([
      'hello end',
      'hello end',
      '',
      '',
    ]);
    const header = 'PROXY TCP4 192.0.2.7 192.0.2.1 1000 5432\r\n';
    expect(await talk(proxied, `${header}end`)).toBe(`hello ${header}end`);
    await until(() => site.master.printed().includes('"namespace":"db","kind":"Service","name":"postgres"'));
  });

  it('follow the endpoints without a reload', async () => {
    const [port = 0] = await freePorts(1);
    const settings = { tcpServices: { [port]: 'db/postgres:80' } };
    await site.start(await render(service('db', 'postgres'), settings));
    expect(await talk(port)).toBe('');

    expect(await site.publish(await render(postgres, settings))).toBe(false);

    expect(await talk(port)).toBe('hello end');
  });

  it('leave connections for HTTP when a Service leads back to its own port', async () => {
    const [port = 0] = await freePorts(1);
    const settings = { tcpServices: { [port]: 'db/loop:80' }, global: { maxconn: 200 } };
    await site.start(await render(service('db', 'loop', port), settings));

    expect(await talk(port)).toBe('');

    expect((await send({ host: 'any.test' }, site.ports.http)).status).toBe(404);
  });

  it('keep their port from a Gateway', async () => {
    const port = site.ports.gateway;
    const objects = [gatewayClass, gateway('shop', 'edge', [{ ...HTTP_LISTENER, port }])];
    const settings = { tcpServices: { [port]: 'db/postgres:80' }, gateway: { useListenerPorts: true } };
    const binds = (await render(objects, settings))['haproxy.cfg']?.match(new RegExp(`bind \\S*:${port}\\b.*`, 'g'));
    expect(binds).toEqual([`bind 127.0.0.1:${port} name port-${port}:db_postgres`]);
  });

  it.each<[object, string]>([
    [{ 8080: 'db/postgres:80' }, 'HAProxy uses port 8080'],
    [{ ssh: 'git/ssh:22' }, 'use a port from 1 to 65535 as its key'],
    [{ 5432: 'postgres:5432' }, 'give a Service and its port as NAMESPACE/NAME:PORT'],
    [['db/postgres:80'], 'give a mapping'],
  ])('refuse %j', async (tcpServices, message) => {
    await expect(renderCluster([], { tcpServices })).rejects.toThrow(message);
  });
});

it('a Pod keeps the ports that it declares when the settings move them', async () => {
  const pair = await issue('shop', ['shop.test']);
  const spec = {
    rules: [rule('shop.test', ['Prefix', '/', 'web'])],
    tls: [{ hosts: ['shop.test'], secretName: 'tls' }],
  };
  const objects = [
    ingressClass,
    ...service('shop', 'web', origin.port),
    tlsSecret('shop/tls', pair),
    ingress('shop', 'web', spec),
  ];
  const old = site.ports;
  const [http = 0, https = 0, status = 0] = await freePorts(3);
  await site.start(await render(objects, {}), {
    RENDERGATE_HTTP_PORT: String(old.http),
    RENDERGATE_HTTPS_PORT: String(old.https),
    RENDERGATE_STATUS_PORT: String(old.status),
  });

  await site.deploy(await render(objects, {}, { ...old, http, https, status }));

  for (const ports of [old, { http, https, status }]) {
    expect((await send({ host: 'shop.test' }, ports.http)).status).toBe(200);
    expect((await send({ host: 'shop.test', ca: pair.cert }, ports.https)).status).toBe(200);
    expect((await send({ host: 'pod', path: '/healthz' }, ports.status)).status).toBe(200);
  }
});

it('checks stay scoped with TCP services and route metrics', async () => {
  const extraContext = { routeMetrics: true, tcpServices: { 5432: 'shop/web:80' } };
  const document = {
    apiVersion: 'rendergate.dev/v1alpha1',
    kind: 'RenderConfig',
    spec: { extends: 'shipped', extraContext },
  };
  const web = (name: string): object =>
    ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] });
  const config = `${manifests(scratch.folder('config'), [document])}/0.json`;
  const resources = manifests(scratch.folder('stored'), [ingressClass, ...service('shop', 'web', 8080), web('old')]);
  const change = manifests(scratch.folder('change'), [web('new')]);
  const { stdout, stderr } = await rendergate([
    'review',
    '--config',
    config,
    '--resources',
    resources,
    '--output',
    'json',
    '-f',
    change,
  ]);
  expect(stdout + stderr).toMatch(/"checkScope": ?"change"/);
});
