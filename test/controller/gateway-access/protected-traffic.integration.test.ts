// What clients get from a real HAProxy under requiredProtection. No object was reviewed.
import { once } from 'node:events';
import { connect, createServer as createTcpServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { makeCa, sign } from '../../support/client-pairs.js';
import { freePorts } from '../../support/free-ports.js';
import { listen } from '../../support/listen.js';
import * as objects from '../../support/objects.js';
import { until } from '../../support/until.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from '../gateway-objects.js';
import { SHARED_HOSTS } from '../host-ownership/objects.js';
import { LiveSite } from '../live-site.js';
import { startOrigin } from '../origin.js';
import { send } from '../site.js';
import { passthroughListener, tcpListener, tcpRoute, terminatingListener, tlsRoute } from '../streams/objects.js';
import { issue } from '../tls-objects.js';
import { own } from './objects.js';

const { configMap, ingress, ingressClass, rule, service, tlsSecret } = objects;
const CHALLENGE = '/.well-known/acme-challenge/t0ken';
const LOCAL = { 'allow-source-range': '127.0.0.0/8' };
const numbered = Array.from({ length: 120 }, (_, at) => `host-${at}.test`);
const requiredProtection = {
  hosts: ['*.internal.test', 'vault.public.internal.test', 'both.test', ...numbered],
  except: ['login.internal.test', '*.public.internal.test', '*.internal.test/oauth2', 'both.test'],
};
const [tcp, passthrough, terminate, required, optional] = await freePorts(5);
const pair = await issue('any', ['*.internal.test']);
const ca = await makeCa('ca');
const client = await sign(ca);
const origin = await startOrigin('web');
const greet = (socket) => void socket.on('error', () => undefined).end('HTTP/1.1 200 OK\r\n\r\n');
const backends = [
  ...service('shop', 'web', origin.port),
  ...service('shop', 'solver', origin.port),
  ...service('shop', 'a', await listen(createTcpServer((socket) => greet(socket.resume())))),
  ...service('shop', 'tls', await listen(createTlsServer(pair, (socket) => greet(socket.resume())))),
];

const named = (name, annotations = {}, target = 'web') =>
  ingress('shop', name, { rules: [rule(`${name}.internal.test`, ['Prefix', '/', target])] }, annotations);
const ofNginx = (name, hosts, annotations) =>
  ingress(
    'shop',
    name,
    {
      ingressClassName: 'nginx',
      rules: hosts.map((host) => rule(`${host}.internal.test`, ['Prefix', `/${name}`, 'web'])),
    },
    objects.nginxAnnotations(annotations),
  );
const solverIngress = (name, annotations) =>
  ingress(
    'shop',
    name,
    { rules: [rule(`${name}.internal.test`, ['ImplementationSpecific', CHALLENGE, 'solver'])] },
    annotations,
  );
const validation = (mode) => ({
  validation: { mode, caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] },
});

function objectsFor(site) {
  const listeners = [
    { ...HTTP_LISTENER, port: site.ports.gateway },
    tcpListener('tcp', tcp),
    passthroughListener('pass', passthrough),
    terminatingListener('end', terminate),
    terminatingListener('required', required, undefined, 'HTTPS'),
    terminatingListener('optional', optional, undefined, 'HTTPS'),
  ];
  const perPort = [
    { port: required, tls: validation() },
    { port: optional, tls: validation('AllowInsecureFallback') },
  ];
  const solverRule = { ...prefixRule('/', 'solver'), matches: [{ path: { type: 'Exact', value: CHALLENGE } }] };
  return [
    ...[ingressClass, objects.compatibleClassNamed('nginx'), gatewayClass, ...backends],
    ...[tlsSecret('shop/tls', pair), configMap('shop/ca', { 'ca.crt': ca.cert })],
    ingress('shop', 'any', { defaultBackend: objects.to('web') }),
    named('open'),
    named('local', LOCAL),
    named('denies', { 'deny-source-range': '192.0.2.0/24' }),
    named('raw', { 'config-backend': 'http-request allow if { path / }\nhttp-request deny' }),
    named('moved', { 'permanent-redirect': 'https://example.com/' }),
    named('through', { 'ssl-passthrough': 'true' }, 'tls'),
    named('through-local', { 'ssl-passthrough': 'true', ...LOCAL }, 'tls'),
    ingress(
      'shop',
      'aliased',
      { rules: [rule('shop.test', ['Prefix', '/', 'web'])] },
      { 'server-alias': 'alias.internal.test' },
    ),
    // The second Ingress inherits the rule on one of its two hosts.
    ofNginx('guard', ['guarded'], { 'server-snippet': 'allow 127.0.0.0/8; deny all;' }),
    ofNginx('heir', ['guarded', 'unguarded'], {}),
    solverIngress('solved', objects.nginxAnnotations({ 'whitelist-source-range': '0.0.0.0/0,::/0' })),
    gateway('shop', 'edge', listeners, { tls: { frontend: { default: {}, perPort } } }),
    httpRoute('shop', 'any', { rules: [prefixRule('/', 'web')] }),
    httpRoute(
      'shop',
      'local',
      { hostnames: ['local.internal.test'], rules: [prefixRule('/', 'web')] },
      { annotations: own(LOCAL) },
    ),
    httpRoute('shop', 'solver', { hostnames: ['solved.internal.test'], rules: [solverRule] }),
    tcpRoute('tcp', { on: ['tcp'] }),
    tlsRoute('pass', ['*.test'], { on: ['pass'], to: ['tls'] }),
    tlsRoute('end', ['*.test'], { on: ['end'] }),
    tlsRoute('pass-local', ['local.internal.test'], { on: ['pass'], to: ['tls'], annotations: own(LOCAL) }),
  ];
}

