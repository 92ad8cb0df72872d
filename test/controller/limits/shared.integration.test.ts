import { createServer } from 'node:http';
import { request } from 'node:https';
import { connect } from 'node:net';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { rotated, tlsOf } from '../../../src/dataplane/stream/credentials.js';
import { listen } from '../../support/listen.js';
import { ingress, ingressClass, rule, secret, service } from '../../support/objects.js';
import { eventually } from '../../support/until.js';
import { gateway, gatewayClass, httpRoute, namespaceObject, prefixRule } from '../gateway-objects.js';
import { bearer, jwksOf, makeKey, OWN_KEYS, tokenOf } from '../jwt/tokens.js';
import { Fleet, type Reply } from './fleet.js';

/** Five requests, and then one a minute. */
const FIVE = { 'rate-limit-key-rpm': '1', 'rate-limit-burst-multiplier': '5' };
const BY_HEADER = { ...FIVE, 'rate-limit-key': 'header:X-Api-Key' };
const SHARED = { 'rate-limit-shared': 'true' };
/** The open questions of one namespace, in a proxy with two threads. */
const MAX_OPEN = 2 * 8;
const signer = makeKey('ES256', 'one');

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const passed = (replies: Reply[]): number => replies.filter(({ status }) => status === 200).length;
const api = (name: string, annotations: Record<string, string>, namespace = 'shop'): object =>
  ingress(namespace, name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] }, annotations);

async function inTurn(count: number, send: (turn: number) => Promise<Reply>): Promise<Reply[]> {
  const replies: Reply[] = [];
  for (const turn of range(count)) replies.push(await send(turn));
  return replies;
}

async function objectsOf(): Promise<object[]> {
  const port = await listen(createServer((_, response) => response.end()));
  const byAddress = { 'rate-limit-rpm': '1', 'rate-limit-burst-multiplier': '5' };
  return [
    ...[ingressClass, ...service('shop', 'web', port), ...service('blog', 'web', port)],
    secret('shop/keys', { 'jwks.json': jwksOf(signer) }),
    api('local', BY_HEADER),
    api('shared', { ...BY_HEADER, ...SHARED, 'limit-exempt-source-range': '127.0.0.7' }),
    api('address', { ...byAddress, ...SHARED }),
    api('claim', { ...FIVE, ...SHARED, ...OWN_KEYS, 'rate-limit-key': 'claim:sub' }),
    api('both', { ...BY_HEADER, ...SHARED, ...OWN_KEYS, 'rate-limit-rpm': '2' }),
    api('blog', BY_HEADER, 'blog'),
    ...service('busy', 'web', port),
    api('busy', { ...BY_HEADER, ...SHARED }, 'busy'),
  ];
}

/** Waits until each proxy has found all owners up, which those that started first have not. */
async function ownersUp(fleet: Fleet): Promise<void> {
  await eventually(async () => {
    for (const { site } of fleet.proxies) {
      const states = await site.ask('@1 show stat limit-owners 4 -1');
      expect(states.match(/^limit-owners,.*,UP,/gm)).toHaveLength(fleet.proxies.length);
    }
  });
}

