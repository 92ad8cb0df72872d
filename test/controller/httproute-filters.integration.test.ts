import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { connect, createServer as createH2Server, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { createServer as createTlsServer } from 'node:https';
import type { Socket } from 'node:net';
import { json } from 'node:stream/consumers';

import { planBetween } from '../../src/dataplane/runtime/plan-update.js';
import { makeCa, sign } from '../support/client-pairs.js';
import { listen } from '../support/listen.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import {
  backendRef,
  gateway,
  type GatewayCluster,
  gatewayClass,
  type GatewaySite,
  HTTP_LISTENER,
  httpRoute,
  openCluster,
  openGatewaySite,
  prefixRule,
  referenceGrant,
} from './gateway-support.js';
import {
  cors,
  fullPath,
  pairs,
  prefixPath,
  redirect,
  requestHeaders,
  responseHeaders,
  rewrite,
} from './httproute-filters.js';
import { service, tlsSecret } from '../support/objects.js';
import type { Seen } from './origin.js';
import { type Answer, type Ask, TRUSTED_PROXY } from './site.js';

const LITERALS = {
  'x-text': `100% %[src] %ci "a"  'b' $HOME \${HOME} \\x0d\\1 #c\td`,
  "%x-!#$&'*+.^_`|~": 'if',
  'x-empty': '',
  'x-brace': '{',
};
const LARGE = { 'x-a': 'a'.repeat(4096), 'x-b': 'b'.repeat(2000) };
const CHANGES = { set: pairs({ 'X-Set': 'new' }), add: pairs({ 'X-Add': 'new' }), remove: ['X-Remove', 'Server'] };
const OLD = { 'x-set': 'old', 'x-add': 'old', 'x-remove': 'old', server: 'old' };
const FORWARDED = ['x-forwarded-for', 'x-real-ip', 'x-forwarded-host', 'x-forwarded-proto', 'x-forwarded-port'];
const CONNECTION_HEADERS = { Connection: 'x-rendergate-hop', 'Transfer-Encoding': 'gzip', Upgrade: 'websocket' };
const DEEP = '/d'.repeat(100);
const ANY = { allowOrigins: ['*'], allowMethods: ['*'], allowHeaders: ['*'], exposeHeaders: ['*'] };

const both = (changes: object): object[] => [requestHeaders(changes), responseHeaders(changes)];
const filtered = (path: string, ...filters: object[]): object => prefixRule(path, 'web', { filters });
const redirected = (path: string, settings: object, ...more: object[]): object =>
  prefixRule(path, '', { filters: [redirect(settings), ...more], backendRefs: [] });

