import { describe, expect, it } from '@jest/globals';

import { backendRef, deleted, gateway, gatewayClass, HTTP_LISTENER } from './gateway-support.js';
import { httpRoute, openCluster, prefixRule } from './gateway-support.js';
import { ingress, ingressClass, rule, service, tlsSecret, to } from '../support/objects.js';
import { issue } from './tls-objects.js';

const OFFICE = { 'allow-source-range': '10.0.0.0/8' };
const paths = (host, ...list) => ({ rules: [rule(host, ...list.map((path) => ['Prefix', path, 'web']))] });
const TLS = { tls: [{ secretName: 'shop' }] };
const web = ingress('shop', 'web', { ...paths('shop.test', '/'), ...TLS });
const admin = ingress('shop', 'admin', paths('shop.test', '/admin'), OFFICE);
const office = ingress('shop', 'office', paths('office.test', '/'), OFFICE);
const narrow = ingress('shop', 'narrow', paths('office.test', '/hr'), { 'allow-source-range': '10.1.0.0/16' });
const wide = ingress('shop', 'wide', paths('office.test', '/wiki'), { 'allow-source-range': '10.0.0.0/7' });

const HTTPS = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'shop' }] } };
const edge = (listeners = [HTTP_LISTENER, HTTPS], spec = {}) => gateway('shop', 'edge', listeners, spec);
const UNSUPPORTED = { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'ftp' } }] };
const cart = prefixRule('/cart', 'web');
const pay = prefixRule('/pay', 'web');
const broken = prefixRule('/old', 'web', UNSUPPORTED);
const route = (rules, spec = {}) => httpRoute('shop', 'api', { hostnames: ['api.test'], rules, ...spec });

const cluster = await openCluster(
  [
    ...[ingressClass, gatewayClass, ...service('shop', 'web'), ...service('shop', 'next'), ...service('other', 'web')],
    tlsSecret('shop/shop', await issue('shop', ['shop.test', 'api.test'])),
    ...[web, admin, office, narrow, wide, ingress('shop', 'wildcard', paths('*.wild.test', '/'))],
    ...[edge(), route([cart, pay, broken])],
  ],
  { hostOwnership: { mode: 'none' } },
);

async function warningsOf(object, operation) {
  const { message, warnings } = await cluster.review(object, operation);
  expect(message).toBe('');
  return warnings.filter((warning) => /^(Ingress|HTTPRoute) |^\d+ more/.test(warning));
}

