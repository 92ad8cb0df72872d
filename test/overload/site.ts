// `rendergate serve` and a small proxy, with one application for each namespace.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyConfig } from '../cases/config-copy.js';
import { documents } from '../cli/run-cli.js';
import { send } from '../controller/site.js';
import { issue } from '../controller/tls-objects.js';
import { closeAtEnd } from '../support/cleanup.js';
import { freePorts } from '../support/free-ports.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { startProxyContainer } from '../support/proxy-container.js';
import { makeScratch } from '../support/scratch.js';
import { startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { startApplication } from './application.js';

const WAIT_MS = 60_000;

async function objectsOf(namespace: string, pair): Promise<object[]> {
  const ports = await startApplication();
  const [grpc, ...grpcEndpoints] = service(namespace, 'grpc', ports.grpc);
  const hosted = (name: string, to: string, annotations = {}): object => {
    const host = `${name}.${namespace}.test`;
    const spec = { rules: [rule(host, ['Prefix', '/', to])], tls: [{ hosts: [host], secretName: 'tls' }] };
    return ingress(namespace, name, spec, { 'ssl-redirect': 'false', ...annotations });
  };
  return [
    tlsSecret(`${namespace}/tls`, pair),
    ...service(namespace, 'web', ports.http),
    { ...grpc, spec: { ports: [{ name: 'http', port: 80, appProtocol: 'kubernetes.io/h2c' }] } },
    ...grpcEndpoints,
    hosted('web', 'web'),
    hosted('grpc', 'grpc'),
    hosted('queue', 'web', { 'endpoint-max-connections': '20' }),
    hosted('login', 'web', { 'auth-url': `http://127.0.0.1:${ports.http}/slow` }),
  ];
}

interface Additions {
  readonly objects?: readonly object[];
  readonly settings?: object;
  /** With it, the test decides which memory the proxy measures, and nothing enforces the limit. */
  readonly cgroupRoot?: string;
}

export async function openSite(namespaces: readonly string[], memoryLimit: number, more: Additions = {}) {
  const scratch = makeScratch('rg-overload-');
  const resources = scratch.folder('resources');
  const output = scratch.folder('output');
  const socket = join(scratch.path, 'master.sock');
  const [http, https, status] = await freePorts(3);
  const settings = {
    bind: { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`] },
    status: { bind: `127.0.0.1:${status}` },
    externalAuth: { exemptNetworks: ['127.0.0.1'] },
    ...more.settings,
  };
  const values = Object.entries(settings).map(([name, value]) => [['extraContext', name], value]);
  const hosts = namespaces.map((namespace) => `*.${namespace}.test`);
  const pair = await issue('site', hosts);
  const objects = await Promise.all(namespaces.map((namespace) => objectsOf(namespace, pair)));
  writeFileSync(join(resources, 'all.yaml'), documents([ingressClass, ...objects.flat(), ...(more.objects ?? [])]));

  const config = copyConfig(scratch.folder('config'), { values }).path;
  const server = await startServe({ config, resources, output, args: ['--reload-socket', socket] });
  closeAtEnd(() => server.stop());
  await server.published();
  const proxy = startProxyContainer(output, socket, memoryLimit, !more.cgroupRoot, more.cgroupRoot);

  async function metric(name: string): Promise<number> {
    const { text } = await server.get('/metrics');
    const lines = text.split('\n').filter((line) => line.startsWith(`rendergate_${name}`));
    return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
  }

  const isServed = async () => (await send({ host: `web.${namespaces[0]}.test` }, http)).status === 200;
  await until(() => isServed().catch(() => false), WAIT_MS, 'HAProxy');
  await until(async () => (await metric('proxy_socket_limit')) > 0, WAIT_MS, 'a measurement');

  /** Stores an Ingress with rules that HAProxy does not have yet. */
  async function reload(): Promise<void> {
    const reloads = () => metric('reloads_total{cause="configuration",result="succeeded"}');
    const before = await reloads();
    const spec = { rules: [rule('edited.test', ['Prefix', '/', 'web'])] };
    const edited = ingress(namespaces[0], 'edited', spec, { 'timeout-server': `${600 + before}s` });
    writeFileSync(join(resources, 'edited.yaml'), documents([edited]));
    await until(async () => (await reloads()) > before, WAIT_MS, 'a reload');
  }

  return { http, https, proxy, server, memoryLimit, metric, reload };
}

export type Site = Awaited<ReturnType<typeof openSite>>;
