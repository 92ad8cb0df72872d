import { once } from 'node:events';
import { connect, type IncomingHttpStatusHeader } from 'node:http2';
import { join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { developmentCertificate } from '../../src/server/development-certificate.js';
import type { IssuedCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import { freePorts } from '../support/free-ports.js';
import { makeScratch } from '../support/scratch.js';
import { ingress, ingressClass, rule, service, to } from '../support/objects.js';
import { startEndingOrigin, startOrigin, type Origin, type Seen } from './origin.js';
import { openSite, TRUSTED_PROXY, type Answer, type Ask, type Site } from './site.js';

/** Real requests through a real HAProxy that runs what the shipped configuration renders. */
const SERVICES = ['api', 'assets', 'exact', 'fallback', 'web', 'wild'] as const;
const BALANCES = [
  ...['roundrobin', 'static-rr', 'leastconn', 'first', 'source', 'random', 'random(3)', 'uri depth 3 whole'],
  ...['url_param userId', 'url_param user_1 check_post', 'hdr(X-User)', 'hdr(Host) use_domain_only'],
  ...['rdp-cookie', 'rdp-cookie(mstshash)', 'hash src', 'hash req.hdr(X-User),lower'],
];

const PODS = ['api', 'assets', 'exact', 'web'];

/** Where a Pod was that is gone. */
let deadPort: number;
let origins: Map<string, Origin>;
let site: Site;
const scratch = makeScratch();
const certificates = new Map<string, IssuedCertificate>();

beforeAll(async () => {
  origins = new Map(
    await Promise.all(SERVICES.map(async (name) => [name, await startOrigin(name)] as [string, Origin])),
  );
  origins.set('ending', await startEndingOrigin());
  [deadPort = 0] = await freePorts(1);
  for (const host of ['tls.example.com', 'other.example.com']) {
    certificates.set(host, await developmentCertificate(join(scratch.path, host), [host]));
  }
  site = await openSite([...cluster(), ...ingresses()], ['configBackend']);
}, 60_000);

afterAll(async () => {
  await site.close();
  for (const origin of origins.values()) origin.close();
  scratch.remove();
});

function cluster(): object[] {
  const services = [...origins].flatMap(([name, { port }]) => service('a', name, port));
  const secrets = [...certificates].map(([host, { cert, key }]) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: host, namespace: 'a' },
    type: 'kubernetes.io/tls',
    data: { 'tls.crt': base64(cert), 'tls.key': base64(key) },
  }));
  const several = [
    ...spread('all', PODS),
    ...spread('fewer', PODS.slice(1)),
    ...spread('late', ['web', 'dead']),
    ...spread('rolling', ['web', 'ending']),
  ];
  return [ingressClass, ...services, ...service('a', 'empty'), ...http3(), ...several, ...secrets];
}

/** A Service of several Pods. */
function spread(name: string, pods: readonly string[]): object[] {
  const [own] = service('a', name);
  const slices = pods.map((pod, at) => {
    const [, slice] = service('a', name, origins.get(pod)?.port ?? deadPort);
    return { ...slice, metadata: { ...(slice as { metadata: object }).metadata, name: `${name}-${at}` } };
  });
  return [own ?? {}, ...slices];
}