describe('an update that breaks routes which it still asks for', () => {
  it('is denied with the field, the cause, the routes and the fix', async () => {
    const { allowed, message } = await cluster.review(route([{ ...cart, ...UNSUPPORTED }, pay, broken]));
    expect(allowed).toBe(false);
    expect(message).toContain(
      'spec.rules[0].filters[0].requestRedirect.scheme: is not http or https; this would break api.test/cart\n',
    );
    expect(message).toMatch(/fix: +change or remove it/);
  });

  it('is denied if it also narrows the rule', async () => {
    const matches = [{ ...cart.matches[0], headers: [{ name: 'x-edition', value: 'one' }] }];
    const { allowed, message } = await cluster.review(route([{ ...cart, matches, ...UNSUPPORTED }, pay, broken]));
    expect(allowed).toBe(false);
    expect(message).toContain('this would break api.test/cart with x-edition\n');
  });

  const glob = { matches: [{ path: { type: 'Glob', value: '/cart*' } }] };
  const bucket = { backendRefs: [backendRef('web', { kind: 'Bucket' })] };
  const resource = { host: 'office.test', http: { paths: [{ path: '/', pathType: 'Prefix', backend: {} }] } };
  it.each([
    ['spec.rules[0].matches[0].path.type', 'api.test/cart\n', route([{ ...cart, ...glob }, pay, broken])],
    ['spec.rules[1].backendRefs[0]', 'api.test/pay\n', route([cart, { ...pay, ...bucket }, broken])],
    [
      'spec.rules[0].filters[0].requestRedirect.scheme',
      'api.test/pay\n',
      route([{ ...pay, ...UNSUPPORTED }, broken, prefixRule('/new', 'web')]),
    ],
    // Without a valid rule, the route is not accepted and loses all its requests.
    [
      'spec.rules[0].filters[0].requestRedirect.scheme',
      'api.test/cart, api.test/pay\n',
      route([{ ...pay, ...UNSUPPORTED }, broken]),
    ],
    ['spec.rules[0].http.paths[0].backend', 'office.test/\n', ingress('shop', 'office', { rules: [resource] }, OFFICE)],
    [
      'spec.infrastructure.parametersRef',
      'api.test/cart, api.test/pay',
      edge(undefined, { infrastructure: { parametersRef: { name: 'x' } } }),
    ],
    ['spec.listeners[0].hostname', 'api.test/cart', edge([HTTP_LISTENER, HTTPS, { ...HTTP_LISTENER, name: 'twin' }])],
    [
      'spec.listeners[1].tls.mode',
      'api.test/cart',
      edge([HTTP_LISTENER, { ...HTTPS, tls: { ...HTTPS.tls, mode: 'Other' } }]),
    ],
    [
      'spec.parametersRef',
      'api.test/cart',
      { ...gatewayClass, spec: { ...gatewayClass.spec, parametersRef: { name: 'x' } } },
    ],
  ])('is denied for %s', async (field, routes, object) => {
    const { message } = await cluster.review(object);
    expect(message).toContain(` ${field}: `);
    expect(message).toContain(`this would break ${routes}`);
  });

  const missingSecret = { ...HTTPS, tls: { certificateRefs: [{ name: 'missing' }] } };
  it.each([
    ['a create', httpRoute('shop', 'new', { hostnames: ['new.test'], rules: [broken] })],
    ['a new rule that served nothing', route([cart, pay, broken, prefixRule('/new', 'web', UNSUPPORTED)])],
    ['a missing Service', route([prefixRule('/cart', 'missing'), pay, broken])],
    ['a missing grant', route([{ ...cart, backendRefs: [backendRef('web', { namespace: 'other' })] }, pay, broken])],
    [
      'a missing Service beside a new unsupported rule',
      route([prefixRule('/cart', 'missing'), pay, broken, prefixRule('/new', 'web', UNSUPPORTED)]),
    ],
    ['a missing Secret', edge([HTTP_LISTENER, missingSecret])],
    ['removing the rule before an unsupported one', route([cart, broken])],
    ['removing every rule that works', route([broken])],
    ['removing a listener', edge([HTTP_LISTENER])],
  ])('is not %s', async (_name, object) => {
    expect(await cluster.review(object)).toMatchObject({ allowed: true, message: '' });
  });
});

describe('a review warns about', () => {
  it('traffic that is taken from another object', async () => {
    expect(await warningsOf(ingress('other', 'api', paths('shop.test', '/api', '/v1', '/v2')))).toEqual([
      'Ingress shop/web loses shop.test/api and 2 more routes to Ingress other/api',
    ]);
  });

  it('a host that leaves a wildcard', async () => {
    expect(await warningsOf(ingress('other', 'a', paths('a.wild.test', '/x')))).toEqual([
      'Ingress shop/wildcard loses a.wild.test/x to Ingress other/a',
      'Ingress shop/wildcard loses a.wild.test/: Ingress other/a takes the host, and answers 404',
    ]);
  });

  it.each([
    [
      'a deleted Service',
      service('shop', 'web')[0],
      'DELETE',
      'Ingress shop/admin loses shop.test/admin: the requests will get a 503',
    ],
    [
      'a deleted class',
      ingressClass,
      'DELETE',
      'Ingress shop/admin loses shop.test/admin: no route will take the requests',
    ],
    [
      'a deleted Gateway',
      edge(),
      'DELETE',
      'HTTPRoute shop/api loses api.test/cart and 1 more route: no route will take the requests',
    ],
    [
      'a missing Service in the object itself',
      route([prefixRule('/cart', 'missing'), pay, broken]),
      undefined,
      'HTTPRoute shop/api loses api.test/cart: the requests will get a 500',
    ],
    [
      'a host that leaves a wildcard of its own namespace',
      ingress('shop', 'a', paths('a.wild.test', '/x')),
      undefined,
      'Ingress shop/wildcard loses a.wild.test/: Ingress shop/a takes the host, and answers 404',
    ],
  ])('the requests that stop working after %s', async (_name, object, operation, expected) => {
    expect(await warningsOf(object, operation)).toContain(expected);
  });

  it('a listener that takes a host', async () => {
    const closed = {
      ...HTTP_LISTENER,
      name: 'api',
      hostname: 'api.test',
      allowedRoutes: { kinds: [{ kind: 'Other' }] },
    };
    expect(await warningsOf(edge([HTTP_LISTENER, HTTPS, closed]))).toEqual([
      'HTTPRoute shop/api loses api.test/cart and 1 more route: spec.listeners[2] of Gateway shop/edge takes the host, and answers 404',
    ]);
  });

  it('TLS that is removed, also from the routes of other objects', async () => {
    expect(await warningsOf(ingress('shop', 'web', paths('shop.test', '/')))).toEqual([
      'Ingress shop/admin: shop.test/admin will no longer be served over TLS',
      'Ingress shop/web: shop.test/ will no longer be served over TLS',
    ]);
  });

  it('a route that is left with only an HTTP listener', async () => {
    expect(
      await warningsOf(route([cart, pay, broken], { parentRefs: [{ name: 'edge', sectionName: 'http' }] })),
    ).toEqual(['HTTPRoute shop/api: api.test/cart and 1 more route will no longer be served over TLS']);
  });

  it('an access rule that is removed, without its values', async () => {
    expect(await warningsOf(ingress('shop', 'admin', paths('shop.test', '/admin')))).toEqual([
      'Ingress shop/admin: shop.test/admin will no longer have the allow list',
    ]);
  });

  it('a removed path that falls through to a less restricted one', async () => {
    expect(await warningsOf(admin, 'DELETE')).toEqual([
      'Ingress shop/admin: shop.test/admin will fall through to Ingress shop/web, without the allow list',
    ]);
    expect(await warningsOf(narrow, 'DELETE')).toHaveLength(1);
    expect(await warningsOf(wide, 'DELETE')).toEqual([]);
  });
});

