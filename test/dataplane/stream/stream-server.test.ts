import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { unpackPart } from '../../../src/dataplane/publish/published-occurrence.js';
import { parseAccess, rotated, tlsOf } from '../../../src/dataplane/stream/credentials.js';
import { HandshakeLimit } from '../../../src/dataplane/stream/handshake-limit.js';
import { PART_PATH } from '../../../src/dataplane/stream/messages.js';
import { ServerConnection } from '../../../src/dataplane/stream/server-connection.js';
import { until } from '../../support/until.js';
import { TestServer } from './stream-site.js';

/** The credentials after each of five rotations. */
const history = [await rotated(undefined)];
while (history.length < 5) history.push(await rotated(history.at(-1)));
const [own] = history;
const foreign = await rotated(undefined);
const FOLLOWER = tlsOf(own, 'follower');

let server;
const opened = [];
beforeEach(async () => {
  server = await new TestServer().start(own);
  opened.push(server.stream);
});
afterEach(() => opened.splice(0).forEach((part) => part.close()));

/** Resolves when the first attempt has an outcome. */
async function follow(tls, { port = server.port, intervalMs = 5_000, report = () => ({}) } = {}) {
  const query = { intervalMs, pod: 'proxy-a', healthPort: 8081 };
  const connection = new ServerConnection({ address: { host: '127.0.0.1', port }, tls, query, report, onState() {} });
  opened.push(connection);
  await until(() => Boolean(connection.state ?? connection.failure));
  return connection;
}

it('sends a publication and its parts, and takes reports', async () => {
  const connection = await follow(FOLLOWER, { report: () => ({ digest: 'before' }) });
  server.term = 1;
  await server.publish('one', 'private key');
  await until(() => connection.state.index?.occurrence === 'one');
  const [digest] = connection.state.index.parts;
  await server.publish('two', 'another');

  expect(String(await unpackPart(await connection.get(PART_PATH + digest), digest))).toContain('private key');
  await expect(connection.get(`${PART_PATH}unknown`)).rejects.toThrow('404');
  expect(server.stream.reportOf({ name: 'proxy-a' })).toEqual({ digest: 'before' });
  expect(server.stream.reportOf({ address: '127.0.0.1', port: 8081 })).toEqual({ digest: 'before' });
  expect(server.stream.reportOf({ name: 'proxy-b', address: '127.0.0.1', port: 8082 })).toBeUndefined();
});

describe('authentication', () => {
  it.each([
    ['no certificate', {}],
    ["another install's certificate", tlsOf(foreign, 'follower')],
    ["the servers' certificate", tlsOf(own, 'server')],
  ])('refuses a client with %s', async (_, pair) => {
    expect((await follow({ ...pair, ca: FOLLOWER.ca })).state).toBeUndefined();
    expect(server.stream.hasFollowers).toBe(false);
  });

  it.each([
    ["another install's certificate", tlsOf(foreign, 'server')],
    ['what a proxy can read', FOLLOWER],
  ])('refuses a server with %s', async (_, pair) => {
    server.stream.setTls({ ...pair, ca: tlsOf(own, 'server').ca });
    expect((await follow(FOLLOWER)).failure.cause).toMatch(/certificate/);
  });

  it.each([0, 1, 2, 3])('works while either end has missed rotation %d', async (at) => {
    const pair = history.slice(at, at + 2);
    for (const [servers, followers] of [pair, pair.toReversed()]) {
      server.stream.setTls(tlsOf(servers, 'server'));
      const connection = await follow(tlsOf(followers, 'follower'));
      expect(connection.failure).toBeUndefined();
      connection.close();
    }
  });

  it('ends a connection whose certificate has been dropped', async () => {
    await follow(FOLLOWER);
    server.stream.setTls(tlsOf(history[3], 'server'));
    await until(() => !server.stream.hasFollowers);
    expect((await follow({ ...FOLLOWER, ca: tlsOf(history[3], 'follower').ca })).state).toBeUndefined();
  });

  it.each(['', '[]', JSON.stringify({ addresses: [], tls: { ...FOLLOWER, key: tlsOf(foreign, 'follower').key } })])(
    'ignores damaged credentials (%#)',
    (text) => expect(parseAccess(text)).toBeUndefined(),
  );
});

describe('connections without credentials', () => {
  const socketFrom = (remoteAddress, remotePort) => ({
    remoteAddress,
    remotePort,
    destroyed: false,
    destroy() {
      this.destroyed = true;
    },
  });

  it('use up only the share of their own address', () => {
    const limit = new HandshakeLimit();
    const admitted = Array.from({ length: 100 }, (_, port) => limit.admit(socketFrom('10.0.0.1', port)));
    expect(admitted.filter(Boolean)).toHaveLength(16);
    expect(limit.admit(socketFrom('10.0.0.2', 1))).toBe(true);
  });

  it('from many addresses neither close a follower nor keep one out', () => {
    const limit = new HandshakeLimit();
    const follower = socketFrom('10.0.0.1', 1);
    limit.admit(follower);
    limit.authenticated(follower);
    const others = Array.from({ length: 3_000 }, (_, at) => socketFrom(`fd00::${at}`, 1));
    for (const socket of others) limit.admit(socket);
    expect(others.filter(({ destroyed }) => !destroyed)).toHaveLength(1_024);
    expect([follower.destroyed, limit.admit(socketFrom('10.0.0.2', 1))]).toEqual([false, true]);
  });

  it('do not include the followers behind one address', async () => {
    for (let count = 0; count < 20; count++) expect((await follow(FOLLOWER)).failure).toBeUndefined();
  });
});

it('gives up a silent connection at both ends, and makes a new one', async () => {
  const sockets = [];
  let isHung = false;
  const relay = createServer((client) => {
    const upstream = connect(server.port, '127.0.0.1');
    for (const socket of [client, upstream]) sockets.push(socket.on('error', () => undefined));
    if (!isHung) client.pipe(upstream).pipe(client);
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  opened.push(relay, { close: () => sockets.forEach((socket) => socket.destroy()) });
  const connection = await follow(FOLLOWER, { port: relay.address().port, intervalMs: 50 });
  await until(() => connection.state !== undefined);

  isHung = true;
  for (const socket of sockets) socket.unpipe().pause();
  await until(() => connection.failure !== undefined && !server.stream.hasFollowers);
  expect(connection.failure.cause).toBe('no answer in 500 ms');
  // The next attempt hangs in its handshake.
  await until(() => sockets.length >= 4);
  isHung = false;
  await until(() => connection.state !== undefined);
});

it('can be closed at any point of an attempt, with a request under way', async () => {
  const query = { intervalMs: 5_000, pod: 'proxy-a', healthPort: 8081 };
  for (const ms of [0, 1, 2, 4, 8, 16, 32]) {
    const address = { host: '127.0.0.1', port: server.port };
    const connection = new ServerConnection({ address, tls: FOLLOWER, query, report: () => ({}), onState() {} });
    if (ms > 0) await sleep(ms);
    const request = connection.get(`${PART_PATH}unknown`);
    connection.close();
    await expect(request).rejects.toThrow();
  }
  expect((await follow(FOLLOWER)).failure).toBeUndefined();
});
