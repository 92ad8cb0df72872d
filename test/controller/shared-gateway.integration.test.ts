// The Gateway that is served on the ports of the Ingresses, with a real HAProxy.
import { createServer } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { makeCa, sign } from '../support/client-pairs.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret } from '../support/objects.js';
import { openCluster } from './cluster.js';
import { backendRef, gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';
import { https, listenerSet, sharedGateway } from './listener-set-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';
import { issue } from './tls-objects.js';
import { visit } from './tls-visit.js';

const SETTINGS = { sharedGateway: 'infra/edge', publishedAddresses: [{ ip: '203.0.113.5' }] };
const ALL = { allowedRoutes: { namespaces: { from: 'All' } } };
const LISTENERS = [
  { ...HTTP_LISTENER, ...ALL },
  { ...https('https', '*.example.com', 'wildcard'), ...ALL },
];
const OFFICE = { 'allow-source-range': '127.0.0.1/32' };
const PREFER = { 'prefer-routes': 'true' };
const CHALLENGE = '/.well-known/acme-challenge';

const named = (name: string) => createServer((_, response) => response.end(name));
const wildcard = await issue('gateway', ['*.example.com']);
const shopPair = await issue('shop', ['shop.example.com'], { rsa: true });
const base = [
  ...[ingressClass, gatewayClass, sharedGateway(LISTENERS)],
  ...[tlsSecret('infra/wildcard', wildcard), tlsSecret('shop/shop', shopPair)],
  ...service('shop', 'old', await listen(named('ingress'))),
  ...service('shop', 'new', await listen(named('route'))),
  ...service('shop', 'solver', await listen(named('solver'))),
];

function ingressFor(name: string, host: string | undefined, path = '/', annotations = {}, spec = {}): object {
  return ingress('shop', name, { rules: [rule(host, ['Prefix', path, 'old'])], ...spec }, annotations);
}

function routeFor(name: string, host: string | undefined, path = '/', annotations = {}, spec = {}): object {
  const prefixed = Object.entries(annotations).map(([key, value]) => [`rendergate.dev/${key}`, value]);
  const parentRefs = [{ namespace: 'infra', name: 'edge' }];
  const own = { parentRefs, hostnames: host ? [host] : [], rules: [prefixRule(path, 'new')], ...spec };
  return httpRoute('shop', name, own, { annotations: Object.fromEntries(prefixed) });
}

const on = (sectionName: string) => ({ parentRefs: [{ namespace: 'infra', name: 'edge', sectionName }] });

function solverRoute(host: string, token: string, spec = {}, conditions = {}): object {
  const matches = [{ path: { type: 'Exact', value: `${CHALLENGE}/${token}` }, ...conditions }];
  return routeFor(token, host, '/', {}, { ...spec, rules: [{ matches, backendRefs: [backendRef('solver')] }] });
}

const solverIngress = (host: string, token: string): object =>
  ingress('shop', token, { rules: [rule(host, ['Exact', `${CHALLENGE}/${token}`, 'solver'])] });

describe('the ports of the Ingresses', () => {
  const objects = [
    ...base,
    ...[ingressFor('both', 'both.example.com', '/app'), routeFor('both', 'both.example.com')],
    ...[ingressFor('moved', 'moved.example.com', '/', PREFER), routeFor('moved', 'moved.example.com', '/app')],
    ingressFor('waits', 'waits.example.com', '/', PREFER),
    ...[ingressFor('half', 'half.test', '/', PREFER), ingressFor('rest', 'half.test', '/api')],
    routeFor('half', 'half.test'),
    ...[ingressFor('wild', '*.wild.test'), routeFor('wild', '*.wild.test'), routeFor('exact', 'exact.wild.test')],
    ...[ingressFor('any', undefined, '/known'), routeFor('any', undefined, '/'), routeFor('below', '*.below.test')],
    ...[solverRoute('both.example.com', 'of-route'), solverIngress('moved.example.com', 'of-ingress')],
    ingressFor('aliased', 'aliased.test', '/app', { ...PREFER, 'server-alias': 'alias.below.test' }),
    routeFor('aliased', 'aliased.test'),
    ...[ingressFor('locked', 'locked.example.com'), routeFor('waiting', 'locked.example.com')],
    solverRoute('locked.example.com', 'plain', on('http')),
    solverRoute('locked.example.com', 'posted', {}, { method: 'POST' }),
    ingressFor('canary', 'half.test', '/api', { canary: 'true', 'canary-weight': '0' }),
  ];
  let site: LiveSite;

  beforeAll(async () => {
    site = await LiveSite.create();
    await site.start(await site.render(objects, SETTINGS));
  });

  it.each([
    ['both.example.com', '/app', 'ingress'],
    ['both.example.com', '/other', 'no route'],
    ['moved.example.com', '/app', 'route'],
    ['moved.example.com', '/other', 'route'],
    ['waits.example.com', '/', 'ingress'],
    ['half.test', '/', 'ingress'],
    ['one.wild.test', '/', 'ingress'],
    ['two.labels.wild.test', '/known', 'route'],
    ['exact.wild.test', '/', 'route'],
    ['unnamed.test', '/known', 'ingress'],
    ['unnamed.test', '/other', 'route'],
    ['one.below.test', '/known', 'route'],
    ['both.example.com', `${CHALLENGE}/of-route`, 'solver'],
    ['both.example.com', `${CHALLENGE}/other`, 'no route'],
    ['moved.example.com', `${CHALLENGE}/of-ingress`, 'solver'],
    ['aliased.test', '/app', 'route'],
    ['alias.below.test', '/app', 'ingress'],
    ['alias.below.test', '/other', 'no route'],
    ['locked.example.com', `${CHALLENGE}/posted`, 'ingress'],
  ])('send %s%s to: %s', async (host, path, expected) => {
    expect((await send({ host, path }, site.ports.http)).text.trim()).toBe(expected);
    if (!host.endsWith('.example.com')) return;
    expect((await send({ host, path, ca: wildcard.cert }, site.ports.https)).text.trim()).toBe(expected);
  });

  it('keep a challenge from a waiting route on the port that has no solver', async () => {
    const request = { host: 'locked.example.com', path: `${CHALLENGE}/plain` };
    expect((await send(request, site.ports.http)).text).toBe('solver');
    expect((await send({ ...request, ca: wildcard.cert }, site.ports.https)).text).toBe('ingress');
  });

  it('serve the routes of an upload and beside a canary too', async () => {
    const body = 'x'.repeat(200_000);
    expect((await send({ host: 'exact.wild.test', method: 'POST', body }, site.ports.http)).text).toBe('route');
    expect((await send({ host: 'half.test', method: 'POST', body }, site.ports.http)).text).toBe('ingress');
  });

  it('refuse a host that could name another listener', async () => {
    expect((await send({ host: 'a@infra_edge_443' }, site.ports.http)).status).toBe(400);
  });
});

it('a query or a header that looks like the key of another route does not choose that route', async () => {
  const conditional = { ...prefixRule('/', 'old'), matches: [{ queryParams: [{ name: 'beta', value: 'on' }] }] };
  const site = await LiveSite.create();
  const routes = [routeFor('a', 'a.test', '/', {}, { rules: [conditional] }), routeFor('b', 'b.test', '/a.b')];
  await site.start(await site.render([...base, ...routes], SETTINGS));
  const key = '=b.test@infra_edge_http/a.b/';
  const asks = [{ path: '/?beta=on' }, { path: `/?x${key}` }, { headers: { 'x-key': key } }];
  const answers = await Promise.all(asks.map((ask) => send({ host: 'a.test', ...ask }, site.ports.http)));
  expect(answers.map(({ status }) => status)).toEqual([200, 404, 404]);
});

describe.each([
  ['an HTTPS listener', LISTENERS[1]],
  ['an HTTP listener on port 443', { name: 'https', port: 443, protocol: 'HTTP', ...ALL }],
])('behind a trusted proxy that ends TLS, with %s', (_name, secure) => {
  const toHttps = { rules: [{ filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] }] };
  const objects = [
    ...base.filter((one) => one !== base[2]),
    sharedGateway([LISTENERS[0], secure]),
    routeFor('to-https', undefined, '/', {}, { ...on('http'), ...toHttps }),
    routeFor('secure', 'secure.example.com', '/', {}, on('https')),
    routeFor('below', '*.below.example.com', '/', {}, on('https')),
    routeFor('plain', 'plain.below.example.com', '/', {}, on('http')),
    solverRoute('secure.example.com', 'token', on('http')),
  ];
  const settings = { ...SETTINGS, trustedProxies: ['127.0.0.1/32'] };
  const headers = { 'x-forwarded-proto': 'https' };
  let site: LiveSite;

  beforeAll(async () => {
    site = await LiveSite.create();
    await site.start(await site.render(objects, settings));
  });

  it.each([
    ['secure.example.com', '/', 'route'],
    ['one.below.example.com', '/', 'route'],
    ['plain.below.example.com', '/', 'route'],
    ['secure.example.com', `${CHALLENGE}/token`, 'solver'],
  ])('a request for %s%s that was HTTPS reaches: %s', async (host, path, expected) => {
    expect((await send({ host, path, headers }, site.ports.http)).text).toBe(expected);
  });

  it('plain HTTP is redirected, also if another client sends the header', async () => {
    const host = 'secure.example.com';
    expect((await send({ host }, site.ports.http)).status).toBe(302);
    expect((await send({ host, headers, from: '127.0.0.9' }, site.ports.http)).status).toBe(302);
  });

  it('a route on port 80 is told when its forwarded requests go to port 443', async () => {
    const cluster = await openCluster(objects, settings);
    const { warnings } = await cluster.review(routeFor('other', 'plain.below.example.com', '/api', {}, on('https')));
    await cluster.close();
    expect(warnings.join()).toContain('shop/plain: gets no requests for plain.below.example.com whose TLS has ended');
  });
});