describe('an ordinary change', () => {
  it.each([
    ['a new host', ingress('other', 'new', paths('new.test', '/'))],
    ['a host below a wildcard of its namespace', ingress('shop', 'a', paths('a.wild.test', '/'))],
    ['a new path', ingress('shop', 'web', { ...paths('shop.test', '/', '/more'), ...TLS })],
    ['another Service', ingress('shop', 'office', { rules: [rule('office.test', ['Prefix', '/', 'next'])] }, OFFICE)],
    [
      'another allow list',
      ingress('shop', 'admin', paths('shop.test', '/admin'), { 'allow-source-range': '192.0.2.0/24' }),
    ],
    [
      'an ACME solver',
      ingress('shop', 'solver', { rules: [rule('office.test', ['Exact', '/.well-known/acme-challenge/x', 'next'])] }),
    ],
    ['a canary', ingress('shop', 'canary', paths('shop.test', '/'), { canary: 'true', 'canary-weight': '5' })],
    ['a removed rule', route([cart, broken])],
  ])('gets no warning: %s', async (_name, object) => {
    expect(await warningsOf(object)).toEqual([]);
  });

  it('gets a warning for a new host beside a default backend only if some of its paths stop working', async () => {
    const fallback = ingress('shop', 'fallback', { defaultBackend: to('web') }, OFFICE);
    await cluster.store(fallback);
    const whole = await warningsOf(ingress('other', 'new', paths('new.test', '/')));
    const partial = await warningsOf(ingress('other', 'new', paths('new.test', '/x')));
    await cluster.store(deleted(fallback));
    expect(whole).toEqual([]);
    expect(partial).toEqual([
      'Ingress shop/fallback loses new.test/: Ingress other/new takes the host, and answers 404',
    ]);
  });
});

describe('a renamed listener', () => {
  const renamed = { ...HTTP_LISTENER, name: 'public' };
  const lossesOf = async (listeners: object[]): Promise<string[]> =>
    (await cluster.review(edge(listeners))).warnings.filter((warning) => / loses | no longer /.test(warning));

  it('gets no warning of the routes that stay attached', async () => {
    expect(await lossesOf([renamed, HTTPS])).toEqual([]);
  });

  it('does not hide what they lose with another listener', async () => {
    expect(await lossesOf([renamed])).toEqual([
      'HTTPRoute shop/api: api.test/cart and 1 more route will no longer be served over TLS',
    ]);
  });

  it('has no impact', async () => {
    await cluster.world.runtime.host.request('markTraffic', null);
    await cluster.store(edge([renamed, HTTPS]));
    const { impacts } = await cluster.world.runtime.host.request('impactSinceMark', { limit: 10 });
    await cluster.store(edge());
    expect(impacts).toEqual([]);
  });
});