const FILTER_RULES = [
  filtered('/headers', ...both(CHANGES)),
  filtered('/forwarded-remove', requestHeaders({ remove: FORWARDED })),
  filtered('/forwarded-add', requestHeaders({ add: FORWARDED.map((name) => ({ name, value: 'new' })) })),
  filtered('/forwarded-set', requestHeaders({ set: FORWARDED.map((name) => ({ name, value: 'new' })) })),
  filtered('/large', ...both({ set: pairs(LARGE) })),
  prefixRule('/ref', 'web', {
    filters: [...both(CHANGES), rewrite({ hostname: 'rule.test', ...prefixPath('/rule') })],
    backendRefs: [
      backendRef('web', { filters: [...both({ add: pairs({ 'x-set': 'ref' }) }), rewrite(prefixPath('/own'))] }),
    ],
  }),
  filtered('/', rewrite(prefixPath('/root'))),
  filtered('/a/b/', rewrite(prefixPath('/new/'))),
  filtered(DEEP, rewrite(prefixPath('/deep'))),
  filtered('/strip', rewrite(prefixPath(''))),
  filtered('/full', rewrite(fullPath("/a b%20%[src]'$x\\1?é"))),
  redirected('/same', {}, responseHeaders(CHANGES)),
  redirected('/secure', { scheme: 'https', statusCode: 301 }),
  redirected('/port', { port: 443, statusCode: 303 }),
  redirected('/all', { scheme: 'http', hostname: 'b.test', port: 81, statusCode: 307, ...fullPath('@c.test') }),
  redirected('/up', { statusCode: 308, ...prefixPath('/') }),
  prefixRule('/timeout', 'web', { timeouts: { request: '100ms' } }),
  prefixRule('/attempt', 'web', { timeouts: { request: '0s', backendRequest: '100ms' } }),
  prefixRule('/unlimited', 'web', { timeouts: { request: '0s' } }),
  filtered(
    '/cors',
    cors({
      allowOrigins: ['https://a.test:443', 'https://*.b.test', 'http://*:81'],
      allowMethods: ['PUT', 'GET'],
      allowHeaders: ['x-%a'],
      exposeHeaders: ['x-set'],
      maxAge: 60,
    }),
  ),
  filtered('/cors-any', cors(ANY)),
  filtered('/cors-credentials', cors({ ...ANY, allowCredentials: true })),
  filtered('/cors-none', cors({})),
];
const routesOf = (rules: object[]): object[] => rules.map((rule, at) => httpRoute('shop', `r${at}`, { rules: [rule] }));

function serviceWith(namespace: string, name: string, port: number, appProtocol: string): object[] {
  const [own, ...slices] = service(namespace, name, port);
  return [{ ...own, spec: { clusterIP: 'None', ports: [{ name: 'http', port: 80, appProtocol }] } }, ...slices];
}

function echo(incoming: IncomingMessage | Http2ServerRequest, response: ServerResponse | Http2ServerResponse): void {
  const { url: path = '', headers, httpVersion } = incoming;
  if (path.endsWith('/hang')) return;
  for (const [name, value] of Object.entries({ ...OLD, 'access-control-allow-origin': '*' }))
    response.setHeader(name, value);
  const seen = JSON.stringify({ origin: httpVersion, path, headers });
  incoming.resume().once('end', () => response.end(seen.padEnd(Number(headers['content-length'] ?? 0))));
}

