// The chart values that migrate prints, installed by `rendergate manifests` and served by a real HAProxy.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { LOOPBACK_NAMESERVER } from '../cases/config-copy.js';
import { documents, manifests, rendergate } from '../cli/run-cli.js';
import { annotated, compatibleClass, NGINX } from '../controller/foreign-objects.js';
import { service, tlsSecret } from '../support/objects.js';
import { type Ask, render, send } from '../controller/site.js';
import { issue } from '../controller/tls-objects.js';
import { freePorts } from '../support/free-ports.js';
import { type Haproxy, startHaproxy } from '../support/haproxy.js';
import { makeScratch } from '../support/scratch.js';

const CONFIG_MAPS = {
  main: {
    'add-headers': 'edge/response',
    'block-cidrs': '192.0.2.66',
    'force-ssl-redirect': 'true',
    'hide-headers': 'X-Powered-By, X-Version',
    'hsts-include-subdomains': 'false',
    'hsts-max-age': '600',
    'keep-alive': '75',
    'proxy-body-size': '1k',
    'proxy-buffer-size': '64k',
    'proxy-read-timeout': '120',
    'proxy-real-ip-cidr': '127.0.0.2/32',
    'proxy-set-headers': 'edge/request',
    'ssl-ciphers': 'ECDHE-ECDSA-AES128-GCM-SHA256',
    'ssl-ecdh-curve': 'X25519:prime256v1',
    'ssl-protocols': 'TLSv1.3',
    'use-forwarded-headers': 'true',
    'use-gzip': 'true',
    'worker-shutdown-timeout': '6h',
    'http2-max-concurrent-streams': '200',
    'whitelist-source-range': '127.0.0.1,192.0.2.0/24',
  },
  response: { 'Content-Security-Policy': `default-src 'self' "100%" # \\` },
  request: { 'X-Cluster': 'blue' },
};

const scratch = makeScratch();
const origin = createServer({ maxHeaderSize: 100_000 }, ({ headers }, response) => {
  response.writeHead(200, { 'content-type': 'text/html', 'x-powered-by': 'php', 'x-version': '1', server: 'app' });
  response.end(JSON.stringify(headers).padEnd(2000));
});
let haproxy: Haproxy | undefined;
let ports: { http: number; https: number };
let ca: string;

function write(name: string, text: string): string {
  writeFileSync(join(scratch.path, name), text);
  return join(scratch.path, name);
}

beforeAll(async () => {
  await once(origin.listen(0, '127.0.0.1'), 'listening');
  const [http, https, status] = await freePorts(3);
  const pair = await issue('default', ['*.example.com']);
  ports = { http, https };
  ca = pair.cert;
  const own = { [`${NGINX}proxy-body-size`]: '0', [`${NGINX}allowlist-source-range`]: '127.0.0.0/8' };
  const objects = [
    ...service('shop', 'web', (origin.address() as AddressInfo).port),
    tlsSecret('edge/wildcard', pair),
    annotated('plain', {}, 'nginx'),
    annotated('own', own, 'nginx'),
  ];
  const args = [
    '/nginx-ingress-controller',
    '--configmap=edge/main',
    '--default-ssl-certificate=edge/wildcard',
    '--enable-metrics',
  ];
  const at = (name: string) => ({ metadata: { namespace: 'edge', name } });
  const controller = documents([
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      ...at('nginx'),
      spec: { template: { spec: { containers: [{ args }] } } },
    },
    ...Object.entries(CONFIG_MAPS).map(([name, data]) => ({ apiVersion: 'v1', kind: 'ConfigMap', ...at(name), data })),
  ]);
  const resources = manifests(scratch.folder('before'), objects);
  const report = await rendergate(['migrate', '--resources', resources, '--configmap', '-'], { input: controller });
  expect(report.stdout).not.toContain('without an equivalent');

  const printed = /^Chart values .*\n((?: {2}.*\n)+)/m.exec(report.stdout)?.[1] ?? '';
  expect(parse(printed).sharedGateway).toBeUndefined();
  const extraContext = {
    bind: { http: [`127.0.0.1:${http}`], https: [`127.0.0.1:${https}`] },
    status: { bind: `127.0.0.1:${status}` },
    controller: 'k8s.io/ingress-nginx',
    publishService: '',
    nameservers: [LOOPBACK_NAMESERVER],
  };
  const local = JSON.stringify({ ingressClass: { create: false }, extraContext });
  const values = ['--values', write('printed.yaml', printed), '--values', write('local.yaml', local)];
  const install = await rendergate(['manifests', ...values]);
  expect(install).toMatchObject({ code: 0 });
  const installed = parseAllDocuments(install.stdout).map((document) => document.toJS());
  const config = installed
    .flatMap(({ kind, data }) => (kind === 'ConfigMap' ? Object.entries<string>(data ?? {}) : []))
    .find(([name, text]) => name.endsWith('.yaml') && parse(text).kind === 'RenderConfig')?.[1];
  // The class is taken over in place, as in the guide.
  const metadata = { ...compatibleClass.metadata, name: 'nginx' };
  const nginxClass = { ...compatibleClass, metadata, spec: { controller: extraContext.controller } };
  const after = manifests(scratch.folder('after'), [...objects, nginxClass]);
  const output = scratch.folder('output');
  await render(write('config.yaml', config ?? ''), after, output);
  haproxy = await startHaproxy(output);
});