describe('a move of one host', () => {
  it('loses no request and admits no outsider, in both directions and without a reload', async () => {
    const host = 'shop.example.com';
    const TLS = { tls: [{ secretName: 'shop', hosts: [host] }] };
    const ingresses = (web: object, api: object): object[] => [
      ingressFor('web', host, '/', { ...OFFICE, ...web, 'ssl-redirect': 'false' }, TLS),
      ingressFor('api', host, '/api', { ...OFFICE, ...api, 'ssl-redirect': 'false' }),
    ];
    const route = routeFor('web', host, '/', OFFICE);
    const site = await LiveSite.create();
    const render = (objects: object[]) => site.render([...base, ...objects], { ...SETTINGS, nbthread: 2 });
    const steps: [string, object[]][] = [
      ['ingress', [route, ...ingresses(PREFER, {})]],
      ['route', [route, ...ingresses(PREFER, PREFER)]],
      ['ingress', [route, ...ingresses({}, PREFER)]],
      ['route', [route]],
      ['ingress', [route, ...ingresses({}, {})]],
      ['ingress', ingresses({}, {})],
    ];
    const outputs = await Promise.all(steps.map(([, objects]) => render(objects)));
    await site.start(await render([route, ...ingresses({}, {})]));

    const ca = wildcard.cert + shopPair.cert;
    const answers = new Set<string>();
    let isDone = false;
    const client = async (from: string): Promise<void> => {
      while (!isDone) {
        const { status } = await send({ host, path: '/api', ca, from }, site.ports.https);
        answers.add(`${from} ${status}`);
      }
    };
    const clients = ['127.0.0.1', '127.0.0.1', '127.0.0.9'].map(client);
    for (const [at, [expected]] of steps.entries()) {
      const needsReload = await site.publish(outputs[at] ?? {});
      if (at < 3) expect(needsReload).toBe(false);
      await site.deploy(outputs[at] ?? {});
      expect((await send({ host, ca }, site.ports.https)).text).toBe(expected);
    }
    isDone = true;
    await Promise.all(clients);
    expect([...answers].sort()).toEqual(['127.0.0.1 200', '127.0.0.9 403']);
  });
});

