// What an HTTPRoute needs to replace an Ingress, with a real HAProxy.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { ALL_ROWS, onRoutes } from '../../scripts/generate/annotations-page.js';
import { closeAtEnd } from '../support/cleanup.js';
import { startDnsServer } from '../support/dns-server.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { service, serviceWithPods } from '../support/objects.js';
import { until } from '../support/until.js';
import { openCluster } from './cluster.js';
import { backendRef, gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const NGINX = 'nginx.ingress.kubernetes.io';
const PERMITTED = { routeExternalNames: true, requireGrants: true, deniedNetworks: ['10.96.0.0/12'] };

function route(name: string, annotations: Record<string, string>, rule = prefixRule('/', 'web')): object {
  const entries = Object.entries(annotations).map(([key, value]) => [
    key.includes('/') ? key : `rendergate.dev/${key}`,
    value,
  ]);
  const spec = { hostnames: [`${name}.test`], rules: [rule] };
  return httpRoute('shop', name, spec, { annotations: Object.fromEntries(entries) });
}

function external(name: string, externalName: string): object {
  const spec = { type: 'ExternalName', externalName };
  return { apiVersion: 'v1', kind: 'Service', metadata: { namespace: 'shop', name }, spec };
}

const rewriting = (path: object): object => ({ type: 'URLRewrite', urlRewrite: { path } });
const setting = (value: string): object => ({
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name: 'X-Both', value }] },
});

function echo(): ReturnType<typeof createServer> {
  return createServer(({ url, headers, socket }, response) => {
    response.setHeader('location', 'http://internal/next').setHeader('set-cookie', 'id=1; Path=/internal');
    response.end(JSON.stringify({ url, headers, pod: socket.localPort }));
  });
}

describe('an HTTPRoute', () => {
  let site: LiveSite;
  let lastCheck: IncomingHttpHeaders | undefined;
  const ask = (name: string, path = '/', headers = {}) =>
    send({ host: `${name}.test`, path, headers }, site.ports.gateway);
  const received = async (...args: Parameters<typeof ask>) => JSON.parse((await ask(...args)).text);

  beforeAll(async () => {
    site = await LiveSite.create();
    const [externalPort] = await freePorts(1);
    const outside = echo().listen(externalPort, '127.0.0.8');
    outside.on('request', ({ url, headers }) => {
      if (url === '/check') lastCheck = headers;
    });
    closeAtEnd(() => outside.close().closeAllConnections());
    await once(outside, 'listening');
    const dns = await startDnsServer();
    dns.address = '127.0.0.8';
    const toOutside = (name: string): object => ({ backendRefs: [backendRef(name, { port: externalPort })] });
    const objects = [
      gatewayClass,
      gateway('shop', 'edge', [{ ...HTTP_LISTENER, port: site.ports.gateway }]),
      ...serviceWithPods('shop', 'web', [await listen(echo()), await listen(echo()), await listen(echo())]),
      ...service('billing', 'api', externalPort),
      external('out', 'out.example.com'),
      external('sneaky', 'api.billing.svc.cluster.local'),
      route('plain', {}),
      route('hashed', { 'upstream-hash-by': '$http_mcp_session_id' }),
      route('groups', { 'path-rewrite': '^/api/v[0-9]+/(.*) /\\1', 'deny-paths': '/admin' }),
      route(
        'both',
        { 'path-rewrite': '^/new/(.*) /\\1/last', 'request-headers': 'X-Uri: $request_uri\nX-Both: annotation' },
        prefixRule('/old', 'web', {
          filters: [rewriting({ type: 'ReplacePrefixMatch', replacePrefixMatch: '/new' }), setting('filter')],
        }),
      ),
      route('headers', {
        'response-headers': 'X-Host: $host',
        'proxy-headers': 'true',
        'header-names': 'hyphens',
        'proxy-redirect-from': 'http://internal/',
        'proxy-redirect-to': 'https://headers.test/',
        'proxy-cookie-path': '/internal /',
      }),
      route(
        'redirected',
        { 'auth-url': `http://127.0.0.8:${externalPort}/check`, 'proxy-headers': 'true', 'header-names': 'hyphens' },
        { filters: [{ type: 'RequestRedirect', requestRedirect: { hostname: 'moved.test' } }] },
      ),
      route('out', {}, toOutside('out')),
      route('sneaky', {}, toOutside('sneaky')),
    ];
    const destinations = { ...PERMITTED, exemptNetworks: ['127.0.0.8'] };
    await site.start(await site.render(objects, { destinations, nameservers: [`127.0.0.1:${dns.port}`] }));
  });

  it('keeps each client on its Pod with upstream-hash-by', async () => {
    const podsOf = async (name: string, client: number): Promise<number[]> => {
      const pods = new Set<number>();
      for (let sent = 0; sent < 4; sent++)
        pods.add((await received(name, '/', { 'mcp-session-id': `c${client}` })).pod);
      return [...pods];
    };
    const clients = await Promise.all(Array.from({ length: 20 }, (_, client) => podsOf('hashed', client)));

    expect(clients.filter((pods) => pods.length > 1)).toEqual([]);
    expect(new Set(clients.flat()).size).toBeGreaterThan(1);
    expect((await podsOf('plain', 0)).length).toBeGreaterThan(1);
  });

  it('fills in the groups of path-rewrite, and denies a denied path that results', async () => {
    expect((await received('groups', '/api/v2/users?page=2')).url).toBe('/users?page=2');
    expect((await ask('groups', '/api/v2/admin')).status).toBe(403);
  });

  it('applies path-rewrite after URLRewrite, and a header filter after request-headers', async () => {
    expect(await received('both', '/old/page')).toMatchObject({
      url: '/page/last',
      headers: { 'x-uri': '/old/page', 'x-both': 'filter' },
    });
  });

  it('changes headers as an Ingress does', async () => {
    const { headers, text } = await ask('headers', '/', { with_underscore: '1', 'x-forwarded-for': '192.0.2.1' });

    expect(headers).toMatchObject({
      'x-host': 'headers.test',
      location: 'https://headers.test/next',
      'set-cookie': ['id=1; Path=/'],
    });
    expect(JSON.parse(text).headers).toMatchObject({ 'x-scheme': 'http', 'x-original-forwarded-for': '192.0.2.1' });
    expect(text).not.toContain('with_underscore');
  });

  it('changes the headers for the authentication service of a rule that redirects', async () => {
    expect((await ask('redirected', '/', { 'x-scheme': 'forged', with_underscore: '1' })).status).toBe(302);
    expect(lastCheck).toMatchObject({ 'x-scheme': 'http' });
    expect(lastCheck).not.toHaveProperty('with_underscore');
  });

  it('reaches an ExternalName, but not one that leads into a namespace without a grant', async () => {
    await until(async () => (await ask('out')).status === 200, 30_000, 'the external server');
    expect((await ask('sneaky')).status).toBe(503);
  });
});

