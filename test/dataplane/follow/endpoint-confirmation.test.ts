import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { EndpointConfirmation } from '../../../src/dataplane/follow/endpoint-confirmation.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const TABLE = new Map();

/** A proxy that has read the publication "old". */
function proxy(wasConfirmed) {
  const world = { storage: 'working', table: undefined, changes: [] };
  const confirmation = new EndpointConfirmation({
    wasConfirmed,
    timeoutMs: 60_000,
    endpoints: () => world.table,
    storage: () => world.storage,
    log: { info() {}, warn() {} },
  });
  confirmation.received('old');
  const beat = (digest, ageMs = 0) => confirmation.confirmed({ digest, ageMs });
  const pass = (seconds, eachSecond) => {
    for (let second = 0; second < seconds; second++) {
      jest.advanceTimersByTime(1_000);
      eachSecond?.(second);
      const before = confirmation.pods;
      confirmation.update();
      if (confirmation.pods !== before) world.changes.push(confirmation.pods);
    }
  };
  return Object.assign(world, { confirmation, beat, pass });
}

describe('a starting proxy', () => {
  it('waits for one heartbeat, and then starts without a leader', () => {
    const { changes, pass } = proxy(false);
    pass(7);
    expect(changes).toEqual([]);
    pass(1);
    expect(changes).toEqual(['none']);
  });

  it('never leaves the Pod addresses while a leader runs', () => {
    const { changes, beat, pass } = proxy(false);
    pass(250, (second) => second % 5 === 4 && beat('old'));
    expect(changes).toEqual(['all']);
  });

  it('waits for the publication that a new leader confirms', () => {
    const { changes, beat, pass, confirmation } = proxy(false);
    pass(1, () => beat(''));
    pass(1, () => beat('new'));
    expect(changes).toEqual([]);
    pass(1, () => confirmation.received('new'));
    expect(changes).toEqual(['all']);
  });
});

describe('a running proxy', () => {
  it.each([
    ['no leader', () => undefined],
    ['a leader that cannot publish', (beat) => beat('')],
    ['a publication that it does not get', (beat) => beat('other')],
    ['a leader that falls ever further behind', (beat, second) => beat('old', 1_000 * (second + 1))],
  ])('outlasts a failover, and leaves the Pod addresses after a minute with %s', (_, each) => {
    const { changes, beat, pass } = proxy(true);
    pass(59, (second) => each(beat, second));
    expect(changes).toEqual([]);
    pass(1);
    pass(1, () => beat('old'));
    expect(changes).toEqual(['none', 'all']);
  });

  it('is confirmed by heartbeats that are always one publication behind', () => {
    const { changes, beat, pass, confirmation } = proxy(true);
    pass(600, (second) => {
      confirmation.received(`digest ${second + 1}`);
      beat(`digest ${second}`);
    });
    expect(changes).toEqual([]);
  });

  it('is not confirmed by a publication that it has left', () => {
    const { changes, beat, pass, confirmation } = proxy(true);
    confirmation.received('undone');
    pass(60, () => beat('old'));
    expect(changes).toEqual(['none']);
  });

  it("uses a server's endpoints from ten seconds without a leader, for as long as its watch is live", () => {
    const world = proxy(true);
    world.table = TABLE;
    world.beat('old');
    world.pass(9);
    expect(world.changes).toEqual([]);
    world.pass(3_600);
    world.table = undefined;
    world.pass(59);
    expect(world.changes).toEqual([TABLE]);
    world.pass(1);
    expect(world.changes).toEqual([TABLE, 'none']);
  });

  it('keeps them while the control plane is away, and gives the leader time to return', () => {
    const world = proxy(true);
    world.storage = 'away';
    world.pass(3_600);
    world.storage = 'working';
    world.pass(59);
    expect(world.changes).toEqual([]);
    world.pass(1);
    expect(world.changes).toEqual(['none']);
  });

  it.each([
    ['a leader', 0],
    ['no leader', 30],
  ])('gives the leader time after a pause of its own that began with %s', (_, secondsWithoutLeader) => {
    const { changes, beat, pass } = proxy(true);
    pass(1, () => beat('old'));
    pass(secondsWithoutLeader);
    jest.advanceTimersByTime(100_000);
    pass(60);
    expect(changes).toEqual([]);
    pass(1);
    expect(changes).toEqual(['none']);
  });

  it('is not delayed by short pauses of its own', () => {
    const { changes, pass } = proxy(true);
    pass(12, () => jest.advanceTimersByTime(4_000));
    expect(changes).toEqual(['none']);
  });

  it('keeps them until it knows that the cluster can change', () => {
    const world = proxy(true);
    world.storage = 'unknown';
    world.pass(100);
    expect(world.changes).toEqual([]);
  });
});
