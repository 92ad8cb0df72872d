// The redirect to HTTPS before a password or login, with a real HAProxy.
import { createServer } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { freePorts } from '../../support/free-ports.js';
import { listen } from '../../support/listen.js';
import { compatibleClassNamed, ingress, ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { edge, OFFICE, own, parent, password, route, users } from '../gateway-access/objects.js';
import { backendRef, gatewayClass, HTTP_LISTENER } from '../gateway-objects.js';
import { https } from '../listener-set-objects.js';
import { LiveSite } from '../live-site.js';
import { type Ask, send } from '../site.js';
import { issue } from '../tls-objects.js';
import { upgradeReports } from './upgrade.js';

const CHALLENGE = '/.well-known/acme-challenge/t0ken';
const PASSWORD = { 'auth-secret': 'staff' };
const OFF = { 'ssl-redirect': 'false' };
const SHARED = [parent('shared')];
const webPort = await listen(createServer((_request, response) => response.end('web')));
const loginPort = await listen(createServer((_request, response) => response.writeHead(401).end()));
const LOGIN = { 'auth-url': `http://127.0.0.1:${loginPort}/`, 'auth-signin': 'https://login.test/' };
const SETTINGS = { sharedGateway: 'infra/shared', externalAuth: { exemptNetworks: ['127.0.0.1'] } };

const names = ['password', 'login', 'off', 'open', 'mixed', 'hostless', 'broken', 'aliased', 'always', 'both', 'plain'];
const pair = await issue('site', [...names.map((name) => `${name}.test`), '*.wild.test', '*.listener.test']);
const fallback = await issue('default', ['default.test', 'compatible.test']);
const base = [
  ...[
    ingressClass,
    compatibleClassNamed('nginx'),
    gatewayClass,
    tlsSecret('shop/tls', pair),
    tlsSecret('infra/tls', pair),
  ],
  ...[users('shop/staff', 'alice'), users('infra/staff', 'alice'), tlsSecret('infra/default', fallback)],
  ...[
    ...service('shop', 'web', webPort),
    ...service('shop', 'login', loginPort),
    ...service('shop', 'solver', webPort),
  ],
];

function site(name: string, annotations: Record<string, string>, spec: object = {}): object {
  const tls = [{ hosts: [`${name}.test`], secretName: 'tls' }];
  return ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])], tls, ...spec }, annotations);
}

const rulesFor = (...hosts: (string | undefined)[]): object => ({
  rules: hosts.map((host) => rule(host, ['Prefix', '/', 'web'])),
});
const redirecting = (requestRedirect: object): object => ({
  rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect }] }],
});

async function answer(port: number, host: string, more: Partial<Ask> = {}): Promise<string> {
  const { status, headers } = await send({ host, path: '/a?b', ...more }, port);
  return [status, headers.location?.replace(/\?rd=.*/, '') ?? []].flat().join(' ');
}

