import { once } from 'node:events';
import { statSync } from 'node:fs';
import { Agent, createServer, type IncomingMessage, request, type RequestOptions, type Server } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { makeCa, sign } from '../support/client-pairs.js';
import { freePorts } from '../support/free-ports.js';
import { until } from '../support/until.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite, type Output } from './live-site.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret } from '../support/objects.js';
import { passthroughListener, tcpListener, tcpRoute, terminatingListener, tlsRoute } from './streams/objects.js';
import { issue } from './tls-objects.js';

const CLIENT = '127.0.0.7';
const certificate = await issue('site', ['web.test', 'route.test', 'mutual.test']);
const clientCa = await makeCa('clients');
const clientPair = await sign(clientCa);

/** Answers with what it saw, once the request has ended. Echoes after an upgrade. */
async function startPod(name: string): Promise<Server> {
  const server = createServer((incoming, response) => {
    void text(incoming).then(
      (body) => response.end(JSON.stringify({ name, body, headers: incoming.headers })),
      () => undefined,
    );
  });
  server.on('upgrade', (_, socket) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n');
    socket.on('error', () => undefined).pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

interface Reply {
  readonly status: number | undefined;
  readonly location: string | undefined;
  readonly name?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

async function replyOf(response: IncomingMessage): Promise<Reply> {
  const { statusCode: status, headers } = response;
  const body = await text(response);
  return { status, location: headers.location, ...(status === 200 && JSON.parse(body)) };
}

describe('after a reload', () => {
  const pods = Promise.all(['v1', 'v2', 'v3'].map(startPod));
  const sockets: Socket[] = [];
  let site: LiveSite;

  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await site.stop();
  });
  afterAll(async () => {
    for (const pod of await pods) pod.close().closeAllConnections();
  });

  const hosted = (name: string, annotations = {}, spec = {}): object =>
    ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])], ...spec }, annotations);

  async function version(
    pod: number,
    more: readonly object[] = [],
    listenerPort = site.ports.gateway,
  ): Promise<Output> {
    const tls = (host: string): object => ({ tls: [{ hosts: [host], secretName: 'tls' }] });
    const objects = [
      ingressClass,
      gatewayClass,
      tlsSecret('shop/tls', certificate),
      secret('shop/ca', { 'ca.crt': clientCa.cert }),
      ...service('shop', 'web', ((await pods)[pod - 1]?.address() as AddressInfo).port),
      hosted('web', {}, tls('web.test')),
      hosted('mutual', { 'auth-tls-secret': 'ca' }, tls('mutual.test')),
      gateway('shop', 'edge', [{ name: 'http', protocol: 'HTTP', port: listenerPort }]),
      httpRoute('shop', 'route', { hostnames: ['route.test'], rules: [prefixRule('/', 'web')] }),
      ...more,
    ];
    return site.render(objects);
  }

  /** With this variable from start-haproxy.sh, the private sockets are files. Without it, they are abstract. */
  const withScript = () => ({ RENDERGATE_MASTER_SOCKET: site.socket });

  const needingReload = (output: Output, mark: number): Output => ({
    ...output,
    'haproxy.cfg': `${output['haproxy.cfg']}\nbackend neighbour_${mark}\n`,
  });

  /** Makes one request. The result sends further ones on the same connection. */
  async function idle(host: string, port: number, { isTls = false, preface = '' } = {}) {
    const plain = connect({ host: '127.0.0.1', port, localAddress: CLIENT });
    await once(plain, 'connect');
    plain.write(preface);
    const identity = { servername: host, rejectUnauthorized: false, ...clientPair };
    const socket = isTls ? connectTls({ socket: plain, ...identity }) : plain;
    sockets.push(socket);
    if (isTls) await once(socket, 'secureConnect');
    const agent = Object.assign(new Agent({ keepAlive: true }), { createConnection: () => socket });
    const ask = async ({ headers, ...options }: RequestOptions = {}, body?: string): Promise<Reply> => {
      const sent = request({ agent, headers: { host, ...headers }, ...options }).end(body);
      return replyOf(((await once(sent, 'response')) as [IncomingMessage])[0]);
    };
    expect((await ask()).status).toBe(200);
    return ask;
  }

  it('idle connections reach current endpoints, and open streams continue', async () => {
    site = await LiveSite.create();
    const { http, https, gateway: listener } = site.ports;
    const first = await version(1);
    const second = await version(2);
    const third = await version(3);
    await site.start(first);
    const open = () =>
      Promise.all([idle('web.test', http), idle('web.test', https, { isTls: true }), idle('route.test', listener)]);
    const to = { host: '127.0.0.1', port: http, agent: false };
    const upgrade = request({ ...to, headers: { host: 'web.test', connection: 'upgrade', upgrade: 'echo' } }).end();
    const [, tunnel] = (await once(upgrade, 'upgrade')) as [unknown, Socket];
    sockets.push(tunnel);
    const upload = request({ ...to, method: 'POST', headers: { host: 'web.test' } });
    const uploading = once((await pods)[0] as Server, 'request');
    upload.write('before ');
    await uploading;

    const oldest = await open();
    await site.deploy(needingReload(second, 1));
    const older = await open();
    await site.deploy(needingReload(second, 2));
    expect(await site.publish(needingReload(third, 2))).toBe(false);
    expect((await site.master.state()).oldWorkers).toHaveLength(2);

    for (const [at, ask] of [...oldest, ...older].entries()) {
      const reply = await ask({ method: 'POST', headers: { 'x-forwarded-for': '192.0.2.1' } }, 'data');
      const proto = at % 3 === 1 ? 'https' : 'http';
      const headers = { 'x-real-ip': CLIENT, 'x-forwarded-for': CLIENT, 'x-forwarded-proto': proto };
      expect(reply).toMatchObject({ status: 200, name: 'v3', body: 'data', headers });
      expect(Object.keys(reply.headers ?? {}).filter((name) => name.includes('handover'))).toEqual([]);
    }
    tunnel.write('ping');
    expect(String(await once(tunnel, 'data'))).toBe('ping');
    const [response] = (await once(upload.end('after'), 'response')) as [IncomingMessage];
    expect(await replyOf(response)).toMatchObject({ name: 'v1', body: 'before after' });
    tunnel.destroy();
    await until(async () => (await site.master.state()).oldWorkers.length === 0);
    expect(site.warnings).toEqual([]);
  });

  it('idle connections get the new rules and routes', async () => {
    site = await LiveSite.create();
    const names = ['closed', 'allowed', 'deleted'];
    await site.start(
      await version(
        1,
        names.map((name) => hosted(name)),
      ),
    );
    const changed = [
      hosted('closed', { 'allow-source-range': '127.0.0.1/32' }),
      hosted('allowed', { 'allow-source-range': `${CLIENT}/32` }),
    ];
    const next = await version(1, changed, (await freePorts(1))[0]);
    const connections = await Promise.all(names.map((name) => idle(`${name}.test`, site.ports.http)));
    const toRemovedListener = await idle('route.test', site.ports.gateway);
    await site.deploy(next);
    expect(await Promise.all(connections.map(async (ask) => (await ask()).status))).toEqual([403, 200, 404]);
    expect(await toRemovedListener({ path: '//a.test/b?c' })).toEqual({ status: 307, location: '/.//a.test/b?c' });
  });

  it('the client address of the PROXY protocol is kept', async () => {
    site = await LiveSite.create(['accept-proxy']);
    await site.start(await version(1));
    const next = needingReload(await version(2), 1);
    const preface = 'PROXY TCP4 127.0.0.8 127.0.0.9 1000 1\r\n';
    const plain = await idle('web.test', site.ports.http, { preface });
    const encrypted = await idle('web.test', site.ports.https, { preface, isTls: true });
    await site.deploy(next);
    for (const ask of [plain, encrypted])
      expect(await ask()).toMatchObject({ name: 'v2', headers: { 'x-real-ip': '127.0.0.8' } });
  });

  it('HTTP/2 clients are told to reconnect, and those with a certificate after a grace period', async () => {
    site = await LiveSite.create();
    const output = await version(1);
    await site.start(output);
    const options = { servername: 'web.test', rejectUnauthorized: false };
    const session = connectHttp2(`https://127.0.0.1:${site.ports.https}`, options);
    await text(session.request({ ':authority': 'web.test' }));
    const mutual = await idle('mutual.test', site.ports.https, { isTls: true });
    const late = await idle('mutual.test', site.ports.https, { isTls: true });
    const [old] = (await site.master.state()).workers;
    const goaway = once(session, 'goaway');
    await site.deploy(needingReload(output, 1));
    expect((await goaway)[0]).toBe(0);
    const tell = (command: string) => site.ask(`experimental-mode on; @!${old} ${command}`);
    const ends = Number(/value=<(\d+)>/.exec(await tell('get var proc.grace_ends'))?.[1]);
    expect(ends).toBeLessThanOrEqual(Date.now() / 1000 + 3);
    await tell(`set var proc.grace_ends int(${ends + 600})`);
    await site.deploy(needingReload(output, 2));
    expect(await mutual()).toMatchObject({ status: 200, headers: { 'ssl-client-verify': 'SUCCESS' } });
    await tell(`set var proc.grace_ends int(${ends - 600})`);
    expect(await late()).toMatchObject({ status: 307, location: '/./' });
  });

  it('only the private socket accepts a claimed client address', async () => {
    site = await LiveSite.create();
    await site.start(await version(1, [hosted('closed', { 'allow-source-range': `${CLIENT}/32` })]), withScript());
    const claim = async (to): Promise<string> => {
      const socket = connect(to);
      socket.write(`PROXY TCP4 ${CLIENT} 127.0.0.1 1000 80\r\nGET / HTTP/1.0\r\nhost: closed.test\r\n\r\n`);
      return (await text(socket)).split(' ')[1];
    };
    expect(await claim({ host: '127.0.0.1', port: site.ports.http })).toBe('400');
    expect(await claim({ path: `${site.socket}.http` })).toBe('200');
    for (const port of ['http', 'https']) expect(statSync(`${site.socket}.${port}`).mode & 0o777).toBe(0o600);
  });

  it('idle HTTPS connections are served while another host starts and stops passthrough', async () => {
    site = await LiveSite.create();
    const without = await version(1);
    await site.start(without, withScript());
    for (const next of [await version(1, [hosted('vault', { 'ssl-passthrough': 'true' })]), without]) {
      const ask = await idle('web.test', site.ports.https, { isTls: true });
      await site.deploy(next);
      expect(await ask({ method: 'POST' }, 'data')).toMatchObject({ status: 200, headers: { 'x-real-ip': CLIENT } });
    }
  });

  describe('a request on a port that has changed its purpose reaches no Pod', () => {
    const https = (port) => terminatingListener('tls', port, undefined, 'HTTPS');
    const validation = { caCertificateRefs: [{ group: '', kind: 'Secret', name: 'ca' }] };
    const route = (parent) =>
      httpRoute('shop', 'other', { parentRefs: [{ name: parent }], rules: [prefixRule('/', 'web')] });
    const second = { spec: { parentRefs: [{ name: 'second' }] }, to: ['web'] };
    const changes = {
      passthrough: (port) => [
        gateway('shop', 'second', [passthroughListener('tls', port)]),
        tlsRoute('other', ['route.test'], second),
      ],
      TCP: (port) => [gateway('shop', 'second', [tcpListener('tcp', port)]), tcpRoute('other', second)],
      'another Gateway': (port) => [gateway('shop', 'third', [https(port)]), route('third')],
      'client validation': (port) => [
        gateway('shop', 'second', [https(port)], { tls: { frontend: { default: { validation } } } }),
        route('second'),
      ],
    };

    it.each(Object.entries(changes))('%s', async (name, change) => {
      site = await LiveSite.create();
      const [port] = await freePorts(1);
      await site.start(await version(1, [gateway('shop', 'second', [https(port)]), route('second')]), withScript());
      const next = await version(2, change(port));
      const ask = await idle('route.test', port, { isTls: true });
      const connections = [];
      const onConnection = (socket) => connections.push(socket);
      const pod = (await pods)[1].on('connection', onConnection);
      await site.deploy(next);
      // With TLS 1.3, the old worker may learn of a refused handshake only after it has sent the request. It then
      // answers 502, except that HAProxy 2.6 closes a reused connection so that the client repeats the request.
      const outcome = await ask().then(
        ({ status }) => status,
        (error) => error.code,
      );
      expect(name === 'client validation' ? [307, 502, 'ECONNRESET'] : [307]).toContain(outcome);
      pod.off('connection', onConnection);
      // A probe connects and sends nothing.
      expect(connections.filter(({ bytesRead }) => bytesRead > 0)).toHaveLength(0);
      expect(site.master.said()).not.toMatch(/WARNING.*config : parsing/);
    });
  });

  it('no request on a keep-alive connection fails', async () => {
    site = await LiveSite.create();
    const output = await version(1);
    await site.start(output);
    const statuses = new Set<number | undefined>();
    let isReloading = true;
    const clients = Array.from({ length: 24 }, async (_, at) => {
      const agent = new Agent({ keepAlive: true });
      while (isReloading) {
        const sent = request({
          host: '127.0.0.1',
          port: site.ports.http,
          method: 'POST',
          agent,
          headers: { host: 'web.test' },
        });
        statuses.add((await replyOf(((await once(sent.end('x'), 'response')) as [IncomingMessage])[0])).status);
        await delay(at * at);
      }
      agent.destroy();
    });
    const reloads = async (): Promise<void> => {
      for (let mark = 0; mark < 15; mark++) await site.deploy(needingReload(output, mark));
    };
    await Promise.all([reloads().finally(() => (isReloading = false)), ...clients]);
    expect([...statuses]).toEqual([200]);
  });
});
