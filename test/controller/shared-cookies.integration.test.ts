// One affinity cookie for several Services, or with the name of the application's own cookie.
import { createServer } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Listening, startServer } from '../support/listen.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { type Answer, openSite, type Site } from './site.js';

const pods: Listening[] = [];

beforeAll(async () => {
  for (let pod = 0; pod < 10; pod++) {
    const server = createServer((request, response) => {
      const cookie = request.headers['x-set-cookie'];
      if (cookie) response.setHeader('Set-Cookie', cookie);
      response.end(JSON.stringify({ pod, cookie: request.headers.cookie }));
    });
    pods.push(await startServer(server));
  }
});
afterAll(() => pods.forEach((pod) => pod.close()));

function serviceWith(name: string, members: number[]): object[] {
  const slices = members.map((pod) => {
    const [, slice] = service('a', name, pods[pod]?.port);
    return { ...slice, metadata: { ...(slice as { metadata: object }).metadata, name: `${name}-${pod}` } };
  });
  return [service('a', name)[0] ?? {}, ...slices];
}

function cluster(sockets: number[]): object[] {
  const paths = (host: string) => ({
    rules: [rule(host, ['Prefix', '/', 'pages'], ['Prefix', '/sockets', 'sockets'], ['Prefix', '/twin', 'twin'])],
  });
  const shared = { affinity: 'cookie', 'session-cookie-path': '/' };
  const canary = { rules: [rule('canary.test', ['Prefix', '/sockets', 'next'])] };
  return [
    ingressClass,
    ...serviceWith('pages', [0, 1, 2]),
    ...serviceWith('twin', [0, 1, 2]),
    ...serviceWith('sockets', sockets),
    ...serviceWith('next', [8, 9]),
    ingress('a', 'shared', paths('shared.test'), shared),
    ingress('a', 'apart', paths('apart.test'), { affinity: 'cookie' }),
    ingress('a', 'least', paths('least.test'), { ...shared, 'load-balance': 'leastconn' }),
    ingress('a', 'keyed', paths('keyed.test'), { ...shared, 'upstream-hash-by': '$request_uri' }),
    ingress('a', 'main', paths('canary.test'), shared),
    ingress('a', 'next', canary, { canary: 'true', 'canary-weight': '50' }),
  ];
}

const podOf = ({ text }: Answer): number => JSON.parse(text).pod;
const cookieOf = ({ headers }: Answer): string => headers['set-cookie']?.at(-1)?.split(';')[0] ?? '';

describe.each([true, false])('with backendProfiles %s', (backendProfiles) => {
  let site: Site;
  /** Pod 3 is gone, and Pods 6 and 7 are new. */
  let scaled: Site;
  beforeAll(async () => {
    site = await openSite(cluster([3, 4, 5]), [], {}, { backendProfiles });
    scaled = await openSite(cluster([4, 5, 6, 7]), [], {}, { backendProfiles });
  });
  afterAll(() => Promise.all([site.close(), scaled.close()]));

  const ask = (host: string, path: string, cookie?: string, proxy = site): Promise<Answer> =>
    proxy.ask({ host, path, headers: cookie === undefined ? {} : { cookie } });

  /** The Pods that several requests with one cookie reach. None of them gets a new cookie. */
  async function podsFor(host: string, cookie: string): Promise<number[]> {
    const reached = new Set<number>();
    for (let click = 0; click < 6; click++) {
      const answer = await ask(host, `/sockets/${click}`, cookie);
      expect([answer.headers['set-cookie'], answer.headers['cache-control']]).toEqual([undefined, undefined]);
      expect(JSON.parse(answer.text).cookie).toBe(cookie);
      reached.add(podOf(answer));
    }
    return [...reached];
  }

  it.each(['shared.test', 'keyed.test', 'canary.test'])("keeps another Service's cookie on %s", async (host) => {
    for (let visitor = 0; visitor < 6; visitor++) {
      const first = await ask(host, `/${visitor}`);
      expect(first.headers['cache-control']).toBe('private');
      expect(await podsFor(host, cookieOf(first))).toHaveLength(1);
      expect(podOf(await ask(host, '/', cookieOf(first)))).toBe(podOf(first));
    }
  });

  it.each([
    ['apart.test', [3, 4, 5]],
    ['canary.test', [3, 4, 5, 8, 9]],
  ])("spreads the application's own cookies over the Pods of %s", async (host, expected) => {
    const reached = new Set<number>();
    for (let visitor = 0; visitor < 1000 && reached.size < expected.length; visitor++) {
      const [pod = -1, ...others] = await podsFor(host, `INGRESSCOOKIE=login-${visitor}`);
      expect(others).toEqual([]);
      reached.add(pod);
    }
    expect([...reached].sort()).toEqual(expected);
  });

  it("passes the application's cookies to the client", async () => {
    const headersFor = async (headers: Record<string, string>) =>
      (await site.ask({ host: 'shared.test', headers })).headers['set-cookie'];
    expect(await headersFor({ 'x-set-cookie': 'INGRESSCOOKIE=login' })).toEqual(['INGRESSCOOKIE=login']);
    expect(await headersFor({ 'x-set-cookie': 'cart=1', cookie: 'INGRESSCOOKIE=login' })).toEqual([
      'cart=1',
      'rendergate-unused=; Max-Age=0',
    ]);
  });

  it.each([
    ['apart.test', 'Path=/sockets;'],
    ['least.test', 'Path=/;'],
  ])('sets a cookie for the second Service of %s', async (host, path) => {
    const second = await ask(host, '/sockets', cookieOf(await ask(host, '/')));
    expect(second.headers['set-cookie']).toEqual([expect.stringContaining(path)]);
    expect(await podsFor(host, cookieOf(second))).toEqual([podOf(second)]);
  });

  it('keeps a session on its Pod when others change, and gives a new cookie if the Pod is gone', async () => {
    const cookies = new Map<number, string>();
    for (let visitor = 0; visitor < 200 && cookies.size < 3; visitor++) {
      const answer = await ask('shared.test', '/sockets');
      cookies.set(podOf(answer), cookieOf(answer));
    }
    for (const pod of [4, 5]) {
      const cookie = cookies.get(pod) ?? '';
      // A browser can still have a cookie of an earlier release, which names no Service.
      for (const one of [cookie, cookie.replace(/\|.*/, '')])
        expect(podOf(await ask('shared.test', '/sockets', one, scaled))).toBe(pod);
    }
    const moved = await ask('shared.test', '/sockets', cookies.get(3), scaled);
    expect(cookieOf(moved)).toMatch(/^INGRESSCOOKIE=[0-9a-f]{16}\|svc-\d+$/);
    expect(podOf(await ask('shared.test', '/sockets', cookieOf(moved), scaled))).toBe(podOf(moved));
  });

  if (backendProfiles) {
    it('keeps a session on one Pod through two Services that both select it', async () => {
      for (let visitor = 0; visitor < 12; visitor++) {
        const first = await ask('shared.test', '/');
        expect(podOf(await ask('shared.test', '/twin', cookieOf(first)))).toBe(podOf(first));
      }
    });
  }
});
