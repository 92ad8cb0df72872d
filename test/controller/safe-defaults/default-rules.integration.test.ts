// The access rules in defaultAnnotations, in every class and on the shared Gateway, with a real HAProxy.
import { createServer } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { listen } from '../../support/listen.js';
import { compatibleClassNamed, ingress, ingressClass, nginxAnnotations, rule, service } from '../../support/objects.js';
import { openCluster } from '../cluster.js';
import { edge, HOME, OFFICE, own, ownListener, parent, password, route, users } from '../gateway-access/objects.js';
import { backendRef, gatewayClass, HTTP_LISTENER } from '../gateway-objects.js';
import { LiveSite } from '../live-site.js';
import { type Ask, send } from '../site.js';
import { upgradeReports } from './upgrade.js';

type Annotations = Readonly<Record<string, string>>;

const CHALLENGE = '/.well-known/acme-challenge/t0ken';
const GRPC_CALL = { method: 'POST', headers: { 'content-type': 'application/grpc' } };
const SHARED = [parent('shared')];
const echoPort = await listen(createServer(({ headers }, response) => response.end(String(headers['x-user']))));
const loginPort = await listen(
  createServer(({ headers }, response) => response.writeHead(headers.cookie ? 200 : 401, { 'x-user': 'ann' }).end()),
);
const LOGIN = `http://127.0.0.1:${loginPort}/`;

const settingsOf = (defaultAnnotations: Annotations): object => ({
  sharedGateway: 'infra/shared',
  externalAuth: { exemptNetworks: ['127.0.0.1'] },
  defaultAnnotations,
});
const site = (name: string, annotations: Annotations = {}, spec: object = {}): object =>
  ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])], ...spec }, annotations);
const base = (annotations: Annotations = {}): object[] => [
  ...[ingressClass, compatibleClassNamed('nginx'), gatewayClass, edge('shared', annotations)],
  ...[...service('shop', 'web', echoPort), ...service('shop', 'beta', echoPort), users('shop/staff', 'alice')],
];
const everyKind = [
  site('native'),
  site('compatible', {}, { ingressClassName: 'nginx' }),
  route('shop/http', SHARED),
  { ...route('shop/grpc', SHARED, {}, { rules: [{ backendRefs: [backendRef('web')] }] }), kind: 'GRPCRoute' },
  ownListener('shop/set', 'shared', {}),
  route('shop/set', [{ kind: 'ListenerSet', name: 'set' }]),
];
const solvers = [
  site('ingress-solver', {}, { rules: [rule('ingress-solver.test', ['Exact', CHALLENGE, 'web'])] }),
  route(
    'shop/route-solver',
    SHARED,
    {},
    { rules: [{ matches: [{ path: { type: 'Exact', value: CHALLENGE } }], backendRefs: [backendRef('web')] }] },
  ),
];

function serve(defaults: Annotations, objects: object[]) {
  let live: LiveSite;
  beforeAll(async () => {
    live = await LiveSite.create();
    const other = edge('other', {}, [{ ...HTTP_LISTENER, port: live.ports.gateway }]);
    await live.start(await live.render([...base(), other, ...everyKind, ...solvers, ...objects], settingsOf(defaults)));
  }, 60_000);
  return (name: string, more: Partial<Ask> = {}, port: 'http' | 'gateway' = 'http') =>
    send({ host: `${name}.test`, from: HOME, ...(name === 'grpc' && GRPC_CALL), ...more }, live.ports[port]);
}

describe.each([
  own({ 'allow-source-range': OFFICE }),
  nginxAnnotations({ 'allowlist-source-range': `${OFFICE},\n10.0.0.0/8` }),
])('the default %j', (defaults) => {
  const ask = serve(defaults, [
    route('shop/both', [parent('other'), ...SHARED]),
    route('shop/own-route', SHARED, { 'allow-source-range': HOME }),
    site('own-ingress', { 'allow-source-range': HOME }),
    site('unread', nginxAnnotations({ 'allowlist-source-range': '0.0.0.0/0,::/0' })),
    site(
      'canary',
      { canary: 'true', 'canary-weight': '100' },
      { rules: [rule('native.test', ['Prefix', '/', 'beta'])] },
    ),
  ]);

  it.each(['native', 'compatible', 'http', 'grpc', 'set', 'both', 'unread'])('restricts %s', async (name) => {
    expect((await ask(name)).status).toBe(403);
    // The Pod does not speak HTTP/2.
    if (name !== 'grpc') expect((await ask(name, { from: OFFICE })).status).toBe(200);
  });

  it.each(['own-route', 'own-ingress'])('gives way to the value of %s', async (name) => {
    expect([(await ask(name)).status, (await ask(name, { from: OFFICE })).status]).toEqual([200, 403]);
  });

  it('leaves the same route alone on a Gateway with its own address', async () => {
    expect((await ask('both', {}, 'gateway')).status).toBe(200);
  });

  it.each(['ingress-solver', 'route-solver'])('lets only challenges reach the %s', async (name) => {
    expect((await ask(name, { path: CHALLENGE })).status).toBe(200);
    expect((await ask(name, { path: CHALLENGE, method: 'POST' })).status).toBe(403);
  });
});

