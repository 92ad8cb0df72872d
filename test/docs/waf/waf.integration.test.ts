// The firewall example, behind a real HAProxy.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect } from 'node:http2';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { familiesOf } from '../../../src/app/review-scope.js';
import { createHaproxyChecker } from '../../../src/check/haproxy-checker.js';
import { openCluster, shippedWith } from '../../controller/cluster.js';
import {
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  namespaceObject,
  prefixRule,
} from '../../controller/gateway-objects.js';
import { LiveSite } from '../../controller/live-site.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { freePorts } from '../../support/free-ports.js';
import { listen } from '../../support/listen.js';
import { ingress, ingressClass, rule, service } from '../../support/objects.js';
import { until } from '../../support/until.js';
import { read } from '../pages.js';
import { agentConfig, INJECTION, startAgent } from './agent.js';

const { extraContext, ...spec } = parse(read('examples/extensions/waf/rendergate.yaml')).spec;
const [agentPort, guardedPort] = await freePorts(2);
const settings = { ...extraContext, myWafAgent: `127.0.0.1:${agentPort}` };

const ON = { 'example.com/waf': 'true' };
const BODY = { ...ON, 'example.com/waf-mode': 'body' };
const site = (name, annotations) =>
  ingress('shop', name, { rules: [rule(`${name}.example.com`, ['Prefix', '/', 'web'])] }, annotations);
const annotated = (object, annotations) => ({ ...object, metadata: { ...object.metadata, annotations } });
const SKIPS = { 'example.com/waf-skip-rules': '942100' };
const edge = (name, annotations, port = 80) => {
  const made = gateway('shop', name, [{ ...HTTP_LISTENER, port }]);
  return annotated(
    { ...made, spec: { ...made.spec, allowedListeners: { namespaces: { from: 'Same' } } } },
    annotations,
  );
};
const listenerSet = (name, parent, port, annotations = {}) => ({
  apiVersion: 'gateway.networking.k8s.io/v1',
  kind: 'ListenerSet',
  metadata: { namespace: 'shop', name, annotations },
  spec: { parentRef: { name: parent }, listeners: [{ ...HTTP_LISTENER, port, hostname: `${name}.example.com` }] },
});
const routeAt = (name, parent, annotations = {}) =>
  httpRoute(
    'shop',
    name,
    { parentRefs: [parent], hostnames: [`${name}.example.com`], rules: [prefixRule('/', 'web')] },
    { annotations },
  );
const form = (body, more = {}) => ({
  method: 'POST',
  body,
  ...more,
  headers: { 'content-type': 'application/x-www-form-urlencoded', ...more.headers },
});

