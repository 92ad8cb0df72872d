import { once } from 'node:events';
import * as http from 'node:http';
import * as http2 from 'node:http2';
import { setTimeout as delay } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';

import { describe, expect, it } from '@jest/globals';

import { issueCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { planBetween } from '../../src/dataplane/runtime/plan-update.js';
import { closeAtEnd } from '../support/cleanup.js';
import { startDnsServer } from '../support/dns-server.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { withCheckedCluster } from './checked-cluster.js';
import { renderChecked } from './cluster.js';
import { type Answer, type Ask, openSite } from './site.js';
import { CASES, cluster, nginxIngress } from './upstream-cluster.js';

function report(request: http.IncomingMessage | http2.Http2ServerRequest, response: { end(text: string): void }): void {
  const socket = request.socket as Partial<TLSSocket>;
  const text = JSON.stringify({
    port: socket.localPort,
    version: request.httpVersion,
    host: request.headers.host,
    sni: socket.servername,
    client: socket.getPeerCertificate?.().subjectaltname,
  });
  if (request.url !== '/silent') setTimeout(() => response.end(text), request.url === '/slow' ? 1200 : 0);
}

function reportOrEcho(request: http2.Http2ServerRequest, response: http2.Http2ServerResponse): void {
  if (request.headers['te'] !== 'trailers') return report(request, response);
  response.addTrailers({ 'grpc-status': '5' });
  request.pipe(response);
}

const issue = (...names: string[]) => issueCertificate({ names, authority: 'test', lifetimeMs: 3_600_000 });
const server = await issue('tls.shop.svc', 'origin.test', 'own.test');
const plain = () => listen(http.createServer({ maxHeaderSize: 65_536 }, report));
const tls = { ...server, allowHTTP1: true, requestCert: true, rejectUnauthorized: false };
const [dead = 0, httpPort = 0] = await freePorts(2);
const ports = {
  a: await plain(),
  b: await plain(),
  c: await plain(),
  dead,
  h2: await listen(http2.createServer(reportOrEcho)),
  tls: await listen(http2.createSecureServer(tls, reportOrEcho)),
};
const clusterIpPort = ports.b;
const ca = server.ca;
const dns = await startDnsServer(60);
const objects = cluster(ports, server, await issue('client.test'));
const site = await openSite(
  objects,
  [],
  { http: httpPort },
  {
    nameservers: [`127.0.0.1:${dns.port}`],
    destinations: { exemptNetworks: ['127.0.0.1'] },
    global: { 'tune.bufsize': 40960 },
    defaults: { retries: 1 },
  },
);

const ask = (name: string, more: Partial<Ask> = {}): Promise<Answer> => site.ask({ host: `${name}.test`, ...more });
const seen = ({ text }: Answer): { port: number } => JSON.parse(text) as { port: number };
const cookieOf = ({ headers }: Answer): string => headers['set-cookie']?.[0] ?? '';
const repeat = (count: number, send: (i: number) => Promise<Answer>): Promise<Answer[]> =>
  Promise.all(Array.from({ length: count }, (_, i) => send(i)));
const portsOf = (answers: Answer[]): number[] => answers.map((answer) => seen(answer).port);

describe('connections to a Service', () => {
  it.each([
    ['app-h2c', { version: '2.0' }],
    ['app-https', { version: '1.1', sni: false }],
    ['app-overridden', { version: '1.1' }],
    ['app-ignored', { version: '1.1' }],
    ['verified', { sni: false }],
    ['named', { sni: 'origin.test' }],
    ['mutual', { client: 'DNS:client.test' }],
    ['vhost', { host: 'web.shop.svc:80' }],
  ])('%s arrives as %j', async (name, expected) => {
    expect(seen(await ask(name))).toMatchObject(expected);
  });

  it("reach an ExternalName's targetPort when the DNS answer exceeds 512 bytes", async () => {
    while ((await ask('external')).status === 503) await delay(50);
    expect(seen(await ask('external-tls'))).toMatchObject({ sni: 'origin.test' });
  });

  it.each(['cluster-ip', 'with-canary'])('%s goes to the cluster IP and the Service port', async (name) => {
    expect(portsOf(await repeat(3, () => ask(name)))).toEqual(Array(3).fill(clusterIpPort));
  });

  it.each(['headless', 'round-robin', 'ewma'])('%s uses every endpoint', async (name) => {
    const ports = new Set<number>();
    for (let sent = 0; sent < 100 && ports.size < 3; sent++) ports.add(seen(await ask(name)).port);
    expect(ports.size).toBe(3);
  });

  it('fail if the server cannot be verified', async () => {
    const answers = await Promise.all(['wrong-name', 'wrong-ca', 'missing-ca', 'invalid-ca'].map((name) => ask(name)));
    expect(answers.map(({ status }) => status)).toEqual([503, 503, 503, 503]);
  });

  it.each(['grpc', 'grpcs'])('%s streams both ways and keeps trailers', async (name) => {
    const session = http2.connect(`http://127.0.0.1:${httpPort}`);
    closeAtEnd(() => session.destroy());
    const call = session.request({
      ':method': 'POST',
      ':authority': `${name}.test`,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const message = Buffer.from([0, 0, 0, 0, 2, 8, 1]);
    call.write(message);
    expect(await once(call, 'data')).toEqual([message]);
    expect((await once(call.end(), 'trailers'))[0]).toMatchObject({ 'grpc-status': '5' });
  });

  it('end after the longer of the read and send timeouts', async () => {
    const answers = await Promise.all([ask('read', { path: '/silent' }), ask('send', { path: '/slow' })]);
    expect(answers.map(({ status }) => status)).toEqual([504, 200]);
  });

  it('carry 32 kB of headers with the documented buffer size', async () => {
    expect((await ask('vhost', { headers: { authorization: 'x'.repeat(32_768) } })).status).toBe(200);
  });
});

describe('affinity', () => {
  it.each<[string, string, (i: number) => Partial<Ask>]>([
    ['URI', 'hash', (i) => ({ path: `/?${i}` })],
    ['header', 'hash-parts', (i) => ({ headers: { 'x-user': `${i}` } })],
    ['cookie', 'hash-parts', (i) => ({ headers: { cookie: `user=${i}` } })],
    ['parameter', 'hash-parts', (i) => ({ path: `/?user=${i}` })],
  ])('hashes a %s', async (_, name, request) => {
    expect(new Set(portsOf(await repeat(20, (i) => ask(name, request(i))))).size).toBeGreaterThan(1);
    expect(new Set(portsOf(await repeat(6, () => ask(name, request(1))))).size).toBe(1);
  });

  it('keeps each session on its server', async () => {
    // Each server has 16 places on the ring of the hash, and new sessions take the places in turn.
    const sessions = await repeat(48, () => ask('sticky'));
    const ports = portsOf(sessions);
    expect([...new Set(ports)].map((port) => ports.filter((one) => one === port).length)).toEqual([16, 16, 16]);
    for (const first of sessions) {
      const later = await repeat(3, () => ask('sticky', { headers: { cookie: cookieOf(first).replace(/;.*/, '') } }));
      expect(portsOf(later)).toEqual(Array(3).fill(seen(first).port));
      expect(later.map(cookieOf)).toEqual(['', '', '']);
    }
  });

  it('scopes the cookie to the matched path and scheme', async () => {
    expect(cookieOf(await ask('sticky', { path: '/cart/1' }))).toMatch(/^INGRESSCOOKIE=[^;]+; Path=\/cart; HttpOnly$/);
    expect(cookieOf(await ask('sticky', { path: '/carts' }))).toContain('Path=/;');
    expect(cookieOf(await ask('own', { ca }))).toContain('; Secure; SameSite=Lax');
  });

  it('sets the attributes of the cookie', async () => {
    const cookie = cookieOf(await ask('attributes'));
    const [, expires = ''] = /Expires=([^;]+)/.exec(cookie) ?? [];
    expect(cookie.replace(/=[^;]+/, '')).toBe(
      `my.route; Path=/a%20b; HttpOnly; Domain=.attributes.test; Max-Age=600; Expires=${expires}; Secure; SameSite=None`,
    );
    expect((Date.parse(expires) - Date.now()) / 86_400_000).toBeCloseTo(1);
    expect(cookieOf(await ask('attributes', { headers: { 'user-agent': 'Chrome/60.0' } }))).toMatch(/; Secure$/);
  });

  it.each([
    ['moves', [200]],
    ['stays', [200, 503]],
  ])('%s when a server is down', async (name, statuses) => {
    // These pass every place on the ring of two servers.
    const answers = await repeat(32, () => ask(name));
    expect([...new Set(answers.map(({ status }) => status))].sort()).toEqual(statuses);
  });
});

describe('changes', () => {
  const review = (annotations: Record<string, string>) =>
    withCheckedCluster(objects, async (cluster) => {
      const { message, warnings } = await cluster.review(nginxIngress('proposed', ['tls', annotations]));
      const { verdict, checkScope } = cluster.world.records.at(-1) ?? {};
      return { verdict, checkScope, message, warnings };
    });

  it('get a scoped check', async () => {
    const names = ['named', 'mutual', 'send', 'vhost', 'hash-parts', 'stays', 'attributes'] as const;
    const entries = names.flatMap((name) => Object.entries(CASES[name][1]));
    // upstream-hash-by replaces load-balance.
    const all = Object.fromEntries(entries.filter(([key]) => key !== 'load-balance'));
    expect(await review(all)).toMatchObject({ verdict: 'allowed', checkScope: 'change', warnings: [] });
  });

  it.each([
    [{ 'proxy-ssl-secret': 'other/ca' }, 'denied', 'names a Secret in another namespace'],
    [{ 'service-upstream': 'maybe' }, 'denied', 'is not a supported value'],
    [{ 'service-upstream': 'true' }, 'allowed', 'Service tls has no cluster IP'],
    [{ 'load-balance': 'hash path' }, 'denied', 'round_robin or ewma'],
    [{ 'load-balance': 'ip_hash' }, 'allowed', 'ip_hash works as round_robin'],
    [{ 'proxy-ssl-secret': 'missing' }, 'allowed', 'Secret shop/missing is missing'],
  ])('with %j are %s, with the cause', async (annotations, verdict, message) => {
    const result = await review({ 'backend-protocol': 'HTTPS', ...annotations });
    expect(result).toMatchObject({ verdict });
    expect(JSON.stringify(result)).toContain(message);
  });

  it('of endpoints need no reload', async () => {
    const moved = JSON.parse(JSON.stringify(objects).replaceAll('127.0.0.1', '127.0.0.3')) as object[];
    const before = await renderChecked(objects);
    const plan = planBetween(before, await renderChecked(moved), '3.0');
    expect(before.get('haproxy.cfg')).toContain('timeout connect 7s');
    expect(plan.reload).toBeUndefined();
    expect(plan.commands.map(({ verb }) => verb)).toContain('add server');
  });
});