it('counts the losers of a large change', async () => {
  const many = Array.from({ length: 9 }, (_, at) => ingress('shop', `n${at}`, paths('many.test', `/${at}`)));
  await cluster.store(...many);
  const greedy = ingress('shop', 'greedy', paths('many.test', ...many.map((_, at) => `/${at}/x`)));
  expect((await warningsOf(greedy)).slice(2)).toEqual([
    'Ingress shop/n2 loses many.test/2/x to Ingress shop/greedy',
    '6 more objects lose traffic',
  ]);
});

it('is not slowed by the regular expression of a neighbour', async () => {
  await cluster.store(ingress('other', 'slow', paths('slow.test', '/(.*)*(.*)*z'), { 'use-regex': 'true' }));
  expect(await warningsOf(ingress('shop', 'mine', paths('slow.test', `/${'a'.repeat(200)}`)))).toEqual([]);
});

it('says so if it could not compare all routes', async () => {
  const expressions = Array.from({ length: 10 }, (_, at) => `/(.*)*(.*)*z${at}`);
  await cluster.store(ingress('other', 'costly', paths('costly.test', ...expressions), { 'use-regex': 'true' }));
  const own = Array.from({ length: 60 }, (_, at) => `/${'a'.repeat(24)}${at}`);
  const review = async (host) => (await cluster.review(ingress('shop', 'many', paths(host, ...own)))).warnings.join();
  expect(await review('costly.test')).toContain('not all routes were compared');
  expect(await review('cheap.test')).toBe('');
});

describe('a restricted path below an open expression of another Service', () => {
  // With the Service of the restricted path, the write is denied (bypassed-rules.integration.test.ts).
  const open = (host, path) =>
    ingress(
      'shop',
      `open-${host}`,
      { rules: [rule(`${host}.test`, ['Prefix', path, 'next'])] },
      { 'use-regex': 'true' },
    );
  const restricted = (host) => ingress('shop', `office-${host}`, paths(`${host}.test`, '/app/admin'), OFFICE);

  it.each([
    ['all', '/app(/|$)(.*)'],
    ['anchored', '/APP/(.*)(.*)$'],
    ['lookahead', '/(?!api)(.*)'],
    ['some', '/app/.*\\.php$'],
  ])('is told that %s: %s is tried first', async (host, expression) => {
    await cluster.store(open(host, expression));
    expect(await warningsOf(restricted(host))).toEqual([
      `Ingress shop/office-${host}: requests for ${host}.test/app/admin can go to Ingress shop/open-${host} without the ` +
        `allow list, because its expression ${expression} is tried first; use a longer expression, or narrow that one`,
    ]);
  });

  it('takes its requests from a shorter expression', async () => {
    await cluster.store(open('short', '/(.*)'));
    expect(await warningsOf(restricted('short'))).toEqual([
      'Ingress shop/open-short loses short.test/app/admin to Ingress shop/office-short',
    ]);
  });

  it('is named when the expression comes later', async () => {
    await cluster.store(restricted('later'));
    expect((await warningsOf(open('later', '/App(/|$)(.*)'))).join('\n')).toMatch(
      /^Ingress shop\/office-later: .* will go to Ingress shop\/open-later, without the allow list$/m,
    );
  });
});

it('counts what an expression takes beside an older literal path with the same text', async () => {
  await cluster.store(ingress('shop', 'same', paths('same.test', '/', '/a')));
  await cluster.world.runtime.host.request('markTraffic', null);
  await cluster.store(ingress('other', 'same', paths('same.test', '/a'), { 'use-regex': 'true' }));
  const { impacts } = await cluster.world.runtime.host.request('impactSinceMark', { limit: 10 });
  expect(impacts.map(({ route }) => route)).toContain('same.test/a (regex)');
});

it('records one Event on the object that loses traffic', async () => {
  const taken = () => cluster.events.filter(({ reason, name }) => reason === 'TrafficTaken' && name === 'web');
  await cluster.store(ingress('other', 'api', paths('shop.test', '/api')));
  await cluster.store(ingress('other', 'unrelated', paths('unrelated.test', '/')));
  expect(taken()).toMatchObject([
    { namespace: 'shop', type: 'Warning', message: 'Ingress shop/web loses shop.test/api to Ingress other/api' },
  ]);
});