/** The status, or undefined if the connection is closed without an answer. */
async function overTls(port, servername, identity = {}) {
  const socket = connectTls({ host: '127.0.0.1', port, servername, rejectUnauthorized: false, ...identity });
  try {
    await once(socket, 'secureConnect');
    socket.write(`GET / HTTP/1.1\r\nHost: ${servername}\r\nConnection: close\r\n\r\n`);
    return Number(/^HTTP\S+ (\d+)/.exec(await text(socket))?.[1]) || undefined;
  } catch {
    return undefined;
  }
}

describe.each([true, false])('with backendProfiles %s', (backendProfiles) => {
  const settings = { ...SHARED_HOSTS, requiredProtection, backendProfiles, configBackend: true, jsonAccessLog: true };
  let site;
  const statusOf = async (url, port = site.ports.http) => {
    const [, host, path] = /^([^/]*)(.*)/.exec(url);
    return (await send({ host, path: path || '/' }, port)).status;
  };
  beforeAll(async () => {
    site = await LiveSite.create();
    await site.start(await site.render(objectsFor(site), settings), { RENDERGATE_MASTER_SOCKET: site.socket });
  }, 60_000);

  it.each([
    ['open.internal.test', 403],
    ['denies.internal.test', 403],
    ['raw.internal.test', 403],
    ['alias.internal.test', 403],
    ['shop.test', 200],
    ['local.internal.test', 200],
    ['moved.internal.test', 301],
    ['guarded.internal.test/heir', 200],
    ['unguarded.internal.test/heir', 403],
  ])('an Ingress answers %s with %i', async (url, status) => {
    expect(await statusOf(url)).toBe(status);
  });

  it.each([
    ...['any.internal.test', 'a.b.internal.test', 'ANY.Internal.Test.:80', 'vault.public.internal.test'].map((url) => [
      url,
      403,
    ]),
    ...['host-0.test', 'host-50.test', 'host-119.test'].map((url) => [url, 403]),
    ...['internal.test', 'xinternal.test', 'login.internal.test', 'a.public.internal.test', 'both.test'].map((url) => [
      url,
      200,
    ]),
    ...['/oauth2', '/oauth2/start?a=b'].map((path) => [`any.internal.test${path}`, 200]),
    ...['/oauth22', '/OAUTH2', '/a?/oauth2/', CHALLENGE].map((path) => [`any.internal.test${path}`, 403]),
    ['any.internal.test/oauth2/../admin', 400],
    ['any.internal.test/oauth2%2F..%2Fadmin', 400],
    ['vault.public.internal.test/oauth2', 403],
    ['local.internal.test', 200],
    [`solved.internal.test${CHALLENGE}`, 200],
    [`solved.internal.test${CHALLENGE}?admin`, 403],
  ])('with a route for any host, %s gets %i from both kinds', async (url, status) => {
    expect([await statusOf(url), await statusOf(url, site.ports.gateway)]).toEqual([status, status]);
  });

  it('closes the connections for a listed name, unless their route has a rule', async () => {
    const cases = [
      [passthrough, 'db.internal.test', undefined],
      [passthrough, 'login.internal.test', 200],
      [passthrough, 'local.internal.test', 200],
      [terminate, 'db.internal.test', undefined],
      [terminate, 'db.test', 200],
      [site.ports.https, 'through.internal.test', undefined],
      [site.ports.https, 'through-local.internal.test', 200],
    ];
    for (const [port, name, status] of cases) expect([name, await overTls(port, name)]).toEqual([name, status]);
    expect(await text(connect(tcp, '127.0.0.1'))).toContain('200 OK');
  });

  it('takes a required client certificate as a rule, but not an optional one', async () => {
    expect(await overTls(required, 'any.internal.test', client)).toBe(200);
    expect(await overTls(required, 'any.internal.test')).toBeUndefined();
    expect(await overTls(optional, 'any.internal.test', client)).toBe(403);
    expect(await overTls(optional, 'any.internal.test')).toBe(403);
  });

  it('logs and counts a refusal', async () => {
    const metric = site.registry.getSingleMetric('rendergate_proxy_unprotected_refusals_total');
    await statusOf('any.internal.test/logged');
    const lines = () => site.master.printed().split('\n');
    await until(() => lines().some((line) => line.includes('/logged')), 30_000, 'the log line');
    expect(JSON.parse(lines().find((line) => line.includes('/logged')))).toMatchObject({
      status: 403,
      reason: 'required-protection',
    });
    const refused = () => lines().filter((line) => line.includes('"required-protection"')).length;
    const counted = async () => (await metric.get()).values[0]?.value;
    await until(async () => (await counted()) >= refused(), 30_000, 'the metric');
    expect(await counted()).toBe(refused());
    expect(site.master.said()).not.toMatch(/WARNING.*config : parsing/);
  });

  it('refuses the requests of a route that is added, or that loses its rule', async () => {
    const others = objectsFor(site).filter(({ kind, metadata }) => kind !== 'Ingress' || metadata.name !== 'local');
    await site.deploy(await site.render([...others, named('local'), named('new')], settings));
    expect([await statusOf('local.internal.test'), await statusOf('new.internal.test')]).toEqual([403, 403]);
  });
});