afterAll(async () => {
  origin.close();
  await haproxy?.stop();
  scratch.remove();
});

const ask = (request: Partial<Ask> = {}) => send({ host: 'plain.example.com', ca, ...request }, ports.https);
const forwardedFor = (client: string) => ({ from: '127.0.0.2', headers: { 'x-forwarded-for': client } });

it('serves the default certificate, and changes headers', async () => {
  const { status, headers, text } = await ask();
  expect({ status, seen: JSON.parse(text), headers }).toMatchObject({
    status: 200,
    seen: { 'x-cluster': 'blue' },
    headers: {
      'strict-transport-security': 'max-age=600',
      'content-security-policy': CONFIG_MAPS.response['Content-Security-Policy'],
    },
  });
  expect([headers['x-powered-by'], headers['x-version'], headers.server]).toEqual([undefined, undefined, undefined]);
});

it('redirects to HTTPS', async () => {
  expect(await send({ host: 'plain.example.com' }, ports.http)).toMatchObject({ status: 308 });
});

it.each<[string, Partial<Ask>, number]>([
  ['a body over the default limit', { method: 'POST', body: 'x'.repeat(2000) }, 413],
  [
    'that body for an Ingress with its own limit',
    { host: 'own.example.com', method: 'POST', body: 'x'.repeat(2000) },
    200,
  ],
  ['a client outside the default range', { from: '127.0.0.3' }, 403],
  ['that client for an Ingress with its own range', { host: 'own.example.com', from: '127.0.0.3' }, 200],
  ['an allowed client behind the trusted proxy', forwardedFor('192.0.2.1'), 200],
  ['a blocked client behind it', forwardedFor('192.0.2.66'), 403],
  ['a client that claims an allowed address', { ...forwardedFor('192.0.2.1'), from: '127.0.0.3' }, 403],
  ['60 kB of headers', { headers: { cookie: 'x'.repeat(60_000) } }, 200],
])('answers %s', async (_title, request, status) => {
  expect(await ask(request)).toMatchObject({ status });
});

it('compresses', async () => {
  expect((await ask({ headers: { 'accept-encoding': 'gzip' } })).headers['content-encoding']).toBe('gzip');
});

it('refuses TLS 1.2', async () => {
  const to = { host: '127.0.0.1', port: ports.https, servername: 'plain.example.com', ca };
  await expect(once(connect({ ...to, maxVersion: 'TLSv1.2' }), 'secureConnect')).rejects.toThrow(/protocol version/);
});