describe('a default login under the names of ingress-nginx', () => {
  const defaults = { 'auth-url': LOGIN, 'auth-signin': 'https://login.test/', 'auth-response-headers': 'X-User' };
  const ask = serve(nginxAnnotations({ ...defaults, 'permanent-redirect': 'https://moved.test/' }), [
    route('shop/own', SHARED, { 'auth-url': LOGIN }),
    route('shop/login', SHARED, { 'enable-global-auth': 'false' }),
  ]);

  it.each(['native', 'http', 'set'])('reaches %s with its options, and without the other defaults', async (name) => {
    expect((await ask(name)).headers.location).toMatch(/^https:\/\/login.test\//);
    expect((await ask(name, { headers: { cookie: 'a=1', 'x-user': 'root' } })).text).toBe('ann');
  });

  it('gives no option to a route with its own login', async () => {
    expect((await ask('own')).status).toBe(401);
  });

  it('leaves out the route of the login itself', async () => {
    expect((await ask('login')).status).toBe(200);
  });
});

describe('a default password with satisfy', () => {
  const ask = serve(nginxAnnotations({ 'auth-type': 'basic', 'auth-secret': 'staff', satisfy: 'any' }), [
    site('listed', { 'allow-source-range': OFFICE }),
  ]);

  it.each(['native', 'http'])('is asked by %s', async (name) => {
    expect([(await ask(name)).status, (await ask(name, { headers: password('alice') })).status]).toEqual([401, 200]);
  });

  it("does not replace an object's own allow list", async () => {
    expect((await ask('listed', { headers: password('alice') })).status).toBe(403);
  });
});

describe('a default snippet that refuses clients', () => {
  const snippet = (text: string): Annotations => nginxAnnotations({ 'configuration-snippet': text });
  const ask = serve(snippet(`allow ${OFFICE}; deny all;`), []);

  it('applies in every class, and closes routes', async () => {
    const statuses = await Promise.all([ask('native'), ask('native', { from: OFFICE }), ask('http', { from: OFFICE })]);
    expect(statuses.map(({ status }) => status)).toEqual([403, 200, 403]);
  });

  it('differs from one that sets a header', async () => {
    const cluster = await openCluster(base(), settingsOf(snippet('more_set_headers "X-Team: a";')));
    expect(await cluster.review(route('shop/http', SHARED))).toMatchObject({ allowed: true, warnings: [] });
  });
});

it('denies a route under default client certificates, unless it does without them', async () => {
  const cluster = await openCluster(base(), settingsOf(own({ 'auth-tls-secret': 'ca' })));
  const { allowed, message } = await cluster.review(route('shop/http', SHARED));
  expect([allowed, message]).toEqual([false, expect.stringContaining('auth-tls-verify-client to "off"')]);
  expect((await cluster.review(route('shop/http', SHARED, { 'auth-tls-verify-client': 'off' }))).allowed).toBe(true);
});

describe('the upgrade check', () => {
  const unchanged = [
    site('own', { 'allow-source-range': HOME }),
    site('closed', { 'haproxy.org/allow-list': HOME }),
    route('shop/own-route', SHARED, { 'allow-source-range': HOME }),
    route('shop/closed-route', SHARED, { 'deny-source-range': 'the office' }),
    ...[edge('other', {}), route('shop/elsewhere', [parent('other')])],
  ];
  const objects = [...everyKind, ...unchanged];
  const list = nginxAnnotations({ 'whitelist-source-range': OFFICE });

  it('names what gets a default rule for the first time', async () => {
    const routes = { http: 'Closed', grpc: 'Closed', set: 'Closed' };
    expect(await upgradeReports([...base(), ...objects], settingsOf(list))).toEqual({ native: 'Closed', ...routes });
    expect(await upgradeReports([...base(), ...objects], settingsOf(own({ 'allow-source-range': OFFICE })))).toEqual(
      routes,
    );
  });

  it('names no route whose Gateway has the same list', async () => {
    const gateway = base({ 'allow-source-range': OFFICE });
    expect(await upgradeReports([...gateway, ...objects], settingsOf(list))).toEqual({ native: 'Closed' });
  });

  it('names nothing for a list that admits everyone', async () => {
    const everyone = own({ 'allow-source-range': '0.0.0.0/0, ::/0' });
    expect(await upgradeReports([...base(), ...objects], settingsOf(everyone))).toEqual({});
  });
});
