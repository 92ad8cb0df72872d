import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { StartingProxies } from '../../../src/dataplane/follow/starting-proxies.js';
import { parseHeartbeat, sendHeartbeats } from '../../../src/dataplane/publish/heartbeat.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('confirms nothing until the leader has published, and then does so at once', async () => {
  const sent = [];
  const client = { json: async ({ body }) => sent.push(parseHeartbeat(body).digest) };
  const leader = { digest: undefined, term: new AbortController() };
  const target = { client, namespace: 'edge', secret: 'published', log: { warn() {} } };
  const sending = sendHeartbeats(target, () => leader.digest, leader.term.signal);

  await jest.advanceTimersByTimeAsync(6_000);
  expect(sent).toEqual(['', '']);

  leader.digest = 'new';
  await jest.advanceTimersByTimeAsync(200);
  expect(sent).toEqual(['', '', 'new']);

  leader.digest = undefined;
  await jest.advanceTimersByTimeAsync(5_000);
  expect(sent).toEqual(['', '', 'new', '']);
  leader.term.abort();
  await sending;
});

it.each([
  ['until it serves', { serving: true }, 5],
  ['until it terminates', { serving: false, terminating: true }, 5],
  ['for five seconds at most', { serving: false }, 21],
])('is sent four times a second for a new proxy, %s', async (_, conditions, count) => {
  let sent = 0;
  const target = { client: { json: async () => sent++ }, namespace: 'edge', secret: 'published', log: { warn() {} } };
  const [proxies, term] = [new StartingProxies(), new AbortController()];
  const old = { targetRef: { name: 'old' }, conditions: { serving: true } };
  const observe = (conditions) =>
    proxies.observe('slice', { endpoints: [old, { targetRef: { name: 'new' }, conditions }] });
  const sending = sendHeartbeats(target, () => 'digest', term.signal, proxies);
  proxies.observe('slice', { endpoints: [old] });
  await jest.advanceTimersByTimeAsync(1_000);
  expect(sent).toBe(1);

  sent = 0;
  observe({ serving: false });
  await jest.advanceTimersByTimeAsync(900);
  expect(sent).toBe(4);
  observe(conditions);
  await jest.advanceTimersByTimeAsync(4_500);
  expect(sent).toBe(count);
  term.abort();
  await sending;
});