describe('an Ingress', () => {
  const objects = [
    ...base,
    edge('shared', {}, [HTTP_LISTENER, https('https', '*.listener.test', 'tls')]),
    site('password', PASSWORD, {
      rules: [rule('password.test', ['Prefix', '/', 'web'], ['Exact', CHALLENGE, 'solver'])],
    }),
    ...[site('login', LOGIN), site('off', { ...PASSWORD, ...OFF }), site('open', {})],
    site('always', { ...PASSWORD, 'ssl-redirect': 'true' }),
    site('broken', { 'auth-secret': 'absent' }),
    site('no-certificate', PASSWORD, { tls: [] }),
    site('mixed', PASSWORD, rulesFor('mixed.test', 'uncovered.test')),
    site('aliased', { ...PASSWORD, 'server-alias': 'alias.test' }),
    site('hostless', PASSWORD, rulesFor(undefined)),
    site('default', PASSWORD, { tls: [] }),
    site('wildcard', {}, { ...rulesFor('*.wild.test'), tls: [{ hosts: ['*.wild.test'], secretName: 'tls' }] }),
    site('below', PASSWORD, { ...rulesFor('below.wild.test'), tls: [], ingressClassName: 'nginx' }),
    site('listener', PASSWORD, { ...rulesFor('a.listener.test'), tls: [] }),
  ];
  const settings = { ...SETTINGS, defaultCertificate: 'infra/default' };
  let live: LiveSite;
  beforeAll(async () => {
    live = await LiveSite.create();
    await live.start(await live.render(objects, settings));
  }, 60_000);

  it.each(['password', 'login', 'mixed', 'aliased', 'hostless', 'default', 'below.wild', 'a.listener'])(
    'redirects %s.test',
    async (name) => {
      expect(await answer(live.ports.http, `${name}.test`)).toBe(`308 https://${name}.test/a?b`);
      const ca = name === 'default' ? fallback.cert : pair.cert;
      expect(await answer(live.ports.https, `${name}.test`, { ca })).toMatch(/^(401|302 https:..login.test.)$/);
    },
  );

  it.each([
    ['off', '401'],
    ['open', '200'],
    ['broken', '403'],
    ['no-certificate', '401'],
    ['uncovered', '401'],
    ['alias', '401'],
    ['unknown', '401'],
  ])('does not redirect %s.test', async (name, expected) => {
    expect(await answer(live.ports.http, `${name}.test`)).toBe(expected);
  });

  it('lets a challenge reach its solver', async () => {
    expect(await answer(live.ports.http, 'password.test', { path: CHALLENGE })).toBe('200');
  });

  it.each([{ 'x-forwarded-proto': 'https' }, { forwarded: 'for=192.0.2.1;proto=https' }, { 'sec-fetch-site': 'none' }])(
    'does not loop behind an unlisted load balancer that passes %j, and still asks',
    async (headers) => {
      expect(await answer(live.ports.http, 'password.test', { headers })).toBe('401');
      expect(await answer(live.ports.http, 'password.test', { headers: { ...headers, ...password('alice') } })).toBe(
        '200',
      );
      expect(await answer(live.ports.http, 'always.test', { headers })).toMatch(/^308/);
    },
  );

  it('is named by the upgrade check exactly if it gets the redirect', async () => {
    const changed = ['password', 'login', 'mixed', 'aliased', 'hostless', 'default', 'below', 'listener'];
    expect(await upgradeReports(objects, settings)).toEqual(
      Object.fromEntries(changed.map((name) => [name, 'Changed'])),
    );
  });
});

it('redirects to a load balancer that ends TLS, and asks on its port', async () => {
  const [offloaded = 0] = await freePorts(1);
  const live = await LiveSite.create();
  const bind = {
    http: [`127.0.0.1:${live.ports.http}`],
    https: [`127.0.0.1:${live.ports.https}`],
    offloaded: [`127.0.0.1:${offloaded}`],
  };
  const global = { url: LOGIN['auth-url'] };
  const gateway = edge('shared', {}, [HTTP_LISTENER, { name: 'ended', port: 443, protocol: 'HTTP' }]);
  const objects = [...base, gateway, site('ingress', {}, { tls: [] }), route('shop/route', SHARED)];
  await live.start(await live.render(objects, { ...SETTINGS, bind, externalAuth: { global } }));
  for (const host of ['ingress.test', 'route.test'])
    expect([await answer(live.ports.http, host), await answer(offloaded, host)]).toEqual([
      `308 https://${host}/a?b`,
      '401',
    ]);
}, 60_000);