/** A Service with one number over UDP and TCP, as HTTP/3 needs it; each leads to a port of its own. */
function http3(): object[] {
  const [own, slice] = service('a', 'http3', origins.get('web')?.port);
  const ports = [
    { name: 'quic', port: 80, protocol: 'UDP' },
    { name: 'http', port: 80, protocol: 'TCP' },
  ];
  const endpointPorts = [{ name: 'quic', port: origins.get('api')?.port, protocol: 'UDP' }];
  return [
    { ...own, spec: { ports } },
    { ...slice, ports: [...endpointPorts, { name: 'http', port: origins.get('web')?.port, protocol: 'TCP' }] },
  ];
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const own = ingress.bind(undefined, 'a');

function annotated(name: string, annotations: Record<string, string>, service = 'web'): object {
  return own(name, { rules: [rule(`${name}.example.com`, ['Prefix', '/', service])] }, annotations);
}

function ingresses(): object[] {
  return [
    own('paths', {
      rules: [
        rule(
          'www.example.com',
          ['Prefix', '/', 'web'],
          ['Prefix', '/api', 'api'],
          ['Prefix', '/api/assets/', 'assets'],
          ['Exact', '/api/exact', 'exact'],
        ),
      ],
    }),
    own('wildcard', { rules: [rule('*.wild.example.com', ['Prefix', '/', 'wild'])] }),
    own('named-below-wildcard', { rules: [rule('named.wild.example.com', ['Exact', '/only', 'exact'])] }),
    own('any-host', { rules: [rule(undefined, ['Prefix', '/everywhere', 'assets'])] }),
    own('default', { defaultBackend: to('fallback') }),
    ...['tls.example.com', 'other.example.com'].map((host) =>
      own(host, { tls: [{ hosts: [host], secretName: host }], rules: [rule(host, ['Prefix', '/', 'web'])] }),
    ),
    annotated('redirected', { 'ssl-redirect': 'true' }),
    annotated('rewritten', { 'path-rewrite': '^/old(/.*)?$ /new\\1' }),
    annotated('stripped', { 'path-rewrite': '^/v1(.*) \\1' }),
    annotated('relative', { 'path-rewrite': 'new' }),
    annotated('escaped', { 'path-rewrite': '^/a%20b/(.*) /%20x/\\1' }),
    ...BALANCES.map((balance, at) => annotated(`balanced-${at}`, { 'load-balance': balance })),
    ...['all', 'fewer', 'late'].map((name) => annotated(name, { 'load-balance': 'hdr(X-User)' }, name)),
    annotated('limited', { 'rate-limit-rps': '2' }),
    annotated('closed', { 'allow-source-range': '192.0.2.0/24 2001:db8::/32' }),
    annotated('open', { 'allow-source-range': '192.0.2.0/24,127.0.0.0/8' }),
    own('spelled', {
      rules: [
        rule(
          'spelled.example.com',
          ['Prefix', '/', 'web'],
          ['Prefix', '/c+d', 'api'],
          ['Exact', '/a b/%C3%A9', 'exact'],
        ),
      ],
    }),
    ingress(
      'a',
      'guarded',
      { rules: [rule('spelled.example.com', ['Prefix', '/admin', 'web'])] },
      { 'allow-source-range': '192.0.2.0/24' },
    ),
    annotated('cors', { 'cors-allow-origin': 'https://app.example.com' }),
    annotated('cors-nowhere', { 'cors-allow-origin': 'https://app.example.com' }, 'empty'),
    annotated('small', { 'body-size-max': '10' }),
    annotated('raw', { 'config-backend': "http-request set-header X-Raw 'it is here'" }),
    annotated('nowhere', {}, 'empty'),
    annotated('http3', {}, 'http3'),
    annotated('rolling', {}, 'rolling'),
  ];
}

async function seen(ask: Ask): Promise<Seen> {
  const answer = await site.ask(ask);
  if (answer.status !== 200) throw new Error(`${answer.status}: ${answer.text}`);
  return JSON.parse(answer.text) as Seen;
}

const originOf = async (host: string, path?: string): Promise<string> =>
  (await seen({ host, ...(path === undefined ? {} : { path }) })).origin;
const statusOf = async (ask: Ask): Promise<number> => (await site.ask(ask)).status;

describe('routing by path', () => {
  it('is the same for all spellings of a path, so that nobody comes round the limits of a route', async () => {
    const long = 12_000;
    const expected = {
      403: [
        ...['/admin', '/%61dmin', '/%61%64min/x?y', '//admin', '/%2Fadmin//', '/admin%2fx'],
        ...[
          '/admin;x=y',
          '/;x/admin',
          '/\\admin',
          '/%5cadmin\\x',
          `${'/'.repeat(long)}admin`,
          `/admin/${'!'.repeat(long)}`,
        ],
      ],
      400: [
        ...['/./admin', '/x/../admin', '/x/%2e%2E/admin', '/admin/..', '/x/%2E', '/%zz', '/admin%'],
        ...['/x/..;/admin', '/x\\..\\admin', '/x%00/../admin', `/${'!'.repeat(long)}/../admin`],
      ],
      200: ['/', '/administrator', '/.well-known/x', '/x..y/...', '/%25zz', '/x?../admin'],
    };
    for (const [status, paths] of Object.entries(expected)) {
      const answers = paths.map((path) => statusOf({ host: 'spelled.example.com', path }));
      expect(await Promise.all(answers)).toEqual(paths.map(() => Number(status)));
    }
    for (const path of ['/c+d', '/c%2bd/x']) expect(await originOf('spelled.example.com', path)).toBe('api');
    for (const path of ['/a%20b/%c3%a9', '/%61%20b//%C3%A9']) {
      expect(await originOf('spelled.example.com', path)).toBe('exact');
      // The server gets what the client has written.
      expect((await seen({ host: 'spelled.example.com', path })).path).toBe(path);
    }
  });

  it('takes the longest prefix of whole elements, and an exact path before any prefix', async () => {
    const expected: Record<string, string> = {
      '/': 'web',
      '/apis': 'web',
      '/api': 'api',
      '/api/': 'api',
      '/api/x?y=/api/exact': 'api',
      '/api/assets': 'assets',
      '/api/assets/logo.png': 'assets',
      '/api/assetsx': 'api',
      '/api/exact': 'exact',
      '/api/exact/': 'api',
    };
    const found = await Promise.all(
      Object.keys(expected).map(async (path) => [path, await originOf('www.example.com', path)]),
    );
    expect(Object.fromEntries(found)).toEqual(expected);
  });

  it('gives a 503 where the Service has no endpoint', async () => {
    expect(await statusOf({ host: 'nowhere.example.com' })).toBe(503);
  });

  it('asks another Pod where one ends without an answer, but never sends a POST twice', async () => {
    const statuses = async (method: string): Promise<Set<number>> => {
      const asked = Array.from({ length: 8 }, () => statusOf({ host: 'rolling.example.com', method }));
      return new Set(await Promise.all(asked));
    };
    expect(await statuses('GET')).toEqual(new Set([200]));
    expect(await statuses('POST')).toEqual(new Set([200, 502]));
  });

  it('leads to the TCP port of a Service that has the same number over UDP', async () => {
    expect(await originOf('http3.example.com')).toBe('web');
  });
});

describe('routing by host', () => {
  it('knows a host whatever its case, port or final dot', async () => {
    for (const host of ['WWW.Example.COM', 'www.example.com:8080', 'www.example.com.']) {
      expect(await originOf(host, '/api')).toBe('api');
    }
  });

  it('takes a wildcard for one label only, and never for a host that has rules of its own', async () => {
    expect(await originOf('x.wild.example.com')).toBe('wild');
    expect(await originOf('x.y.wild.example.com')).toBe('fallback');
    expect(await originOf('named.wild.example.com', '/only')).toBe('exact');
    expect(await statusOf({ host: 'named.wild.example.com', path: '/else' })).toBe(404);
  });

  it('serves unknown hosts by the rules without a host, then by the default backend', async () => {
    expect(await originOf('unknown.example.org', '/everywhere/x')).toBe('assets');
    expect(await originOf('unknown.example.org', '/')).toBe('fallback');
  });
});

describe('TLS', () => {
  it('shows each host the certificate of its own Secret', async () => {
    for (const [host, { ca }] of certificates)
      expect((await seen({ host, ca })).headers['x-forwarded-proto']).toBe('https');
  });

  it('refuses the handshake for a host without a certificate', async () => {
    const ca = certificates.get('tls.example.com')?.ca ?? '';
    await expect(site.ask({ host: 'www.example.com', ca })).rejects.toThrow();
  });
});

describe('where a request comes from', () => {
  const told = {
    'x-forwarded-for': '192.0.2.1, 198.51.100.7',
    'x-forwarded-proto': 'https',
    'x-forwarded-host': 'shop.example.org',
  };

  it('is what HAProxy saw, whatever the client says', async () => {
    const lies = {
      'x-forwarded-port': '1',
      'X-Forwarded-Prefix': '/x',
      'x-real-ip': '192.0.2.1',
      forwarded: 'for=192.0.2.1',
    };
    const headers = { ...told, ...lies, x_forwarded_for: '192.0.2.1' };
    const { headers: got } = await seen({ host: 'www.example.com', headers });
    expect(
      Object.entries(got)
        .filter(([name]) => /forwarded|real/.test(name))
        .sort(),
    ).toEqual([
      ['x-forwarded-for', '127.0.0.1'],
      ['x-forwarded-host', 'www.example.com'],
      ['x-forwarded-port', '80'],
      ['x-forwarded-proto', 'http'],
      ['x-real-ip', '127.0.0.1'],
    ]);
  });

  it('is what trusted proxies say, and the client is who came to the first of them', async () => {
    const proxied = { from: TRUSTED_PROXY, headers: told };
    expect((await seen({ ...proxied, host: 'www.example.com' })).headers).toMatchObject({
      ...told,
      'x-forwarded-for': `${told['x-forwarded-for']}, ${TRUSTED_PROXY}`,
      'x-real-ip': '192.0.2.1',
    });
    expect(await statusOf({ ...proxied, host: 'closed.example.com' })).toBe(200);
    expect(await statusOf({ ...proxied, host: 'redirected.example.com' })).toBe(200);
    const unreadable = { 'x-forwarded-for': '192.0.2.1, unknown' };
    expect(await statusOf({ from: TRUSTED_PROXY, headers: unreadable, host: 'closed.example.com' })).toBe(403);
    const { headers } = await seen({ from: TRUSTED_PROXY, host: 'www.example.com' });
    expect([headers['x-forwarded-for'], headers['x-forwarded-proto']]).toEqual([TRUSTED_PROXY, 'http']);
    // Applications that take `_` for `-` would believe the client.
    const spelt = { x_real_ip: '192.0.2.9', 'x_forwarded-for': '192.0.2.9', x_other: 'stays' };
    const { headers: got } = await seen({ from: TRUSTED_PROXY, host: 'www.example.com', headers: spelt });
    expect(Object.keys(got).filter((name) => name.includes('_'))).toEqual(['x_other']);
  });
});

describe('annotations', () => {
  it('ssl-redirect sends plain requests to the same place over TLS', async () => {
    const { status, headers } = await site.ask({ host: 'redirected.example.com', path: '/a?b=c' });
    expect([status, headers.location]).toEqual([308, 'https://redirected.example.com/a?b=c']);
  });

  it('ssl-redirect leaves the questions by which the first certificate is proved, which come without TLS', async () => {
    const challenge = { host: 'redirected.example.com', path: '/.well-known/acme-challenge/token' };
    expect((await seen(challenge)).origin).toBe('web');
    const others = [
      '/x/.well-known/acme-challenge/token',
      '/.well-known/acme-challenge/../admin',
      '/.well-known/acme-challengex',
    ];
    const answers = others.map((path) => statusOf({ host: 'redirected.example.com', path }));
    expect(await Promise.all(answers)).toEqual([308, 400, 308]);
  });

  it('path-rewrite changes the path and leaves the query', async () => {
    expect((await seen({ host: 'rewritten.example.com', path: '/old/x/y?z=1' })).path).toBe('/new/x/y?z=1');
    const others = ['/old', '/old/', '//old//x?y=//z', '/older'].map((path) =>
      seen({ host: 'rewritten.example.com', path }),
    );
    expect((await Promise.all(others)).map(({ path }) => path)).toEqual(['/new', '/new/', '/new/x?y=//z', '/older']);
    expect((await seen({ host: 'escaped.example.com', path: '/a%20b/c' })).path).toBe('/%20x/c');
  });

  it('path-rewrite gives a whole path, whatever is left of it', async () => {
    const stripped = ['/v1?a=b', '/v1/x?a=b', '//x'].map((path) => seen({ host: 'stripped.example.com', path }));
    expect((await Promise.all(stripped)).map(({ path }) => path)).toEqual(['/?a=b', '/x?a=b', '/x']);
    expect((await seen({ host: 'relative.example.com', path: '/old?a=b' })).path).toBe('/new?a=b');
  });

  it('load-balance takes every algorithm with its words', async () => {
    const hosts = BALANCES.map((_, at) => `balanced-${at}.example.com`);
    expect(await Promise.all(hosts.map((host) => originOf(host)))).toEqual(hosts.map(() => 'web'));
  });

  it('load-balance by a hash moves only the users of a Pod that is gone, and serves them before its endpoint is', async () => {
    const users = Array.from({ length: 40 }, (_, at) => ({ 'x-user': `user-${at}` }));
    const podsOf = (name: string): Promise<string[]> =>
      Promise.all(users.map(async (headers) => (await seen({ host: `${name}.example.com`, headers })).origin));
    const before = await podsOf('all');
    const after = await podsOf('fewer');
    expect(after.filter((pod, at) => pod !== before[at])).toHaveLength(before.filter((pod) => pod === PODS[0]).length);
    expect(new Set(await podsOf('late'))).toEqual(new Set(['web']));
  });

  it('rate-limit-rps turns the surplus away with 429', async () => {
    const answers: Answer[] = [];
    for (let i = 0; i < 12; i++) answers.push(await site.ask({ host: 'limited.example.com' }));
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200, 429]));
  });

  it('allow-source-range lets only these networks in', async () => {
    expect(await statusOf({ host: 'closed.example.com' })).toBe(403);
    expect(await statusOf({ host: 'open.example.com' })).toBe(200);
  });

  it('cors-allow-origin sets the header, also where HAProxy itself answers', async () => {
    const answers = await Promise.all(
      ['cors', 'cors-nowhere'].map((name) => site.ask({ host: `${name}.example.com` })),
    );
    const origin = 'https://app.example.com';
    expect(answers.map(({ status, headers }) => [status, headers['access-control-allow-origin']])).toEqual([
      [200, origin],
      [503, origin],
    ]);
  });

  it('body-size-max refuses a larger body, with or without a length', async () => {
    const post = { host: 'small.example.com', method: 'POST' };
    expect(await statusOf({ ...post, body: '0123456789', headers: { 'content-length': '10' } })).toBe(200);
    expect(await statusOf({ ...post, body: '0123456789a', headers: { 'content-length': '11' } })).toBe(413);
    const headers = { 'transfer-encoding': 'chunked' };
    expect(await statusOf({ ...post, body: '0123456789', headers })).toBe(200);
    expect(await statusOf({ ...post, body: '0123456789a', headers })).toBe(413);
  });

  it('body-size-max lets requests without a body pass, whatever their method', async () => {
    expect(await statusOf({ host: 'small.example.com', method: 'POST' })).toBe(200);
  });

  it('body-size-max holds over HTTP/2, which has no transfer-encoding to tell a body by', async () => {
    const ca = certificates.get('tls.example.com')?.ca ?? '';
    const client = connect(`https://127.0.0.1:${site.https}`, { ca, servername: 'tls.example.com' });
    const post = async (body?: string, length?: Record<string, number>): Promise<number | undefined> => {
      const stream = client.request({ ':method': 'POST', ':authority': 'small.example.com', ...length });
      stream.end(body);
      const [headers] = (await once(stream, 'response')) as [IncomingHttpStatusHeader];
      return headers[':status'];
    };
    const answers = [
      post(),
      post('01'),
      post('0123456789a'),
      post('01', { 'content-length': 2 }),
      post('0123456789a', { 'content-length': 11 }),
    ];
    expect(await Promise.all(answers)).toEqual([200, 200, 413, 200, 413]);
    client.destroy();
  });

  it('config-backend takes raw lines into the backend', async () => {
    expect((await seen({ host: 'raw.example.com' })).headers['x-raw']).toBe('it is here');
  });
});