describe('rate limits of three proxies', () => {
  let fleet: Fleet;
  const withKey = (host: string, key: string | string[], turn = 0, localAddress = '127.0.0.1'): Promise<Reply> =>
    fleet.at(turn).get(`${host}.test`, { 'x-api-key': key }, { localAddress });
  const numberIn = async (command: string, pattern: RegExp): Promise<number> =>
    Number(pattern.exec(await fleet.at(0).site.ask(`@1 ${command}`))?.[1]);
  const open = (): Promise<number> => numberIn('show stat limit-owners 2 -1', /,BACKEND,\d+,\d+,(\d+)/);
  const counters = (): Promise<number> => numberIn('show table limits-of-busy data.conn_cur gt 9', /used: ?(\d+)/);

  beforeAll(async () => {
    // A loaded machine must not turn an answer into a fallback.
    fleet = await Fleet.start(3, await objectsOf(), { timeoutMs: 5000 });
    await ownersUp(fleet);
  });

  it('counts each key in each proxy, unless the limit is shared', async () => {
    expect(passed(await inTurn(30, (turn) => withKey('local', 'a', turn)))).toBe(15);
    expect(passed(await inTurn(30, (turn) => withKey('shared', 'a', turn)))).toBe(5);
    expect(passed(await inTurn(30, (turn) => withKey('shared', 'b', turn)))).toBe(5);
    expect(passed(await inTurn(30, (turn) => fleet.at(turn).get('address.test')))).toBe(5);
  });

  it('is exact in parallel bursts', async () => {
    for (const user of range(10))
      expect(passed(await Promise.all(range(60).map((turn) => withKey('shared', `burst-${user}`, turn))))).toBe(5);
    expect(await Promise.all(fleet.proxies.map((proxy) => proxy.fallbacks()))).toEqual([0, 0, 0]);
  });

  it("bounds a namespace's open questions, asks those of others, and counts the requests that had to wait", async () => {
    const proxy = fleet.at(0);
    const frozen = fleet.at(1);
    frozen.signal('SIGSTOP');
    const replies = range(300).map((user) => withKey('busy', `many-${user}`));
    try {
      await eventually(async () => expect(await counters()).toBeGreaterThanOrEqual(300));
      expect(await open()).toBeLessThanOrEqual(MAX_OPEN);
      replies.push(...range(100).map((user) => withKey('shared', `beside-${user}`)));
      await eventually(async () => expect(await open()).toBeGreaterThan(MAX_OPEN));
    } finally {
      frozen.signal('SIGCONT');
    }
    expect(passed(await Promise.all(replies))).toBe(400);
    expect(await proxy.fallbacks()).toBe(0);
    await ownersUp(fleet);
  });

  it('gets back the turns of clients that have left', async () => {
    const proxy = fleet.at(0);
    const frozen = fleet.at(1);
    frozen.signal('SIGSTOP');
    // About a quarter of the keys belong to the frozen proxy, and each thread must get eight of those.
    const clients = range(400).map(() => connect(proxy.site.ports.http, '127.0.0.1'));
    try {
      for (const [user, client] of clients.entries())
        client.write(`GET / HTTP/1.1\r\nHost: busy.test\r\nX-Api-Key: gone-${user}\r\n\r\n`);
      await eventually(async () => expect(await open()).toBe(MAX_OPEN));
      for (const client of clients) client.resetAndDestroy();
    } finally {
      frozen.signal('SIGCONT');
    }
    expect((await withKey('busy', 'stays')).status).toBe(200);
    // Those that were waiting for a turn still ask their questions.
    await eventually(async () => expect(await proxy.site.ask('@1 show sess')).not.toContain(' be=busy_'));
    expect(await proxy.fallbacks()).toBe(0);
    await ownersUp(fleet);
  });

  it('tells a refused client when to come back, whoever refuses it', async () => {
    const replies = await inTurn(12, (turn) => withKey('shared', 'waits', turn));
    for (const { status, headers } of replies.slice(5)) {
      expect(status).toBe(429);
      expect(Number(headers['retry-after'])).toBeGreaterThan(30);
      expect(Number(headers['retry-after'])).toBeLessThanOrEqual(60);
    }
    expect(replies[0]?.headers).not.toHaveProperty('retry-after');
  });

  it('refuses a flood without asking the owner', async () => {
    const questions = async (): Promise<string | undefined> =>
      /^limit-owners,BACKEND,(?:[^,]*,){5}(\d+)/m.exec(
        await fleet.at(0).site.ask('@1 show stat limit-owners 2 -1'),
      )?.[1];
    await inTurn(6, () => withKey('shared', 'flood'));
    const before = await questions();
    expect(passed(await inTurn(50, () => withKey('shared', 'flood')))).toBe(0);
    expect([before, await questions()]).toEqual([expect.any(String), before]);
  });

  it('counts a missing, empty or repeated header under the address, which no key can name', async () => {
    const keys = [[], '', ['real', 'invented']];
    expect(passed(await inTurn(30, (turn) => withKey('shared', keys[turn % 3] ?? '', 0, '127.0.0.3')))).toBe(5);
    expect((await withKey('shared', [], 0, '127.0.0.4')).status).toBe(200);
    expect((await withKey('shared', '127.0.0.3')).status).toBe(200);
  });

  it('does not count an exempt address', async () => {
    expect(passed(await inTurn(20, (turn) => withKey('shared', 'office', turn, '127.0.0.7')))).toBe(20);
    expect((await withKey('shared', 'office')).status).toBe(200);
  });

  it('counts only verified claims', async () => {
    const as = (token: string) => (turn: number) => fleet.at(turn).get('claim.test', bearer(token));
    const forged = await inTurn(10, as(tokenOf(makeKey('ES256', 'one'), { sub: 'ann' })));
    expect(forged.map(({ status }) => status)).toEqual(Array(10).fill(401));
    expect(passed(await inTurn(20, (turn) => as(tokenOf(signer, { sub: 'ann', jti: turn }))(turn)))).toBe(5);
    expect(passed(await inTurn(20, as(tokenOf(signer, { sub: 'bob' }))))).toBe(5);
  });

  it('limits an address before authentication, and a key after it', async () => {
    const guesses = await inTurn(12, (turn) => withKey('both', 'a', turn, '127.0.0.5'));
    expect(guesses.map(({ status }) => status)).toEqual([...Array<number>(10).fill(401), 429, 429]);
    const headers = { ...bearer(tokenOf(signer)), 'x-api-key': 'a' };
    expect(passed(await inTurn(9, (turn) => fleet.at(turn).get('both.test', headers)))).toBe(5);
  });

  it("keeps a namespace's counters in a table that no other namespace fills", async () => {
    const used = async (table: string): Promise<number> =>
      Number(/used: ?(\d+)/.exec(await fleet.at(0).site.ask(`@1 show table ${table} data.conn_cur gt 9`))?.[1]);
    const tables = ['limits-of-shop', 'limits-10s', 'limits-10m'];
    const before = await Promise.all(tables.map(used));
    await inTurn(100, (turn) => withKey('blog', `invented-${turn}`));
    expect(await used('limits-of-blog')).toBe(100);
    expect(await Promise.all(tables.map(used))).toEqual(before);
  });

  it('logs no key', async () => {
    await inTurn(7, () => withKey('shared', 'top-secret-key'));
    const { master } = fleet.at(0).site;
    await eventually(() => expect(master.printed()).toContain(' 429 '));
    expect(master.printed() + master.said()).not.toContain('top-secret-key');
  });

  it("answers only a client with the proxies' certificate", async () => {
    const statusWith = (credentials: object): Promise<number | undefined> =>
      new Promise((resolve) => {
        const owner = { host: fleet.at(0).address, port: fleet.port, path: '/shop/1/1/0/0/0/0' };
        request({ ...owner, ...credentials, headers: { counter: 'x' }, rejectUnauthorized: false, agent: false })
          .on('response', (response) => resolve(response.resume().statusCode))
          .on('error', () => resolve(undefined))
          .end();
      });
    expect(await statusWith(fleet.generations[0].proxy ?? {})).toBe(204);
    expect(await statusWith(tlsOf(fleet.generations, 'follower'))).toBeUndefined();
    expect(await statusWith({})).toBeUndefined();
  });

  it('keeps counting while the proxies are one rotation of their certificate apart', async () => {
    fleet.generations = await rotated(fleet.generations);
    await fleet.publish();
    fleet.generations = await rotated(fleet.generations);
    await fleet.at(0).site.deploy(await fleet.render(fleet.at(0)));
    await ownersUp(fleet);
    for (const user of range(10))
      expect(passed(await inTurn(12, (turn) => withKey('shared', `rotated-${user}`, turn)))).toBe(5);
    await fleet.publish();
  });

  // The new proxy stops when this test ends.
  it('lets a proxy join without a reload, and the new owner continues the counts', async () => {
    const users = range(20).map((user) => `join-${user}`);
    for (const user of users) await inTurn(3, () => withKey('shared', user));
    expect(await fleet.join()).toBe(false);
    await ownersUp(fleet);
    for (const user of users) expect(passed(await inTurn(12, (turn) => withKey('shared', user, turn)))).toBe(2);
  });
});