describe.each([true, false])('a route, with backendProfiles %s,', (backendProfiles) => {
  let live: LiveSite;
  let objects: object[];
  let privateHttp = 0;
  let privateHttps = 0;
  let plainOnly = 0;
  let optedOut = 0;
  beforeAll(async () => {
    live = await LiveSite.create();
    const ports = await freePorts(5);
    [privateHttp = 0, privateHttps = 0, plainOnly = 0, optedOut = 0] = ports;
    const listeners = (plain: number, secure = 0): object[] => [
      { ...HTTP_LISTENER, port: plain },
      https('https', undefined, 'tls', secure),
    ];
    const filter = {
      type: 'ExternalAuth',
      externalAuth: { protocol: 'HTTP', backendRef: backendRef('login'), http: {} },
    };
    const onHttp = [{ ...parent('private'), sectionName: 'http' }];
    objects = [
      ...base,
      edge('shared', {}, [HTTP_LISTENER, https('https', '*.test', 'tls')]),
      edge('private', { ...LOGIN, 'deny-source-range': OFFICE }, listeners(privateHttp, privateHttps)),
      edge('plain-only', {}, [{ ...HTTP_LISTENER, port: plainOnly }]),
      edge('opted-out', { ...PASSWORD, ...OFF }, listeners(optedOut, ports[4])),
      route('shop/password', SHARED, PASSWORD),
      route('shop/off', SHARED, { ...PASSWORD, ...OFF }),
      route('shop/open', SHARED),
      route('shop/filter', SHARED, {}, { rules: [{ filters: [filter], backendRefs: [backendRef('web')] }] }),
      { ...route('shop/grpc', SHARED, PASSWORD, { rules: [{ backendRefs: [backendRef('web')] }] }), kind: 'GRPCRoute' },
      route('shop/hostless', SHARED, PASSWORD, { hostnames: [] }),
      route('shop/both', [...SHARED, parent('plain-only')], PASSWORD),
      route('shop/tool', [parent('private')]),
      route('shop/plain', onHttp),
      route('shop/upgrade', onHttp, {}, redirecting({ scheme: 'https', statusCode: 301 })),
      route('shop/away', onHttp, {}, redirecting({ scheme: 'https', hostname: 'secret.example' })),
      route('shop/legacy', [parent('opted-out')]),
    ];
    await live.start(await live.render(objects, { ...SETTINGS, backendProfiles }));
  }, 60_000);

  it.each(['password', 'filter', 'any', 'both'])('redirects %s.test', async (name) => {
    expect(await answer(live.ports.http, `${name}.test`)).toBe(`308 https://${name}.test/a?b`);
  });

  it('redirects a gRPC call', async () => {
    const call = { method: 'POST', headers: { 'content-type': 'application/grpc' } };
    expect(await answer(live.ports.http, 'grpc.test', call)).toBe('308 https://grpc.test/a?b');
  });

  it('asks over HTTPS', async () => {
    expect(await answer(live.ports.https, 'password.test', { ca: pair.cert })).toBe('401');
  });

  it('does not redirect without a login, without HTTPS, or after opting out', async () => {
    const { http } = live.ports;
    const asked = [
      answer(http, 'off.test'),
      answer(http, 'other.example'),
      answer(plainOnly, 'both.test'),
      answer(optedOut, 'legacy.test'),
    ];
    expect(await Promise.all([answer(http, 'open.test'), ...asked])).toEqual(['200', '401', '401', '401', '401']);
  });

  it("redirects before its Gateway's login, to the port of the listener", async () => {
    expect(await answer(privateHttp, 'tool.test')).toBe(`308 https://tool.test:${privateHttps}/a?b`);
    expect(await answer(privateHttp, 'upgrade.test')).toBe('301 https://upgrade.test/a?b');
  });

  it.each(['plain', 'away'])("keeps %s.test behind its Gateway's rules", async (name) => {
    expect(await answer(privateHttp, `${name}.test`)).toBe('302 https://login.test/');
    expect(await answer(privateHttp, `${name}.test`, { from: OFFICE })).toBe('403');
  });

  it('is named by the upgrade check exactly if it gets the redirect', async () => {
    const changed = ['password', 'filter', 'hostless', 'both', 'tool', 'upgrade'];
    expect(await upgradeReports(objects, SETTINGS)).toEqual({
      ...Object.fromEntries(changed.map((name) => [name, 'Changed'])),
      grpc: 'Closed',
    });
  });
});

it('redirects before a default password, unless the defaults turn that off', async () => {
  const objects = [
    ...base,
    edge('shared', {}, [HTTP_LISTENER, https('https', '*.test', 'tls')]),
    site('open', {}),
    route('shop/both', SHARED),
  ];
  const live = await LiveSite.create();
  const under = (defaults: Record<string, string>) =>
    live.render(objects, { ...SETTINGS, defaultAnnotations: own(defaults) });
  const statuses = () =>
    Promise.all(['open.test', 'both.test'].map(async (host) => (await send({ host }, live.ports.http)).status));
  await live.start(await under(PASSWORD));
  expect(await statuses()).toEqual([308, 308]);
  expect((await under({ ...PASSWORD, ...OFF }))['haproxy.cfg']).not.toContain('login:may_be_https');
}, 60_000);