it('gives the agent a line for each rule that a tenant may skip', () => {
  const lines = [...agentConfig().matchAll(/@contains \.(\d+)\..*ruleRemoveById=\1"/g)];
  expect(lines.map(([, id]) => id)).toEqual(extraContext.myWafSkippableRules);
});

describe('requests', () => {
  let live: LiveSite;
  let stopAgent;
  const received = [];

  /** The end of a body comes late, as on a real network. */
  async function statusOf(
    name,
    { path = '/', method = 'GET', headers = {}, body, isChunked, port = live.ports.http } = {},
  ) {
    const length = body === undefined || isChunked ? {} : { 'content-length': body.length };
    const all = { host: `${name}.example.com`, 'user-agent': 'test', accept: '*/*', ...length, ...headers };
    const sent = request({ host: '127.0.0.1', port, path, method, headers: all, agent: false });
    const answered = once(sent, 'response');
    if (body !== undefined) {
      sent.write(body.slice(0, -30));
      await delay(50);
    }
    sent.end(body?.slice(-30));
    const [response] = await answered;
    sent.on('error', () => undefined);
    return response.resume().statusCode;
  }

  beforeAll(async () => {
    stopAgent = await startAgent(agentPort);
    live = await LiveSite.create();
    const application = createServer({ maxHeaderSize: 100_000 }, (incoming, response) => {
      received.push(incoming.headers);
      incoming.resume().on('end', () => response.end());
    });
    const routeSpec = { hostnames: ['route.example.com'], rules: [prefixRule('/', 'web')] };
    const objects = [
      ...[ingressClass, gatewayClass, ...service('shop', 'web', await listen(application))],
      edge('edge', {}, live.ports.gateway),
      routeAt('open-route', { name: 'edge' }),
      listenerSet('guarded-set', 'edge', live.ports.gateway, ON),
      routeAt('guarded-set', { kind: 'ListenerSet', name: 'guarded-set' }),
      edge('guarded', ON, guardedPort),
      listenerSet('plain-set', 'guarded', guardedPort),
      routeAt('plain-set', { kind: 'ListenerSet', name: 'plain-set' }),
      routeAt('plain', { name: 'guarded' }),
      routeAt('off', { name: 'guarded' }, { 'example.com/waf': 'false' }),
      routeAt('logs', { name: 'guarded' }, { ...ON, 'example.com/waf-mode': 'log' }),
      routeAt('skipping', { name: 'guarded' }, { ...ON, ...SKIPS }),
      routeAt('stricter', { name: 'guarded' }, BODY),
      namespaceObject('shop'),
      httpRoute('shop', 'route', routeSpec, { annotations: ON }),
      site('open', {}),
      site('headers', ON),
      site('body', BODY),
      site('log', { ...ON, 'example.com/waf-mode': 'log' }),
      site('skips', { ...ON, 'example.com/waf-skip-rules': '942100' }),
      site('rewritten', { ...ON, 'rewrite-target': '/new?safe=1?' }),
    ];
    await live.start(await live.render(objects, settings, spec));
  });

  it('inspects the URL by default, also of a route, and before a rewrite', async () => {
    const attack = { path: `/?q=${INJECTION}` };
    const statuses = [];
    for (const name of ['headers', 'body', 'rewritten', 'open', 'log', 'skips'])
      statuses.push(await statusOf(name, attack));
    expect(statuses).toEqual([403, 403, 403, 200, 200, 200]);
    expect(await statusOf('route', { ...attack, port: live.ports.gateway })).toBe(403);
  });

  it('inspects all routes of an annotated Gateway or ListenerSet, which can only ask for more', async () => {
    const attack = `/?q=${INJECTION}`;
    const guarded = ['plain', 'plain-set', 'off', 'logs', 'skipping'].map((name) => [name, guardedPort]);
    for (const [name, port] of [...guarded, ['guarded-set', live.ports.gateway]]) {
      const statuses = [await statusOf(name, { port }), await statusOf(name, { port, path: attack })];
      expect([name, ...statuses]).toEqual([name, 200, 403]);
    }
    expect(await statusOf('open-route', { port: live.ports.gateway, path: attack })).toBe(200);
    expect(await statusOf('stricter', form(`a=${'x'.repeat(50)}&q=${INJECTION}`, { port: guardedPort }))).toBe(403);
  });

  it('passes ordinary requests, and keeps its options from clients and applications', async () => {
    for (const method of ['GET', 'DELETE']) expect(await statusOf('headers', { method })).toBe(200);
    const upload = { method: 'PUT', headers: { 'content-type': 'application/grpc' }, body: 'x'.repeat(100_000) };
    expect(await statusOf('headers', upload)).toBe(200);
    expect(await statusOf('body', form(`a=${'x'.repeat(15_000)}`))).toBe(200);
    expect(received.at(-1)).not.toHaveProperty('x-waf-options');
    expect(await statusOf('headers', { path: `/?q=${INJECTION}`, headers: { 'x-waf-options': '.log.942100.' } })).toBe(
      403,
    );
  });

  it('lets no part of a body pass unread', async () => {
    const attackAfter = (bytes) => `a=${'x'.repeat(bytes)}&q=${INJECTION}`;
    const largeHeaders = Object.fromEntries(Array.from({ length: 9 }, (_, at) => [`x-h${at}`, 'x'.repeat(3000)]));
    const before = received.length;
    for (const isChunked of [false, true]) {
      const statuses = [
        await statusOf('body', form(attackAfter(15_000), { isChunked })),
        await statusOf('body', form(attackAfter(100_000), { isChunked })),
        await statusOf('body', form(attackAfter(15_000), { isChunked, headers: largeHeaders })),
        await statusOf('body', form(attackAfter(15_000), { isChunked, path: `/${'x'.repeat(27_000)}` })),
      ];
      expect(statuses).toEqual(isChunked ? [411, 411, 411, 411] : [403, 413, 413, 413]);
    }
    expect(
      await statusOf('body', form(`${Array.from({ length: 1200 }, (_, at) => `a${at}=`).join('&')}&q=${INJECTION}`)),
    ).toBe(403);
    expect(await statusOf('body', form(attackAfter(100), { headers: { 'content-encoding': 'gzip' } }))).toBe(415);
    expect(received).toHaveLength(before);
  });

  it('lets no part of an HTTP/2 body pass unread', async () => {
    const session = connect(`http://127.0.0.1:${live.ports.http}`, { maxSendHeaderBlockLength: 100_000 });
    closeAtEnd(() => session.destroy());
    const ask = async (headers, body) => {
      const type = 'application/x-www-form-urlencoded';
      const all = { ':authority': 'body.example.com', 'user-agent': 'test', accept: '*/*', ...headers };
      const stream = session.request(body ? { ':method': 'POST', 'content-type': type, ...all } : all, {
        endStream: !body,
      });
      // HAProxy resets a stream whose headers exceed its buffer.
      const answered = once(
        stream.on('error', () => undefined),
        'response',
      ).catch(() => [{ ':status': 'reset' }]);
      if (body) await delay(50).then(() => stream.end(body));
      return (await answered)[0][':status'];
    };
    const attack = `q=${INJECTION}`;
    expect([await ask({}), await ask({ 'content-length': 3 }, 'a=1')]).toEqual([200, 200]);
    const before = received.length;
    expect(await ask({ 'content-length': attack.length }, attack)).toBe(403);
    expect([await ask({}, attack), await ask({ ':method': 'GET' }, attack)]).toEqual([411, 411]);
    // From some size on, the headers fill the buffer, and the wait for the body ends at once.
    const statuses = [];
    for (let bytes = 32_000; bytes <= 34_000; bytes += 100)
      statuses.push(await ask({ 'x-filler': '0'.repeat(bytes) }, attack));
    expect(new Set(statuses)).toEqual(new Set([413, 'reset']));
    expect(received).toHaveLength(before);
  });

  it('fails only the protected routes while the agent is down', async () => {
    await stopAgent();
    const statuses = await Promise.all(['headers', 'body', 'open', 'log'].map((name) => statusOf(name)));
    expect(statuses).toEqual([503, 503, 200, 200]);
    await startAgent(agentPort);
    await until(async () => (await statusOf('headers')) === 200);
  });
});

describe('a review', () => {
  let cluster;
  const scopeOf = async (object) => {
    const { allowed, message, checkScope } = await cluster.review(object);
    return allowed ? checkScope : message;
  };

  beforeAll(async () => {
    const checker = createHaproxyChecker({ settings: { ...shippedWith().check, timeoutMs: 60_000 } });
    closeAtEnd(() => checker.close());
    const objects = [ingressClass, gatewayClass, ...service('shop', 'web', 8000), site('body', BODY), site('open', {})];
    cluster = await openCluster(objects, settings, checker, undefined, spec);
  });

  it('checks only its own change, with and without the firewall', async () => {
    for (const annotations of [{}, ON, BODY]) expect(await scopeOf(site('new', annotations))).toBe('change');
  });

  it("denies a wrong value of a Gateway or ListenerSet, but not of another controller's", async () => {
    const wrong = { 'example.com/waf': 'yes' };
    await cluster.store(edge('edge', {}), routeAt('web', { name: 'edge' }));
    for (const parent of [edge('edge', wrong), listenerSet('set', 'edge', 80, wrong)])
      expect(await scopeOf(parent)).toMatch(/example.com\/waf"\]: is not supported/);
    const foreign = edge('foreign', wrong);
    expect(await cluster.review({ ...foreign, spec: { ...foreign.spec, gatewayClassName: 'other' } })).toMatchObject({
      allowed: true,
    });
  });

  it("follows a Gateway's annotation, and quarantines only the Gateway for a wrong one", async () => {
    const isInspected = async () =>
      (await cluster.files())
        .get('haproxy.cfg')
        .split(/^(?=backend )/m)
        .find((one) => one.startsWith('backend route:shop_web_'))
        .includes('send-spoe-group');
    await cluster.store(edge('edge', {}), routeAt('web', { name: 'edge' }));
    expect(await isInspected()).toBe(false);
    await cluster.store(edge('edge', ON));
    expect(await isInspected()).toBe(true);
    await cluster.store(edge('edge', { 'example.com/waf': 'yes' }));
    expect(cluster.world.runtime.coordinator.quarantined).toMatchObject([{ alias: 'gateways', name: 'edge' }]);
    expect(await isInspected()).toBe(true);
  });

  it("still lets the webhook skip other controllers' objects", () => {
    expect(familiesOf(shippedWith(settings, spec)).map(({ canBypass }) => canBypass)).toEqual([true, true]);
  });

  it.each([
    [{ 'example.com/waf': 'yes' }, /example.com\/waf"\]: is not supported/],
    [{ ...ON, 'example.com/waf-mode': 'all' }, /expected: headers, body, log/],
    [{ ...ON, 'example.com/waf-skip-rules': '949110' }, /cannot be skipped/],
    [{ ...ON, 'example.com/waf-skip-rules': 'SecDebugLog /tmp/x' }, /cannot be skipped/],
  ])('denies %j', async (annotations, cause) => {
    expect(await scopeOf(site('new', annotations))).toMatch(cause);
  });
});