describe('traffic', () => {
  let site: GatewaySite;
  let ca: string;

  beforeAll(async () => {
    const issuer = await makeCa('issuer');
    const pair = await sign(issuer, { names: ['a.test'], usage: 'serverAuth' });
    ca = issuer.cert;
    const web = await listen(
      createServer(echo).on('upgrade', (_, socket) => {
        const accept = 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
        socket.write(
          `HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`,
        );
        socket.on('error', () => socket.destroy()).pipe(socket);
      }),
    );
    const https = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
    const objects = [
      gatewayClass,
      gateway('shop', 'edge', [HTTP_LISTENER, { ...HTTP_LISTENER, name: 'other', port: 8080 }, https]),
      tlsSecret('shop/tls', pair),
      ...serviceWith('shop', 'web', web, 'kubernetes.io/ws'),
      ...serviceWith('shop', 'tls', await listen(createTlsServer(pair, echo)), 'kubernetes.io/wss'),
      ...serviceWith('shop', 'unknown', web, 'example.com/tls'),
      ...serviceWith('other', 'web', await listen(createH2Server(echo)), 'kubernetes.io/h2c'),
      ...service('shop', 'empty'),
      {
        ...service('shop', 'external')[0],
        spec: { type: 'ExternalName', externalName: 'web.test', ports: [{ port: 80 }] },
      },
      referenceGrant('other', 'shop', { kind: 'HTTPRoute', namespace: 'shop' }, { kind: 'Service' }),
      ...routesOf([
        ...FILTER_RULES,
        filtered('/events', ...both({ set: pairs(CONNECTION_HEADERS), add: pairs({ 'x-add': 'new' }) })),
        filtered('/literals', ...both({ set: pairs(LITERALS) })),
        ...['tls', 'unknown', 'empty', 'external', 'missing'].map((name) => prefixRule(`/${name}`, name)),
        prefixRule('/h2c', '', {
          filters: [rewrite({ hostname: 'b.test', ...prefixPath('/') })],
          backendRefs: [backendRef('web', { namespace: 'other' })],
        }),
        filtered('/auth', { type: 'ExternalAuth' }),
      ]),
    ];
    site = await openGatewaySite(objects, { trustedProxies: [TRUSTED_PROXY] });
  }, 60_000);

  const ask = (path: string, more: Partial<Ask> = {}, port?: number): Promise<Answer> =>
    site.ask('shop/edge', { host: 'a.test', path, ...more }, port);
  const seen = ({ text }: Answer): Seen => JSON.parse(text) as Seen;
  const bothHeaders = (answer: Answer): object[] => [seen(answer).headers, answer.headers];

  test.each(
    Object.entries({
      tls: 200,
      unlimited: 200,
      empty: 503,
      missing: 500,
      external: 500,
      unknown: 500,
      auth: 500,
      'timeout/hang': 504,
      'attempt/hang': 504,
    }),
  )('/%s answers %d', async (path, status) => {
    expect((await ask(`/${path}`)).status).toBe(status);
  });

  test('sets, adds and removes headers', async () => {
    for (const headers of bothHeaders(await ask('/headers', { headers: OLD }))) {
      expect(headers).toMatchObject({ 'x-set': 'new', 'x-add': 'old, new' });
      expect(headers).not.toHaveProperty('x-remove');
      expect(headers).not.toHaveProperty('server');
    }
    expect((await ask('/same')).headers['x-set']).toBe('new');
  });

  test.each([undefined, TRUSTED_PROXY])('changes the forwarded headers of a request from %s', async (from) => {
    const forwarded = async (path: string): Promise<unknown[]> => {
      const { headers } = seen(await ask(path, { ...(from && { from }), headers: { 'x-forwarded-for': '192.0.2.1' } }));
      return FORWARDED.map((name) => headers[name]);
    };
    const unchanged = await forwarded('/headers');
    expect(unchanged[0]).toBe(from ? `192.0.2.1, ${from}` : '127.0.0.1');
    expect(await forwarded('/forwarded-add')).toEqual(unchanged.map((value) => `${String(value)}, new`));
    expect(await forwarded('/forwarded-set')).toEqual(FORWARDED.map(() => 'new'));
    expect(await forwarded('/forwarded-remove')).toEqual(FORWARDED.map(() => undefined));
  });

  test('ignores connection headers, and applies the rest of the filter', async () => {
    const answer = await ask('/events');
    expect(bothHeaders(answer)).toMatchObject([{ 'x-add': 'new', 'x-rendergate-hop': '1' }, { 'x-add': 'old, new' }]);
    for (const headers of bothHeaders(answer)) expect(headers).not.toHaveProperty('upgrade');
  });

  test('keeps names and values as text', async () => {
    expect(bothHeaders(await ask('/literals'))).toMatchObject([LITERALS, LITERALS]);
  });

  test('adds large headers to messages that fill the buffer', async () => {
    const answer = await ask('/large', { method: 'POST', body: 'x'.repeat(60_000) });
    expect(bothHeaders(answer)).toMatchObject([LARGE, LARGE]);
  });

  test('applies the filters of a backendRef after those of the rule', async () => {
    const answer = await ask('/ref/x');
    expect(seen(answer)).toMatchObject({ path: '/own/x', headers: { host: 'rule.test', 'x-set': 'new, ref' } });
    expect(answer.headers['x-set']).toBe('new, ref');
  });

  test.each([
    ['/', '/root/'],
    ['/x/y?q', '/root/x/y?q'],
    ['/a/b', '/new'],
    ['/a/b/', '/new/'],
    ['/a/b/c%2Fd%20e+%3F//f;g?h=%26/a/b', '/new/c%2Fd%20e+%3F//f;g?h=%26/a/b'],
    ['//%61;x/;y\\%62%3Bz/%63', '/new%3Bz/%63'],
    ['/a%2fb%5Cc', '/new%5Cc'],
    ['/strip?q', '/?q'],
    ['/strip/', '/'],
    ['/strip//b.test', '//b.test'],
    ['/full/x?q', "/a%20b%20%25%5Bsrc%5D'$x%5C1%3F%C3%A9?q"],
  ])('rewrites %s to %s', async (path, rewritten) => {
    expect(seen(await ask(path)).path).toBe(rewritten);
  });

  test('rewrites the longest prefix', async () => {
    expect(seen(await ask(`${DEEP}/d`)).path).toBe('/deep/d');
  });

  test('a path cannot leave the new prefix', async () => {
    for (const path of ['/a/b/../x', '/a/b/%2e%2e/x', '/a/b%00/../x', '/a/b/%00/../../x']) {
      expect([path, (await ask(path)).status]).toEqual([path, 400]);
    }
  });

  test.each([
    [80, '/same/%2F?a=%20', 302, 'http://a.test/same/%2F?a=%20'],
    [8080, '/same', 302, 'http://a.test:8080/same'],
    [443, '/same', 302, 'https://a.test/same'],
    [8080, '/secure', 301, 'https://a.test/secure'],
    [80, '/port', 303, 'http://a.test:443/port'],
    [443, '/port', 303, 'https://a.test/port'],
    [443, '/all/x?q', 307, 'http://b.test:81/@c.test?q'],
    [80, '/up//b.test?q', 308, 'http://a.test//b.test?q'],
  ])('port %d redirects %s', async (port, path, status, location) => {
    expect(await ask(path, port === 443 ? { ca } : {}, port)).toMatchObject({ status, headers: { location } });
  });

  test('takes only a host from Host, and the scheme only from a trusted proxy', async () => {
    const location = async (more: Partial<Ask>) => (await ask('/same', more)).headers.location;
    const headers = { 'x-forwarded-proto': 'https' };
    expect(await location({ host: '[::1]:99' })).toBe('http://[::1]/same');
    expect(await location({ host: 'b.test/.a.test' })).toBeUndefined();
    expect(await location({ headers })).toBe('http://a.test/same');
    expect(await location({ headers, from: TRUSTED_PROXY })).toBe('https://a.test/same');
  });

  async function corsOf(path: string, origin: string, preflight?: Record<string, string>): Promise<object> {
    const answer = await ask(path, { method: 'OPTIONS', headers: { origin, ...preflight } });
    expect(answer.status).toBe(preflight ? 204 : 200);
    const headers = Object.entries(answer.headers).filter(([name]) => name.startsWith('access-control-'));
    return Object.fromEntries(headers.map(([name, value]) => [name.replace(/^access-control-(allow-)?/, ''), value]));
  }
  const PUT = { 'access-control-request-method': 'PUT' };

  test.each(['https://a.test', 'https://x.y.b.test', 'http://c.test:81'])('CORS allows %s', async (origin) => {
    const always = { origin, 'expose-headers': 'x-set' };
    expect(await corsOf('/cors', origin)).toEqual(always);
    expect(await corsOf('/cors', origin, PUT)).toEqual({
      ...always,
      methods: 'PUT, GET',
      headers: 'x-%a',
      'max-age': '60',
    });
    expect(await corsOf('/cors-none', origin, PUT)).toEqual({});
  });

  test.each(['http://a.test', 'https://b.test', 'https://x.b.test.c.test', 'null'])(
    'CORS does not allow %s',
    async (origin) => {
      expect(await corsOf('/cors', origin)).toEqual({});
      expect(await corsOf('/cors', origin, PUT)).toEqual({});
      expect((await ask('/cors', { headers: { origin } })).headers.vary).toBe('Origin');
    },
  );

  test('CORS sends no wildcard with credentials', async () => {
    const origin = 'https://c.test';
    expect(await corsOf('/cors-any', origin, PUT)).toEqual({
      origin: '*',
      methods: 'PUT',
      'expose-headers': '*',
      'max-age': '5',
    });
    expect(
      await corsOf('/cors-credentials', origin, { ...PUT, 'access-control-request-headers': 'a, b' }),
    ).toMatchObject({ origin, credentials: 'true', methods: 'PUT', headers: 'a, b' });
    expect(await corsOf('/cors-credentials', origin)).toEqual({
      origin,
      credentials: 'true',
      'expose-headers': expect.stringContaining('x-set,x-add'),
    });
  });

  test('rewrites HTTP/2 requests for an h2c Service in another namespace', async () => {
    const session = connect(`http://127.0.0.1:${site.portOf('shop/edge')}`);
    const body = await json(session.request({ ':path': '/h2c/x?q' })).finally(() => session.close());
    expect(body).toMatchObject({ origin: '2.0', path: '/x?q', headers: { ':authority': 'b.test' } });
  });

  test('upgrades to WebSocket', async () => {
    const headers = { connection: 'upgrade', upgrade: 'websocket', 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==' };
    const sent = request({ host: '127.0.0.1', port: site.portOf('shop/edge'), path: '/headers', headers }).end();
    const [, socket] = (await once(sent, 'upgrade')) as [IncomingMessage, Socket];
    socket.write('ping');
    expect(String(await once(socket, 'data'))).toBe('ping');
    socket.destroy();
  });
});

describe('changes', () => {
  const route = (path: string): object =>
    httpRoute('shop', 'web', { rules: [filtered(path, rewrite(prefixPath('/new')))] });
  const checker = new ScriptedChecker(() => PASSED);
  let cluster: GatewayCluster;
  beforeAll(async () => {
    cluster = await openCluster(
      [gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web', 8001), route('/old')],
      {},
      checker,
    );
  }, 60_000);

  test('every filter gets a scoped check', async () => {
    for (const object of routesOf(FILTER_RULES)) {
      const looksLikeGroup = JSON.stringify(object).includes('$x\\\\1');
      const warnings = looksLikeGroup ? [expect.stringContaining('is sent as it is written')] : [];
      if (JSON.stringify(object).includes('"/same"')) warnings.push(expect.stringContaining('requests loop'));
      expect(await cluster.review(object)).toMatchObject({ allowed: true, warnings });
      expect(checker.seen.splice(0).at(-1)?.plan).toMatchObject({ scope: 'change' });
    }
  });

  test('a new prefix and new endpoints need no reload', async () => {
    const before = await cluster.files();
    await cluster.store(route('/other/prefix'), ...service('shop', 'web', 8002));
    const { reload, commands } = planBetween(before, await cluster.files());
    expect(reload).toBeUndefined();
    expect(commands.map(({ verb }) => verb)).toContain('add server');
  });

  test('a route with too many endpoints uses some of them, with a warning', async () => {
    const [own = {}, slice] = service('shop', 'big', 8001);
    const endpoints = Array.from({ length: 501 }, (_, at) => ({ addresses: [`127.1.${at >> 8}.${at & 255}`] }));
    await cluster.store(own, { ...slice, endpoints });
    const rules = Array.from({ length: 10 }, (_, at) =>
      prefixRule(`/${at}`, 'big', { timeouts: { request: `${at}s` } }),
    );
    const big = httpRoute('shop', 'big', { rules });
    expect(await cluster.review(big)).toMatchObject({ allowed: true, warnings: [expect.stringContaining('uses 500')] });
    await cluster.store(big);
    expect((await cluster.files()).get('haproxy.cfg')?.match(/server 127\.1\./g)).toHaveLength(5000);
  });
});
