// A public and an internal address in one real HAProxy.
import { Agent, createServer, get, type IncomingMessage } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { text } from 'node:stream/consumers';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { makeCa, sign } from '../../support/client-pairs.js';
import { freePorts } from '../../support/free-ports.js';
import { listen } from '../../support/listen.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret, to } from '../../support/objects.js';
import { gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from '../gateway-objects.js';
import { https } from '../listener-set-objects.js';
import { LiveSite } from '../live-site.js';
import { send } from '../site.js';
import { issue } from '../tls-objects.js';
import { visit } from '../tls-visit.js';
import { INTERNAL, internalAt, internalClass } from './objects.js';

const CHALLENGE = '/.well-known/acme-challenge/token';
const PLAIN = { 'ssl-redirect': 'false' };

const named = (name: string) => createServer((_, response) => response.end(name));
const pairs = {
  public: await issue('public', ['split.test', 'shop.test', 'route.test']),
  internal: await issue('internal', ['split.test', 'wiki.test', '*.corp.test', 'route.test', 'vault.test']),
  fallback: await issue('internal default', ['corp.test']),
};
const base = [
  ...[ingressClass, internalClass],
  ...Object.entries(pairs).map(([name, pair]) => tlsSecret(`shop/${name}`, pair)),
  ...service('shop', 'public', await listen(named('public'))),
  ...service('shop', 'internal', await listen(named('internal'))),
  ...service('shop', 'next', await listen(named('internal canary'))),
];

const tls = (secretName: string, host: string) => ({ tls: [{ secretName, hosts: [host] }] });
const outside = (name: string, host: string | undefined, path = '/', annotations = {}, spec = {}) =>
  ingress('shop', name, { rules: [rule(host, ['Prefix', path, 'public'])], ...spec }, { ...PLAIN, ...annotations });
const inside = (name: string, host: string | undefined, path = '/', annotations = {}, spec = {}) =>
  outside(name, host, path, annotations, { rules: [rule(host, ['Prefix', path, 'internal'])], ...INTERNAL, ...spec });

async function openSite(own: object = {}, general: object = {}) {
  const site = await LiveSite.create();
  const [http = 0, secure = 0] = await freePorts(2);
  const settings = { ...general, ...internalAt(http, secure, own) };
  return {
    site,
    ports: { public: site.ports, internal: { http, https: secure } },
    render: (objects: object[]) => site.render([...base, ...objects], settings),
  };
}

type Opened = Awaited<ReturnType<typeof openSite>>;
const answer = async (port: number, host: string, path = '/', more = {}) =>
  (await send({ host, path, ...more }, port)).text.trim();

describe('two addresses', () => {
  const INTERNAL_HOSTS = [
    'wiki.test',
    'split.test',
    'a.corp.test',
    'alias.test',
    'regex.test',
    'stream.test',
    'any.test',
  ];
  let ports: Opened['ports'];

  beforeAll(async () => {
    const stream = await listen(createTlsServer(pairs.internal, (_, response) => response.end('internal stream')));
    const opened = await openSite({ defaultCertificate: 'shop/fallback' }, { trustedProxies: ['127.0.0.1/32'] });
    const expression = { rules: [rule('regex.test', ['ImplementationSpecific', '/v[0-9]+', 'internal'])] };
    const objects = [
      outside('shop', 'shop.test', '/', {}, tls('public', 'shop.test')),
      outside('split', 'split.test', '/app', {}, tls('public', 'split.test')),
      inside('split-inside', 'split.test', '/', {}, tls('internal', 'split.test')),
      inside(
        'split-canary',
        'split.test',
        '/',
        { canary: 'true', 'canary-by-header': 'x-next' },
        {
          rules: [rule('split.test', ['Prefix', '/', 'next'])],
        },
      ),
      inside('wiki', 'wiki.test', '/', { 'server-alias': 'alias.test' }, tls('internal', 'wiki.test')),
      inside('wildcard', '*.corp.test', '/', {}, tls('internal', '*.corp.test')),
      inside('regex', 'regex.test', '/', { 'use-regex': 'true' }, expression),
      inside('solver', 'shop.test', '/', {}, { rules: [rule('shop.test', ['Exact', CHALLENGE, 'internal'])] }),
      inside('rest', undefined, '/any', {}, { defaultBackend: to('internal') }),
      ...service('shop', 'stream', stream),
      inside(
        'stream',
        '',
        '/',
        { 'ssl-passthrough': 'true' },
        { rules: [rule('stream.test', ['Prefix', '/', 'stream'])] },
      ),
    ];
    await opened.site.start(await opened.render(objects));
    ports = opened.ports;
  });

  it.each([
    ['shop.test', '/', 'public', 'internal'],
    ['shop.test', CHALLENGE, 'public', 'internal'],
    ['split.test', '/app', 'public', 'internal'],
    ['split.test', '/admin', 'no route', 'internal'],
    ['wiki.test', '/', 'no route', 'internal'],
    ['alias.test', '/', 'no route', 'internal'],
    ['a.corp.test', '/', 'no route', 'internal'],
    ['regex.test', '/v2', 'no route', 'internal'],
    ['any.test', '/any', 'no route', 'internal'],
  ])('answer %s%s with "%s" and "%s"', async (host, path, ofPublic, ofInternal) => {
    expect(await answer(ports.public.http, host, path)).toBe(ofPublic);
    expect(await answer(ports.internal.http, host, path)).toBe(ofInternal);
  });

  it.each([
    ['split.test', 'public', 'internal'],
    ['shop.test', 'public', 'internal default'],
    ['wiki.test', undefined, 'internal'],
    ['a.corp.test', undefined, 'internal'],
    ['stream.test', undefined, 'internal'],
    ['', undefined, 'internal default'],
  ])('present for "%s" the certificates %s and %s', async (servername, ofPublic, ofInternal) => {
    expect((await visit(ports.public.https, { servername })).commonName).toBe(ofPublic);
    expect((await visit(ports.internal.https, { servername })).commonName).toBe(ofInternal);
  });

  it('apply a canary and pass TLS through only at the address of their class', async () => {
    const headers = { 'x-next': 'always' };
    expect(await answer(ports.internal.http, 'split.test', '/app', { headers })).toBe('internal canary');
    expect(await answer(ports.public.http, 'split.test', '/app', { headers })).toBe('public');
    expect((await visit(ports.internal.https, { servername: 'stream.test' })).body).toBe('internal stream');
  });

  it('let no header, target or server name lead from the public one to an internal Ingress', async () => {
    const answers = new Set<string>();
    for (const host of INTERNAL_HOSTS) {
      const port = String(ports.internal.http);
      const forwarded = { 'x-forwarded-host': host, 'x-forwarded-port': port, forwarded: `host=${host}` };
      for (const path of ['/', '/v2', '/any', CHALLENGE]) {
        const asks = [
          { host: `${host}:${port}`, path },
          { host, path: `http://${host}${path}` },
          { host: 'shop.test', path, headers: { ...forwarded, 'x-forwarded-proto': 'https' } },
        ];
        for (const ask of asks) answers.add((await send(ask, ports.public.http)).text.trim());
        const overTls = { host: 'shop.test', path, headers: { host }, ca: pairs.public.cert };
        answers.add((await send(overTls, ports.public.https)).text.trim());
      }
    }
    expect([...answers].sort()).toEqual(['no route', 'public']);
  });

  it.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'reach no internal Ingress with an internal %s session',
    async (maxVersion) => {
      const { session, body } = await visit(ports.internal.https, { servername: 'split.test', maxVersion });
      expect(body).toBe('internal');
      const resumed = await visit(ports.public.https, { servername: 'split.test', maxVersion, session });
      expect(resumed.body.trim()).toBe('no route');
    },
  );
});