describe('the certificates', () => {
  let site: LiveSite;
  let client: { cert: string; key: string };
  const commonName = async (servername: string) => (await visit(site.ports.https, { servername })).commonName;

  beforeAll(async () => {
    const ca = await makeCa('clients');
    client = await sign(ca, 'alice');
    const tls = (secretName: string, host: string) => ({ tls: [{ secretName, hosts: [host] }] });
    const setHosts = ['set', 'shop', 'moved', 'waits'].map((label) => `${label}.example.com`);
    const objects = [
      ...base,
      tlsSecret('shop/own', await issue('own wildcard', ['*.example.com'])),
      tlsSecret('shop/set', await issue('set', setHosts, { rsa: true })),
      secret('shop/ca', { 'ca.crt': ca.cert }),
      ingressFor('shop', 'shop.example.com', '/', {}, tls('shop', 'shop.example.com')),
      ingressFor('copy', 'copy.example.com', '/', {}, tls('own', '*.example.com')),
      ingressFor('locked', 'locked.example.com', '/', { 'auth-tls-secret': 'ca' }, tls('own', 'locked.example.com')),
      routeFor('locked', 'locked.example.com'),
      ingressFor('moved', 'moved.example.com', '/', PREFER, tls('own', 'moved.example.com')),
      routeFor('moved', 'moved.example.com'),
      ingressFor('waits', 'waits.example.com', '/', PREFER, tls('own', 'waits.example.com')),
      listenerSet('shop/set', [
        ...setHosts.map((host, index) => https(`set-${index}`, host, 'set')),
        https('locked', 'locked.example.com', 'own'),
      ]),
    ];
    site = await LiveSite.create();
    await site.start(await site.render(objects, SETTINGS));
  });

  it.each([
    ['other.example.com', 'gateway'],
    ['set.example.com', 'set'],
    ['shop.example.com', 'shop'],
    ['copy.example.com', 'own wildcard'],
    ['moved.example.com', 'set'],
    ['waits.example.com', 'own wildcard'],
  ])('give %s that of: %s', async (host, expected) => {
    expect(await commonName(host)).toBe(expected);
  });

  it('keep asking for the client certificates of an Ingress', async () => {
    const servername = 'locked.example.com';
    expect((await visit(site.ports.https, { servername, ...client })).body).toBe('ingress');
    expect((await visit(site.ports.https, { servername })).body).toContain('400 Bad request');
  });
});

