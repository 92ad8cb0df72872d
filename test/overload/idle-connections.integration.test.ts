import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { closeAtEnd } from '../support/cleanup.js';
import { until } from '../support/until.js';
import { Clients } from './clients.js';
import { openSite } from './site.js';

/** The proxy then allows 1,536 clients. */
const MEMORY = 128 << 20;
const VISITORS = 1_700;
const AT_ONCE = 50;
/** Longer than a reload would wait for its turn. */
const HOLD_MS = 6_000;

async function openVisitors() {
  const site = await openSite(['shop'], MEMORY);
  const clients = new Clients(site, 'shop', 'visitors');
  closeAtEnd(() => clients.stop());
  /** Each visitor loads a page, and keeps its connection. */
  async function visit(total: number, connection: () => object): Promise<void> {
    while (clients.served + clients.failures.length < total)
      await Promise.all(Array.from({ length: AT_ONCE }, () => clients.call({ path: '/', ...connection() })));
  }
  const atStart = await site.metric('reloads_total');
  const reloads = async () => (await site.metric('reloads_total')) - atStart;
  return { site, clients, visit, reloads };
}

it('serves more HTTP/1.1 visitors than it has connections for, without a reload', async () => {
  const { site, clients, visit, reloads } = await openVisitors();

  await visit(VISITORS, () => ({ keepsAlive: true }));

  expect(clients.failures).toEqual([]);
  await until(async () => (await site.metric('proxy_overload_steps_total{step="close-idle"}')) > 0, 30_000, 'the step');
  expect(site.server.log.lines).toContainEqual(expect.objectContaining({ step: 'close-idle' }));
  expect(await reloads()).toBe(0);
});

it('neither reloads nor refuses a visitor while idle and silent clients have most of its connections', async () => {
  const { site, clients, visit, reloads } = await openVisitors();
  const overHttp2 = () => ({ session: clients.http2() });
  await visit(650, overHttp2);

  const silent = Array.from({ length: 650 }, () => connect(site.http, '127.0.0.1').on('error', String));
  closeAtEnd(() => silent.forEach((socket) => socket.destroy()));
  await until(async () => (await site.metric('proxy_sockets')) > 1_300, 30_000, 'the silent clients');
  await delay(HOLD_MS);
  await visit(700, overHttp2);

  expect(clients.failures).toEqual([]);
  expect(await reloads()).toBe(0);
});