it('each class has its own default rules and client certificates', async () => {
  const ca = await makeCa('clients');
  const client = await sign(ca, 'alice');
  const { site, ports, render } = await openSite(
    { defaultAnnotations: { 'rendergate.dev/allow-source-range': '127.0.0.2/32', 'rendergate.dev/deny-paths': '' } },
    {
      defaultAnnotations: { 'rendergate.dev/deny-paths': '/admin', 'rendergate.dev/deny-source-range': '127.0.0.9/32' },
    },
  );
  const ownList = { 'auth-tls-secret': 'ca', 'allow-source-range': '127.0.0.0/24' };
  const objects = [
    secret('shop/ca', { 'ca.crt': ca.cert }),
    ...[outside('shop', 'shop.test'), inside('wiki', 'wiki.test')],
    outside('split', 'split.test', '/', {}, tls('public', 'split.test')),
    inside('split-inside', 'split.test', '/', ownList, tls('internal', 'split.test')),
  ];
  await site.start(await render(objects));
  const statusOf = async (port: number, host: string, path: string, from: string) =>
    (await send({ host, path, from }, port)).status;
  expect(await statusOf(ports.public.http, 'shop.test', '/', '127.0.0.1')).toBe(200);
  expect(await statusOf(ports.public.http, 'shop.test', '/admin', '127.0.0.1')).toBe(403);
  expect(await statusOf(ports.internal.http, 'wiki.test', '/', '127.0.0.1')).toBe(403);
  expect(await statusOf(ports.internal.http, 'wiki.test', '/admin', '127.0.0.2')).toBe(200);
  const servername = 'split.test';
  expect((await visit(ports.public.https, { servername })).body).toBe('public');
  expect((await visit(ports.internal.https, { servername })).body).toContain('400 Bad request');
  expect((await visit(ports.internal.https, { servername, ...client })).body).toBe('internal');
  const inherited = { servername, localAddress: '127.0.0.9', ...client };
  expect((await visit(ports.internal.https, inherited)).body).toContain('403');
  const { session } = await visit(ports.public.https, { servername });
  expect((await visit(ports.internal.https, { servername, session })).body).not.toBe('internal');
});

