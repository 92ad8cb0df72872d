import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import * as fc from 'fast-check';

import {
  backendRef,
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  openGatewaySite,
  prefixRule,
} from './gateway-support.js';
import { service, tlsSecret } from '../support/objects.js';
import { type Seen, startOrigin } from './origin.js';
import { chooseRule, type Match, type Request, type Route } from './reference-matcher.js';
import type { Ask } from './site.js';
import { issue } from './tls-objects.js';

const SEED = Number(process.env['MATCHING_SEED'] ?? 1);
const GATEWAYS = Number(process.env['MATCHING_GATEWAYS'] ?? 10);

const HOSTNAMES = ['a.test', 'b.a.test', '*.test', '*.a.test', '*.b.a.test', '*.d.c.b.a.test', '*.e.d.c.b.a.test'];
const HOSTS = ['a.test', 'B.a.test:80', 'ba.test', 'c.b.a.test', 'e.d.c.b.a.test', 'g.f.e.d.c.b.a.test', 'test'];
const PATHS = ['/', '/', '/a', '/a/', '/a/b', '/a.b'];
const VALUES = ['1', '1', '1', '1.', 'x &y=%'];

const PATH_EXPRESSIONS = ['/a.b', '/a(/.*)?', '.*/[bc]', '(?i)/a', '/a/b/.+', '^/[^/]*$'];
const VALUE_EXPRESSIONS = ['1+', '1.', '.*', '[^1].*=%'];

const oneOf = fc.constantFrom;
const REGEX = fc.constant('RegularExpression' as const);
const pair = (name: fc.Arbitrary<string>): fc.Arbitrary<Match['headers'][number]> =>
  fc.oneof(
    { weight: 3, arbitrary: fc.record({ name, value: oneOf(...VALUES) }) },
    { weight: 1, arbitrary: fc.record({ name, type: REGEX, value: oneOf(...VALUE_EXPRESSIONS) }) },
  );
const pairs = (...names: string[]): fc.Arbitrary<Match['headers']> =>
  fc.uniqueArray(pair(oneOf(...names)), {
    selector: ({ name }) => name,
    maxLength: 2,
  });
const anyMatch: fc.Arbitrary<Match> = fc.record({
  path: fc.oneof(
    { weight: 6, arbitrary: fc.record({ type: oneOf('Exact', 'PathPrefix', 'PathPrefix'), value: oneOf(...PATHS) }) },
    { weight: 1, arbitrary: fc.record({ type: REGEX, value: oneOf(...PATH_EXPRESSIONS) }) },
  ),
  method: oneOf(undefined, undefined, undefined, 'GET', 'DELETE'),
  headers: fc.oneof(fc.constant([]), pairs('V', 'x-v')),
  queryParams: fc.oneof(fc.constant([]), pairs('q', 'qq')),
});
const anyRoute = fc.record({
  namespace: oneOf('shop', 'shop-eu'),
  created: oneOf('2024-01-01T00:00:00Z', '2025-01-01T00:00:00Z'),
  listener: oneOf(undefined, undefined, 0, 1),
  hostnames: fc.subarray(HOSTNAMES, { maxLength: 2 }),
  rules: fc.array(fc.array(anyMatch, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 3 }),
});
const anyRequest: fc.Arbitrary<Request> = fc.record({
  host: oneOf(...HOSTS),
  path: oneOf(...PATHS, '/A', '/axb', '/a/b/c'),
  method: oneOf('GET', 'DELETE'),
  headers: fc.record({ v: oneOf(...VALUES, '11'), 'x-v': oneOf(...VALUES) }, { requiredKeys: [] }),
  query: fc
    .shuffledSubarray(['q=1', 'qq=1', '%71=%31', 'q=11', 'qq=1%2e', 'Q=1', 'q', 'q=x+%26y%3D%25'], { maxLength: 4 })
    .map((parts) => parts.join('&')),
});
const anyGateway = fc.record({
  listeners: fc.uniqueArray(fc.oneof(fc.constant('*'), oneOf(...HOSTNAMES)), { minLength: 2, maxLength: 3 }),
  routes: fc.array(anyRoute, { minLength: 4, maxLength: 16 }),
  requests: fc.array(anyRequest, { minLength: 150, maxLength: 150 }),
});
const samples = (await fc.sample(anyGateway, { seed: SEED, numRuns: GATEWAYS, unbiased: true })).map((sample, at) => ({
  ...sample,
  name: `g${at}`,
  routes: sample.routes.map((route, index): Route => ({ ...route, name: `g${at}-r${index}` })),
}));