describe('a review', () => {
  const host = 'shop.example.com';
  const warningsOf = async (objects: object[], object: object, operation?: 'DELETE', settings = {}) => {
    const cluster = await openCluster([...base, ...objects], { ...SETTINGS, ...settings });
    const { message, warnings } = await cluster.review(object, operation);
    await cluster.close();
    expect(message).toBe('');
    return warnings.join('\n');
  };
  const locked = ingressFor('web', host, '/', OFFICE);

  it('tells a route that an Ingress has its host', async () => {
    expect(await warningsOf([locked], routeFor('web', host))).toContain(
      `gets no requests for ${host} while Ingress shop/web has that host`,
    );
  });

  it('warns when a route without the allow list replaces an Ingress', async () => {
    const lost = `Ingress shop/web: ${host}/ will go to HTTPRoute shop/web, without the allow`;
    const objects = [locked, routeFor('web', host)];
    expect(await warningsOf(objects, locked, 'DELETE')).toContain(lost);
    expect(await warningsOf(objects, ingressFor('web', host, '/', { ...OFFICE, ...PREFER }))).toContain(lost);
    expect(await warningsOf([locked, routeFor('web', host, '/', OFFICE)], locked, 'DELETE')).toBe('');
  });

  it('warns if only one path or one scheme lacks it', async () => {
    const routes = [routeFor('web', host, '/', OFFICE), routeFor('open', host, '/admin')];
    expect(await warningsOf([locked, ...routes], locked, 'DELETE')).toContain(`${host}/admin will`);
    const schemes = [routeFor('web', host, '/', OFFICE, on('https')), routeFor('plain', host, '/', {}, on('http'))];
    expect(await warningsOf([locked, ...schemes], locked, 'DELETE')).toContain('HTTPRoute shop/plain, without');
  });

  it('warns when an Ingress takes the host of a route', async () => {
    const warnings = await warningsOf([routeFor('web', host, '/', OFFICE)], ingressFor('web', host));
    expect(warnings).toContain(`HTTPRoute shop/web loses ${host}/ to Ingress shop/web`);
    expect(warnings).toContain('will go to Ingress shop/web, without the allow');
  });

  it('warns of the HTTPS that a route on port 80 does not replace, also if the Ingress is deleted', async () => {
    const lost = `Ingress shop/web: ${host}/ will no longer be served over TLS`;
    const open = ingressFor('web', host);
    const objects = [open, routeFor('web', host, '/', {}, on('http'))];
    expect(await warningsOf(objects, ingressFor('web', host, '/', PREFER))).toContain(lost);
    expect(await warningsOf(objects, open, 'DELETE')).toContain(lost);
  });

  it('warns of lost HTTPS without a certificate only if a load balancer can end TLS', async () => {
    const objects = [ingressFor('web', 'shop.test'), routeFor('web', 'shop.test', '/', {}, on('http'))];
    const moved = ingressFor('web', 'shop.test', '/', PREFER);
    expect(await warningsOf(objects, moved)).not.toContain('TLS');
    expect(await warningsOf(objects, moved, undefined, { proxyProtocol: { enabled: true } })).toContain('over TLS');
  });

  it('says nothing of a new host that leaves a route for any host', async () => {
    expect(await warningsOf([routeFor('any', undefined)], ingressFor('web', host))).toBe('');
  });
});

