import { expect, it } from '@jest/globals';
import { closeAtEnd } from '../support/cleanup.js';
import { until } from '../support/until.js';
import { Clients } from './clients.js';
import { openSite } from './site.js';

/** The proxy then allows 1,536 clients. */
const MEMORY = 128 << 20;
const VISITORS = 1_700;
const AT_ONCE = 50;

async function openVisitors() {
  const site = await openSite(['shop'], MEMORY);
  const clients = new Clients(site, 'shop', 'visitors');
  closeAtEnd(() => clients.stop());
  /** Each visitor loads a page, and keeps its connection. */
  async function visit(total: number, connection: () => object): Promise<void> {
    while (clients.served + clients.failures.length < total)
      await Promise.all(Array.from({ length: AT_ONCE }, () => clients.call({ path: '/', ...connection() })));
  }
  const reloads = () => site.metric('reloads_total{cause="idle-connections"');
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

it('reloads before idle HTTP/2 connections lock out new visitors', async () => {
  const { clients, visit, reloads } = await openVisitors();
  const overHttp2 = () => ({ session: clients.http2() });

  await visit(1_250, overHttp2);
  await until(async () => (await reloads()) === 1, 30_000, 'a reload');
  await visit(VISITORS, overHttp2);

  expect(clients.failures).toEqual([]);
});