it('each class can share its address with a Gateway', async () => {
  const { site, ports, render } = await openSite({ sharedGateway: 'shop/internal' }, { sharedGateway: 'shop/public' });
  const objects = ['public', 'internal'].flatMap((name) => [
    gateway('shop', name, [HTTP_LISTENER, https('https', 'route.test', name)]),
    httpRoute('shop', name, { parentRefs: [{ name }], hostnames: ['route.test'], rules: [prefixRule('/', name)] }),
  ]);
  const vault = { parentRefs: [{ name: 'internal' }], hostnames: ['vault.test'], rules: [prefixRule('/', 'internal')] };
  const more = [
    gatewayClass,
    httpRoute('shop', 'vault', vault),
    inside('wiki', 'wiki.test'),
    outside('v', 'vault.test'),
  ];
  await site.start(await render([...objects, ...more]));
  for (const name of ['public', 'internal'] as const) {
    expect(await answer(ports[name].http, 'route.test')).toBe(name);
    expect(await answer(ports[name].http, 'vault.test')).toBe(name);
    expect(await visit(ports[name].https, { servername: 'route.test' })).toMatchObject({
      commonName: name,
      body: name,
    });
  }
  expect(await answer(ports.public.http, 'wiki.test')).toBe('no route');
  expect(await answer(ports.internal.http, 'wiki.test')).toBe('internal');
});

describe('a change', () => {
  const both = [outside('shop', 'split.test'), inside('wiki', 'split.test')];

  it('of paths and certificates in a class needs no reload', async () => {
    const { site, ports, render } = await openSite();
    const wiki = (path: string) => inside('wiki', 'wiki.test', path, {}, tls('internal', 'wiki.test'));
    await site.start(await render([wiki('/old')]));
    const renewed = tlsSecret('shop/internal', await issue('renewed', ['wiki.test']));
    expect(await site.publish(await render([wiki('/'), renewed]))).toBe(false);
    const visited = await visit(ports.internal.https, { servername: 'wiki.test' });
    expect(visited).toMatchObject({ commonName: 'renewed', body: 'internal' });
  });

  it('of the class takes an Ingress from the public address without waiting for a reload', async () => {
    const { site, ports, render } = await openSite();
    await site.start(await render([...both, outside('moving', 'moving.test')]));
    const moved = await render([...both, outside('moving', 'moving.test', '/', {}, INTERNAL)]);
    await site.publish(moved);
    expect(await answer(ports.public.http, 'moving.test')).toBe('no route');
    await site.deploy(moved);
    expect(await answer(ports.internal.http, 'moving.test')).toBe('public');
  });

  it('that reloads leaves each open connection at its address', async () => {
    const { site, ports, render } = await openSite();
    await site.start(await render(both));
    const agent = new Agent({ keepAlive: true });
    const kept = async (port: number) => {
      const options = { host: '127.0.0.1', port, agent, headers: { host: 'split.test' } };
      return text(await new Promise<IncomingMessage>((resolve, reject) => get(options, resolve).on('error', reject)));
    };
    const answers = () => Promise.all([ports.public.http, ports.internal.http].map(kept));
    expect(await answers()).toEqual(['public', 'internal']);
    const slow = outside('slow', 'slow.test', '/', { 'timeout-server': '77s' });
    expect(await site.publish(await render([...both, slow]))).toBe(true);
    await site.deploy(await render([...both, slow]));
    expect(await answers()).toEqual(['public', 'internal']);
    agent.destroy();
  });

  it('that adds a class loses no request of the others', async () => {
    const { site, ports, render } = await openSite();
    await site.start(await site.render([...base, ...both]));
    const added = await render(both);
    const answers = new Set<string>();
    let isDone = false;
    const client = (async () => {
      while (!isDone) answers.add(await answer(ports.public.http, 'split.test'));
    })();
    await site.deploy(added);
    isDone = true;
    await client;
    expect([...answers]).toEqual(['public']);
    expect(await answer(ports.internal.http, 'split.test')).toBe('internal');
  });
});
