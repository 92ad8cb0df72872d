import { spawnSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { closeAtEnd } from '../support/cleanup.js';
import { until } from '../support/until.js';
import { LARGE } from './application.js';
import { Clients } from './clients.js';
import { openSite, type Site } from './site.js';
import { STALLS } from './workloads.js';

const WAIT_MS = 60_000;
const hasLargeBuffers = spawnSync('haproxy', ['-cc', 'version_atleast(3.4)']).status === 0;

function clientsOf(site: Site, namespace: string): Clients {
  const clients = new Clients(site, namespace, 'test');
  closeAtEnd(() => clients.stop());
  return clients;
}

it('cuts none of 400 uploads that start at once, and that their application reads', async () => {
  const site = await openSite(['shop'], 512 << 20);
  const clients = clientsOf(site, 'shop');
  const body = LARGE.subarray(0, 1 << 20);
  const upload = { path: '/', method: 'PUT', headers: { 'content-length': body.length }, send: (one) => one.end(body) };

  await Promise.all(Array.from({ length: 400 }, () => clients.call({ ...upload, session: clients.http2() })));

  expect(clients.failures.filter(({ detail }) => detail !== '503 too many uploads')).toEqual([]);
  expect(clients.served).toBeGreaterThan(200);
  expect(site.proxy.death()).toBeUndefined();
});

(hasLargeBuffers ? it : it.skip)('serves 400 posts of 100 kB without a length that start at once', async () => {
  const site = await openSite(['shop'], 2 ** 31);
  const clients = clientsOf(site, 'shop');
  const sessions = Array.from({ length: 400 }, () => clients.http2());
  await Promise.all(sessions.map((session) => clients.call({ path: '/', session })));
  const post = { path: '/prompt', method: 'POST', send: (one) => one.end(LARGE.subarray(0, 100_000)) };

  await Promise.all(sessions.map((session) => clients.call({ ...post, session })));

  expect(clients.failures).toEqual([]);
});

it('serves a refused namespace again when the follower has died, and still limits its uploads', async () => {
  const site = await openSite(['video'], 256 << 20);
  const flood = clientsOf(site, 'video');
  await STALLS['large requests without an answer'](flood);
  await until(async () => (await site.metric('proxy_overload{step="refuse"}')) === 1, WAIT_MS, 'a refusal');

  site.server.kill();
  flood.stop();

  const clients = clientsOf(site, 'video');
  await until(() => clients.call({ path: '/' }).then(() => clients.served > 0), WAIT_MS, 'a page');
  const uploads = clientsOf(site, 'video');
  await STALLS['uploads that nobody reads'](uploads);
  expect(uploads.failures).toContainEqual(expect.objectContaining({ detail: '503 too many uploads' }));
  expect(site.proxy.death()).toBeUndefined();
});
