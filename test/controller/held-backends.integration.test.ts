import { createServer } from 'node:http';
import { makeCa } from '../support/client-pairs.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, secret, service, serviceWithPods, tlsSecret } from '../support/objects.js';
import { backendRef, gateway, gatewayClass, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';
import { passthroughListener, tcpListener, tcpRoute, terminatingListener, tlsRoute } from './streams/objects.js';
import { issue } from './tls-objects.js';

const OFFICE = { 'allow-source-range': '192.0.2.0/24' };
const ROUTE_OFFICE = { 'rendergate.dev/allow-source-range': '192.0.2.0/24' };
const first = await makeCa('first');
const second = await makeCa('second');
const certificate = tlsSecret('shop/tls', await issue('site', ['*.test']));
const [http, https, tls, tcp, spare] = await freePorts(5);

const hosted = (name, annotations = {}, { host = `${name}.test`, path = '/', to = name, ...spec } = {}) =>
  ingress('shop', name, { rules: [rule(host, ['Prefix', path, to])], ...spec }, annotations);
const withTls = (name) => ({ tls: [{ hosts: [`${name}.test`], secretName: 'tls' }] });
const routed = (name, sectionName, more = {}, annotations = {}) => {
  const spec = { parentRefs: [{ name: 'edge', sectionName }], hostnames: [`${name}.test`] };
  return httpRoute('shop', name, { ...spec, rules: [prefixRule('/', name, more)] }, { annotations });
};
const verifying = (name) => ({
  tls: { frontend: { default: { validation: { caCertificateRefs: [{ group: '', kind: 'Secret', name }] } } } },
});
const edge = (spec = {}) => {
  const listeners = [
    { name: 'http', protocol: 'HTTP', port: http },
    terminatingListener('https', https, undefined, 'HTTPS'),
    passthroughListener('tls', tls),
    tcpListener('tcp', tcp),
  ];
  return gateway('shop', 'edge', listeners, spec);
};
const passwords = (hash) => secret('shop/users', { auth: `staff:$1$salt$${hash.repeat(22)}\n` });
const MIRROR = { filters: [{ type: 'RequestMirror', requestMirror: { backendRef: backendRef('copy') } }] };
const LOGIN = {
  filters: [{ type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef: backendRef('posts'), http: {} } }],
};
const CANARY = { canary: 'true', 'canary-weight': '50' };

describe('while a reload is pending', () => {
  const SERVICES = 'web main next login mutual vault wild route secure mirrored copy stream database'.split(' ');
  const BASE = {
    web: hosted('web'),
    main: hosted('main'),
    next: hosted('next', CANARY, { host: 'main.test' }),
    login: hosted('login', { 'auth-type': 'basic', 'auth-secret': 'users' }),
    users: passwords('a'),
    mutual: hosted('mutual', { 'auth-tls-secret': 'ca' }, withTls('mutual')),
    ca: secret('shop/ca', { 'ca.crt': first.cert }),
    otherCa: secret('shop/other-ca', { 'ca.crt': second.cert }),
    vault: hosted('vault', { 'ssl-passthrough': 'true' }),
    wild: hosted('wild', {}, { host: '*.wild.test' }),
    edge: edge(),
    route: routed('route', 'http'),
    secure: routed('secure', 'https'),
    mirrored: routed('mirrored', 'http', MIRROR),
    stream: tlsRoute('stream', ['stream.test'], { on: ['tls'], to: ['stream'] }),
    database: tcpRoute('database', { on: ['tcp'], to: ['database'] }),
  };
  const portOf = (name, generation) => generation * 100 + SERVICES.indexOf(name);
  let site: LiveSite;
  let base;

  function version(generation, changes = {}) {
    const services = [
      ...SERVICES.flatMap((name) => service('shop', name, portOf(name, generation))),
      ...['sessions', 'posts'].flatMap((name) => service('shop', name)),
    ];
    const objects = Object.values({ ...BASE, ...changes }).filter(Boolean);
    return site.render([ingressClass, gatewayClass, certificate, ...services, ...objects]);
  }

  /** The Services whose Pod of a generation is in service in some backend. */
  async function served(generation) {
    const rows = (await site.ask('@1 show servers state')).split('\n').map((line) => line.split(' '));
    const ports = rows.filter((row) => row[6] === '0').map((row) => Number(row[18]));
    return SERVICES.filter((name) => ports.includes(portOf(name, generation)));
  }

  beforeAll(async () => {
    site = await LiveSite.create();
    base = await version(1);
    await site.start(base);
  });

  test.each([
    ['an allow list', { web: hosted('web', OFFICE) }, ['web']],
    ['a restricted path', { admin: hosted('admin', OFFICE, { host: 'web.test', path: '/admin' }) }, ['web']],
    ['a restricted host under a wildcard', { a: hosted('a', OFFICE, { host: 'a.wild.test', to: 'wild' }) }, ['wild']],
    ["the rules of a canary's Ingress", { main: hosted('main', OFFICE) }, ['main', 'next']],
    ['a password', { users: passwords('b') }, ['login']],
    ['an edited CA', { ca: secret('shop/ca', { 'ca.crt': second.cert }) }, ['mutual']],
    ['another CA', { mutual: hosted('mutual', { 'auth-tls-secret': 'other-ca' }, withTls('mutual')) }, ['mutual']],
    ['the rules of passthrough', { vault: hosted('vault', { 'ssl-passthrough': 'true', ...OFFICE }) }, ['vault']],
    ["a Gateway's client validation", { edge: edge(verifying('ca')) }, ['secure']],
    [
      'the rules of a mirrored route',
      { mirrored: routed('mirrored', 'http', MIRROR, ROUTE_OFFICE) },
      ['mirrored', 'copy'],
    ],
    [
      'the rules of TLS and TCP routes',
      {
        stream: tlsRoute('stream', ['stream.test'], { on: ['tls'], to: ['stream'], annotations: ROUTE_OFFICE }),
        database: tcpRoute('database', { on: ['tcp'], to: ['database'], annotations: ROUTE_OFFICE }),
      },
      ['stream', 'database'],
    ],
    [
      'a filter that moves a path to another backend',
      {
        route: httpRoute('shop', 'route', {
          parentRefs: [{ name: 'edge', sectionName: 'http' }],
          hostnames: ['route.test'],
          rules: [prefixRule('/', 'route'), prefixRule('/admin', 'route', LOGIN)],
        }),
      },
      ['route'],
    ],
    [
      'a restricted route with conditions',
      {
        posts: httpRoute(
          'shop',
          'posts',
          {
            parentRefs: [{ name: 'edge', sectionName: 'http' }],
            hostnames: ['route.test'],
            rules: [prefixRule('/', 'posts', { matches: [{ method: 'POST' }] })],
          },
          { annotations: ROUTE_OFFICE },
        ),
      },
      ['route'],
    ],
    [
      'limits, CORS and headers',
      {
        web: hosted('web', { 'body-size-max': '50m', 'enable-cors': 'true', 'request-headers': 'X-Release: 2' }),
        login: hosted('login', { 'auth-type': 'basic', 'auth-secret': 'users', 'rate-limit-rps': '5', hsts: 'true' }),
        main: hosted('main', { affinity: 'cookie', 'proxy-headers': 'true', 'header-names': 'hyphens' }),
      },
      [],
    ],
    [
      "another namespace's restricted path",
      { admin: ingress('blog', 'admin', { rules: [rule('web.test', ['Prefix', '/admin', 'web'])] }, OFFICE) },
      [],
    ],
    [
      'changes that restrict no running route',
      {
        web: hosted('web', { 'timeout-server': '7s', 'load-balance': 'leastconn' }),
        tenant: hosted('tenant', { ...OFFICE, 'auth-tls-secret': 'other-ca' }, withTls('tenant')),
        gateway: gateway('shop', 'new', [terminatingListener('tls', spare, undefined, 'HTTPS')], verifying('ca')),
        sessions: routed('sessions', 'http', { sessionPersistence: { sessionName: 'id' } }),
      },
      [],
    ],
  ])('%s: only the new Pods behind it wait', async (_, changes, held) => {
    await site.publish(base);
    expect(await served(1)).toEqual(SERVICES);
    const output = await version(2, changes);
    expect(await site.publish({ ...output, 'haproxy.cfg': `${output['haproxy.cfg']}\nbackend waiting\n` })).toBe(true);
    expect(await served(2)).toEqual(SERVICES.filter((name) => !held.includes(name)));
    expect(await served(1)).toEqual([]);
  });
});