/** A rule that tells its label by redirecting to it. */
function labelled(hostname: string, ...matches: object[]): object {
  return { matches, filters: [{ type: 'RequestRedirect', requestRedirect: { hostname } }] };
}

function objectsOf({ name, listeners, routes }: (typeof samples)[number]): object[] {
  const open = { ...HTTP_LISTENER, allowedRoutes: { namespaces: { from: 'All' } } };
  const specs = listeners.map((hostname, at) => ({ ...open, name: `l${at}`, ...(hostname !== '*' && { hostname }) }));
  const routeObjects = routes.map((route) => {
    const sectionName = route.listener === undefined ? undefined : `l${route.listener}`;
    const rules = route.rules.map((matches, rule) => labelled(`${route.name}-${rule}`, ...matches));
    const spec = { parentRefs: [{ namespace: 'shop', name, sectionName }], hostnames: route.hostnames, rules };
    return httpRoute(route.namespace, route.name, spec, { creationTimestamp: route.created });
  });
  return [gateway('shop', name, specs), ...routeObjects];
}

const PUNCTUATION = '\\E(.*)[#"\' |$^%';
const LONG_QUERY = 'z'.repeat(1024);
const LONG_HEADER = 'h'.repeat(4096);
const WEIGHTED = Array.from({ length: 16 }, (_, at) => `w${at}`);

