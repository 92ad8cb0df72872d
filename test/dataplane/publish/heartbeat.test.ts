import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { parseHeartbeat, sendHeartbeats } from '../../../src/dataplane/publish/heartbeat.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

it('confirms nothing until the leader has published, and then does so at once', async () => {
  const sent = [];
  const client = { json: async ({ body }) => sent.push(parseHeartbeat(body).digest) };
  const leader = { digest: undefined, term: new AbortController() };
  const target = { client, namespace: 'edge', secret: 'published', log: { warn() {} } };
  const sending = sendHeartbeats(
    target,
    () => leader.digest && { digest: leader.digest, ageMs: 0 },
    leader.term.signal,
  );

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

it.each([20_000, 60_000])('says that the Secrets are %d ms behind', async (ageMs) => {
  const term = new AbortController();
  const client = { json: jest.fn(async () => term.abort()) };
  await sendHeartbeats(
    { client, namespace: 'edge', secret: 'published' },
    () => ({ digest: 'stored', ageMs }),
    term.signal,
  );
  expect(parseHeartbeat(client.json.mock.calls[0][0].body)).toMatchObject({ digest: 'stored', ageMs });
});