describe('host ownership', () => {
  const settings = { ...SETTINGS, hostOwnership: { mode: 'first' } };
  const blog = () => ingress('blog', 'blog', { rules: [rule('shop.test', ['Prefix', '/blog', 'web'])] });

  it('keeps the host of a route from the Ingress of another namespace, and of a delegate', async () => {
    const cluster = await openCluster([...base, routeFor('web', 'shop.test')], settings);
    expect((await cluster.review(blog())).message).toContain('would take shop.test from the namespace shop');
    await cluster.store(routeFor('web', 'shop.test', '/', { 'delegate-hosts': 'shop.test/blog=blog' }), blog());
    const files = await cluster.files();
    expect(files.get('gateway-hosts.map')).toBe('shop.test 1\n');
    expect(files.get('hosts.map')).toBe('');
  });
});

describe('the Gateway', () => {
  const conditionOf = (status, type) => status.conditions.find((one) => one.type === type);

  it('has the addresses of the Ingresses and no Service, unlike another Gateway', async () => {
    const settings = { ...SETTINGS, gateway: { service: { selector: { app: 'haproxy' } } } };
    const cluster = await openCluster([...base, gateway('shop', 'own')], settings);
    const { deployed } = cluster.status(sharedGateway());
    expect(deployed.addresses).toEqual([{ type: 'IPAddress', value: '203.0.113.5' }]);
    expect(conditionOf(deployed, 'Programmed').status).toBe('True');
    const files = await cluster.files();
    expect(files.get('haproxy.cfg')).toContain('name shop_own_80');
    expect(files.get('haproxy.cfg')).not.toContain('name infra_edge');
  });

  it('refuses the listeners that those ports cannot serve, and serves the others', async () => {
    const tcp = listenerSet('shop/tcp', [{ name: 'tcp', port: 443, protocol: 'TCP' }]);
    const secure = listenerSet('shop/secure', [https('shop', 'shop.example.com', 'shop')], 1);
    const edge = sharedGateway([HTTP_LISTENER, { ...HTTP_LISTENER, name: 'other', port: 8080 }]);
    const cluster = await openCluster([...base.filter((one) => one !== base[2]), edge, tcp, secure], SETTINGS);
    const reasons = (object) =>
      cluster.status(object).deployed.listeners.map((listener) => conditionOf(listener, 'Accepted').reason);
    expect([edge, tcp, secure].map(reasons)).toEqual([
      ['Accepted', 'PortUnavailable'],
      ['PortUnavailable'],
      ['Accepted'],
    ]);
  });

  it('cannot verify clients, so that change is denied, and closes HTTPS if it is stored', async () => {
    const ca = secret('infra/ca', { 'ca.crt': (await makeCa('clients')).cert });
    const validation = { caCertificateRefs: [{ group: '', kind: 'Secret', name: 'ca' }] };
    const verifying = sharedGateway(LISTENERS, { tls: { frontend: { default: { validation } } } });
    const cluster = await openCluster([...base, ca, routeFor('web', 'shop.example.com')], SETTINGS);
    expect((await cluster.review(verifying)).message).toContain('cannot verify the clients of one Gateway');
    await cluster.store(verifying);
    const files = await cluster.files();
    expect(files.get('listeners.map')).not.toContain('infra_edge_443');
    expect(files.get('crt-list.txt')).toBe('');
  });
});