const origins = await Promise.all(WEIGHTED.map(startOrigin));
const https = { port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
const weighted = (path: string, weights: number[]): object =>
  prefixRule(path, 'w0', { backendRefs: weights.map((weight, at) => backendRef(`w${at}`, { weight })) });
const site = await openGatewaySite([
  gatewayClass,
  ...samples.flatMap(objectsOf),
  ...origins.flatMap(({ port }, at) => service('shop', `w${at}`, port)),
  tlsSecret('shop/tls', await issue('edge', ['a.test', '*.a.test'])),
  gateway('shop', 'edge', [
    HTTP_LISTENER,
    { ...HTTP_LISTENER, name: 'other', port: 8000 },
    { ...https, name: 'exact', hostname: 'b.a.test' },
    { ...https, name: 'wildcard', hostname: '*.a.test' },
    { ...https, name: 'broken', hostname: 'broken.a.test', tls: { certificateRefs: [{ name: 'missing' }] } },
  ]),
  httpRoute('shop', 'web', {
    rules: [
      labelled('default', {}),
      labelled('admin', { path: { value: '/admin' } }),
      labelled('header', { headers: [{ name: 'role', value: 'a' }] }),
      labelled('query', { queryParams: [{ name: 'role', value: 'a' }] }),
      labelled('method', { method: 'DELETE' }),
      labelled('proto', { headers: [{ name: 'x-forwarded-proto', value: 'ftp' }] }),
      labelled('text', {
        headers: [{ name: 'p', value: PUNCTUATION }],
        queryParams: [{ name: 'p', value: `é${PUNCTUATION}` }],
      }),
      labelled(
        'long',
        { headers: [{ name: 'l', value: LONG_HEADER }] },
        { queryParams: [{ name: 'l', value: LONG_QUERY }] },
      ),
      weighted('/split', [750_000, 0, 250_000]),
      weighted(
        '/even',
        WEIGHTED.map(() => 1),
      ),
    ],
  }),
]);

/** The label of the rule that answered, or else the status. */
async function outcome(ask: Partial<Ask>, name = 'edge'): Promise<string | number> {
  const { status, headers } = await site.ask(`shop/${name}`, { host: 'a.test', ...ask });
  return headers.location === undefined ? status : new URL(headers.location).hostname;
}

test(`HAProxy chooses the same rule as the reference matcher (MATCHING_SEED=${SEED})`, async () => {
  const outcomes = new Set<string | number>();
  for (const { name, listeners, routes, requests } of samples) {
    for (const request of requests) {
      const chosen = chooseRule(listeners, routes, request);
      const path = request.query === '' ? request.path : `${request.path}?${request.query}`;
      const actual = await outcome({ ...request, path }, name);
      const expected = chosen ? `${chosen.route.name}-${chosen.rule}` : 404;
      if (actual !== expected) throw new Error(JSON.stringify({ expected, actual, request, listeners, routes }));
      outcomes.add(actual);
    }
  }
  expect(outcomes).toContain(404);
  expect(outcomes.size).toBeGreaterThan(GATEWAYS * 5);
}, 120_000);

test.each<[string, Partial<Ask>, string | number]>([
  ['another spelling of a path', { path: '//%61dmin;x/y' }, 'admin'],
  ['a dot segment', { path: '/x/../admin' }, 400],
  ['a map key in the host', { host: 'a.test@shop_g0_l0/' }, 400],
  ['a list of hosts', { host: 'b.test,a.test' }, 400],
  ['an IPv6 address as the host', { host: '[::1]:80' }, 'default'],
  ['a header in the query', { path: '/?%0Arole:%20a%0D%0A' }, 'default'],
  ['a header in another header', { headers: { x: 'role: a' } }, 'default'],
  ['a parameter in a header', { headers: { x: '&role=a&' } }, 'default'],
  ['a parameter in another parameter', { path: '/?x=%26role=a' }, 'default'],
  ['a method and a parameter in the path', { path: '/$%200%20DELETE%20&role=a&' }, 'default'],
  ['a malformed escape in another parameter', { path: '/?x=%zz%00&role=a' }, 'query'],
  ['a forwarded header from an untrusted client', { headers: { 'x-forwarded-proto': 'ftp' } }, 'default'],
  ['punctuation', { path: `/?p=${encodeURIComponent(`é${PUNCTUATION}`)}`, headers: { p: PUNCTUATION } }, 'text'],
  ['the longest header value', { headers: { l: LONG_HEADER } }, 'long'],
  ['the longest query value', { path: `/?l=${LONG_QUERY}` }, 'long'],
  ['a header after 14 kB of others', { headers: { x: 'x'.repeat(14_000), role: 'a' } }, 'header'],
  ['a parameter after 2,000 others', { path: `/?${'r&'.repeat(2000)}role=a` }, 'query'],
  ['too many hops', { headers: { 'x-rendergate-hop': `${'1,'.repeat(21)}1` } }, 508],
])('a request with %s', async (_, ask, expected) => {
  expect(await outcome(ask)).toBe(expected);
});

test('a request that outgrows a small buffer is refused instead of missing its match', async () => {
  const conditions = { headers: [{ name: 'role', value: 'a' }], queryParams: [{ name: 'role', value: 'a' }] };
  // The conditional rule has no backend, so it answers 500.
  const route = httpRoute('shop', 'web', { rules: [{ matches: [conditions] }] });
  const small = await openGatewaySite([gatewayClass, gateway('shop', 'edge'), route], {
    global: { 'tune.bufsize': 16384 },
  });
  const statusOf = async (inQuery: number, inHeader: number): Promise<number> => {
    const path = `/${'!'.repeat(2000)}?${'x'.repeat(inQuery)}&role=a`;
    const headers = { x: 'x'.repeat(inHeader), role: 'a' };
    return (await small.ask('shop/edge', { host: 'a.test', path, headers })).status;
  };
  expect([await statusOf(1, 1), await statusOf(12_000, 1), await statusOf(1, 12_000)]).toEqual([500, 431, 431]);
}, 60_000);

test.each([
  ['b.a.test', 'b.a.test', 302],
  ['x.a.test', 'y.z.a.test', 302],
  ['x.a.test', 'b.a.test', 421],
  ['b.a.test', 'x.a.test', 421],
  ['x.a.test', 'broken.a.test', 421],
  ['b.a.test', 'other.test', 404],
])('SNI %s with Host %s gets %i', async (servername, host, status) => {
  const to = { host: '127.0.0.1', port: site.portOf('shop/edge', 443), agent: false, rejectUnauthorized: false };
  const [response] = (await once(get({ ...to, servername, headers: { host } }), 'response')) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(status);
});

async function seenAt(path: string, port?: number): Promise<Seen> {
  return JSON.parse((await site.ask('shop/edge', { host: 'a.test:1', path }, port)).text) as Seen;
}

test("the backend gets the listener's port and the unchanged Host", async () => {
  expect((await seenAt('/even', 8000)).headers).toMatchObject({ host: 'a.test:1', 'x-forwarded-port': '8000' });
});

test('weights divide the requests among up to 16 backends', async () => {
  const split: string[] = [];
  const even: string[] = [];
  for (let sent = 0; sent < 320; sent++) {
    split.push((await seenAt('/split')).origin);
    even.push((await seenAt('/even')).origin);
  }
  expect(new Set(even)).toEqual(new Set(WEIGHTED));
  expect(new Set(split)).toEqual(new Set(['w0', 'w2']));
  // Six standard deviations.
  expect(Math.abs(split.filter((origin) => origin === 'w2').length - 80)).toBeLessThan(47);
}, 60_000);