test('a held backend is served by its terminating Pod until that stops', async () => {
  const site = await LiveSite.create();
  const pods = await Promise.all(['old', 'new'].map((text) => listen(createServer((_, reply) => reply.end(text)))));
  const slices = (...conditions) =>
    serviceWithPods('shop', 'web', pods).map((object, at) =>
      at === 0 ? object : { ...object, endpoints: [{ addresses: ['127.0.0.1'], conditions: conditions[at - 1] }] },
    );
  const READY = { ready: true };
  const GONE = { ready: false, serving: false };
  const version = (annotations, ...conditions) =>
    site.render([ingressClass, hosted('web', annotations), ...slices(...conditions)]);
  const answer = async () => {
    const { status, text } = await send({ host: 'web.test' }, site.ports.http);
    return status === 200 ? text : status;
  };
  const LOCAL = { 'allow-source-range': '127.0.0.1' };
  await site.start(await version({}, READY, GONE));
  const rolling = await version(LOCAL, { ready: false, serving: true, terminating: true }, READY);
  await site.publish(rolling);
  expect([await answer(), await answer()]).toEqual(['old', 'old']);
  await site.publish(await version(LOCAL, GONE, READY));
  expect(await answer()).toBe(503);
  await site.deploy(rolling);
  expect([await answer(), await answer()]).toEqual(['new', 'new']);
});

test('a Pod that follows an allow list gets no request, also after a failed reload', async () => {
  const site = await LiveSite.create();
  const pods = await Promise.all(['old', 'new'].map((text) => listen(createServer((_, reply) => reply.end(text)))));
  const version = (port, annotations, more = []) => {
    const services = ['web', 'other'].flatMap((one) => service('shop', one, port));
    const objects = [ingressClass, gatewayClass, ...services, hosted('web', annotations), hosted('other'), ...more];
    return site.render(objects);
  };
  const answers = () =>
    Promise.all(
      ['web.test', 'other.test'].map(async (host) => {
        const { status, text } = await send({ host }, site.ports.http);
        return status === 200 ? text : status;
      }),
    );
  await site.start(await version(pods[0], {}));
  // The first certificate, passthrough host and Gateway change the shared frontends.
  const firsts = [
    certificate,
    hosted('tls', {}, withTls('tls')),
    gateway('shop', 'edge', [{ name: 'http', protocol: 'HTTP', port: site.ports.gateway }]),
    hosted('vault', { 'ssl-passthrough': 'true' }),
  ];
  const restricted = await version(pods[1], OFFICE, firsts);
  const broken = { ...restricted, 'haproxy.cfg': `${restricted['haproxy.cfg']}\nbackend broken\n  nonsense\n` };
  await expect(site.deploy(broken)).rejects.toThrow('rejected');
  expect(await answers()).toEqual([503, 'new']);
  await site.publish(restricted);
  expect(await answers()).toEqual([503, 'new']);
  await site.deploy(restricted);
  expect(await answers()).toEqual([403, 'new']);
});