describe('a review of an HTTPRoute', () => {
  const base = [gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web', 80), external('out', 'example.com')];
  let cluster: Awaited<ReturnType<typeof openCluster>>;
  beforeAll(async () => {
    cluster = await openCluster(base);
  });
  const filtered = (filter: object): object => route('web', {}, prefixRule('/', 'web', { filters: [filter] }));
  const fullPath = (replaceFullPath: string): object =>
    filtered(rewriting({ type: 'ReplaceFullPath', replaceFullPath }));

  it.each<[string, object, RegExp]>([
    ['a group', fullPath('/$2'), /replaceFullPath: \$2 is sent as it is written.*path-rewrite/],
    ['a variable', filtered(setting('${remote_addr}')), /set\[0\]\.value: \$\{remote_addr\} is sent.*request-headers/],
    ["Envoy's variable", filtered(setting('for=%REQ(x-client)%')), /%REQ\(x-client\)% is sent.*request-headers/],
    ["Envoy's variable that starts like a byte", filtered(setting('%CEL(request.id)%')), /%CEL\(request.id\)% is sent/],
    ['an annotation with a field', route('web', { 'enable-cors': 'true' }), /use a CORS filter/],
    [
      "ingress-nginx's name",
      route('web', { [`${NGINX}/upstream-hash-by`]: '$host' }),
      /use rendergate.dev\/upstream-hash/,
    ],
    [
      'an ExternalName',
      route('web', {}, prefixRule('/', 'out')),
      /ask the operator for destinations.routeExternalNames/,
    ],
  ])('names the working form for %s', async (_title, object, fix) => {
    expect(await cluster.review(object)).toMatchObject({
      allowed: true,
      warnings: expect.arrayContaining([expect.stringMatching(fix)]),
    });
  });

  describe('with headers from an annotation and from a rule', () => {
    const large = (bytes: number): string => `X-Large: ${'a'.repeat(bytes)}`;
    const value = 'b'.repeat(4000);
    const ofResponse = { type: 'ResponseHeaderModifier', responseHeaderModifier: { set: [{ name: 'X-Both', value }] } };
    const reviewOf = (annotations: Record<string, string>, fields: object) =>
      cluster.review(route('web', annotations, prefixRule('/', 'web', fields)));

    it.each<[string, Record<string, string>, object]>([
      ['filters[0].requestHeaderModifier', { 'request-headers': large(3000) }, { filters: [setting(value)] }],
      ['filters[0].responseHeaderModifier', { 'response-headers': large(3000) }, { filters: [ofResponse] }],
      ['sessionPersistence', { 'response-headers': large(6000) }, { sessionPersistence: { sessionName: 'id' } }],
    ])('does not serve a rule whose %s no longer fits into the buffer', async (field, annotations, fields) => {
      const warnings = (await reviewOf(annotations, fields)).warnings.join(' ');

      expect(warnings).toContain(`spec.rules[0].${field}`);
      expect(warnings).toMatch(/adds \d+ bytes to a message together with the annotations for headers/);
    });

    it('counts requests and responses separately', async () => {
      const verdict = await reviewOf({ 'request-headers': large(3000) }, { filters: [ofResponse] });

      expect(verdict).toMatchObject({ allowed: true, warnings: [] });
    });
  });

  it.each([fullPath('/odata/$metadata'), filtered(setting('from $5'))])(
    'takes other text with "$" as text',
    async (object) => {
      expect(await cluster.review(object)).toMatchObject({ allowed: true, warnings: [] });
    },
  );
});

it('refuses ExternalNames for routes while a name could get around a ReferenceGrant', async () => {
  const site = await LiveSite.create();
  for (const lacking of [{ requireGrants: false }, { deniedNetworks: [] }]) {
    await expect(site.render([], { destinations: { ...PERMITTED, ...lacking } })).rejects.toThrow('ReferenceGrants');
  }
});

it('knows for each annotation what a route does', () => {
  expect(ALL_ROWS.map(onRoutes)).toContain('With routes, use a `CORS` filter.');
});
