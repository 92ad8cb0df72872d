import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { EndpointConfirmation } from '../../../src/dataplane/follow/endpoint-confirmation.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const pass = (seconds) => jest.advanceTimersByTimeAsync(seconds * 1000);

/** A proxy that has read the publication "old", and a heartbeat that vouches for it. */
function proxy(initial, first = { time: 0, digest: 'old' }) {
  const world = { apiAnswers: true, changes: [] };
  const confirmation = new EndpointConfirmation({
    initial,
    probe: async () => world.apiAnswers,
    onChange: () => world.changes.push(confirmation.isConfirmed),
    log: { info() {}, warn() {} },
  });
  confirmation.received('old');
  confirmation.heard(first ?? undefined, false);
  const beat = (digest) => confirmation.heard({ time: Date.now(), digest }, true);
  return Object.assign(world, { confirmation, beat });
}

describe('a starting proxy', () => {
  it('does not believe a heartbeat from before its start, and starts without a leader', async () => {
    const { changes, confirmation } = proxy(undefined);
    await pass(8);
    await confirmation.decided;
    expect(changes).toEqual([false]);
    expect(confirmation.problem).toContain('cluster IPs');
  });

  it('never leaves the Pod addresses while a leader runs', async () => {
    const { changes, beat } = proxy(undefined);
    for (let round = 0; round < 50; round++) await pass(5).then(() => beat('old'));
    expect(changes).toEqual([true]);
  });

  it('waits for the publication that a new leader vouches for', async () => {
    const { changes, beat, confirmation } = proxy(false);
    beat('');
    beat('new');
    expect(changes).toEqual([]);
    confirmation.received('new');
    expect(changes).toEqual([true]);
  });

  it('waits for a leader of release 0.3, and expects no heartbeat of earlier ones', async () => {
    const { changes, beat } = proxy(undefined, { time: 0, digest: undefined });
    await pass(15);
    beat(undefined);
    const earlier = proxy(undefined, null);
    expect(changes).toEqual([true]);
    await pass(600);
    expect(earlier.changes).toEqual([true]);
  });
});

describe('a running proxy', () => {
  it.each([
    ['no leader', () => undefined],
    ['a leader that cannot publish', (beat) => beat('')],
  ])('outlasts a failover, and leaves the Pod addresses after 65 seconds with %s', async (_, each) => {
    const { changes, beat } = proxy(true);
    for (let round = 0; round < 12; round++) await pass(5).then(() => each(beat));
    expect(changes).toEqual([]);
    await pass(5);
    beat('old');
    expect(changes).toEqual([false, true]);
  });

  it('keeps them while the API server is away, and gives the leader time to return', async () => {
    const world = proxy(true);
    world.apiAnswers = false;
    await pass(3_600);
    world.apiAnswers = true;
    await pass(50);
    expect(world.changes).toEqual([]);
  });
});