it('decides alone while the owner is frozen, counts that, and then moves its counters', async () => {
  const fleet = await Fleet.start(2, await objectsOf(), { timeoutMs: 200 });
  await ownersUp(fleet);
  const proxy = fleet.at(0);
  const frozen = fleet.at(1);
  const send = (user: number): Promise<Reply[]> => inTurn(8, () => proxy.get('shared.test', { 'x-api-key': user }));
  frozen.signal('SIGSTOP');
  try {
    for (const replies of await Promise.all(range(30).map(send)))
      expect(replies.map(({ status }) => status)).toEqual([200, 200, 200, 200, 200, 429, 429, 429]);
    expect(await proxy.fallbacks()).toBeGreaterThan(0);
    await eventually(async () => {
      const fallbacks = await proxy.fallbacks();
      for (const user of range(10)) expect(passed(await send(100 * fallbacks + user))).toBe(5);
      expect(await proxy.fallbacks()).toBe(fallbacks);
    });
    // From now on, only this metric tells the alert and `status` that the limit is not shared.
    const metric = 'haproxy_backend_agg_server_status';
    const scrape = await fetch(
      `http://${proxy.address}:${proxy.site.ports.status}/metrics?scope=backend&metrics=${metric}`,
    );
    expect(await scrape.text()).toContain(`${metric}{proxy="limit-owners",state="DOWN"} 1`);
  } finally {
    frozen.signal('SIGCONT');
  }
});

it("shares an HTTPRoute's limit", async () => {
  const fleet = await Fleet.start(1, [], { timeoutMs: 5000 });
  const proxy = fleet.at(0);
  const port = fleet.at(0).site.ports.gateway;
  const annotations = Object.fromEntries(
    Object.entries({ ...BY_HEADER, ...SHARED }).map(([name, value]) => [`rendergate.dev/${name}`, value]),
  );
  fleet.objects = [
    ...[gatewayClass, namespaceObject('shop'), gateway('shop', 'edge', [{ name: 'http', port, protocol: 'HTTP' }])],
    ...service('shop', 'web', await listen(createServer((_, response) => response.end()))),
    httpRoute('shop', 'api', { rules: [prefixRule('/', 'web')] }, { annotations }),
  ];
  await fleet.publish();
  expect(passed(await inTurn(9, () => proxy.get('api.test', { 'x-api-key': 'a' }, { port })))).toBe(5);
  expect(await proxy.fallbacks()).toBe(0);
});
