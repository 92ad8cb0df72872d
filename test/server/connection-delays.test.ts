import { expect, it } from '@jest/globals';
import { ConnectionDelays } from '../../src/server/connection-delays.js';

const peer = (remotePort, remoteAddress = '127.0.0.1') => ({ remoteAddress, remotePort });

function afterHandshakes(...durationsMs) {
  const clock = { ms: 0 };
  const delays = new ConnectionDelays(() => clock.ms);
  durationsMs.forEach((durationMs, port) => {
    delays.accepted(peer(port));
    clock.ms += durationMs;
    delays.secured(peer(port));
  });
  return { delays, clock };
}

it('counts the slowest recent handshake for all connections of its address, and for no other', () => {
  const { delays } = afterHandshakes(3_000, 10);
  expect([delays.delayMs(peer(99)), delays.delayMs(peer(0, '127.0.0.2'))]).toEqual([3_000, 0]);
});

it('forgets a handshake after as long as it took, and ignores one that never ends', () => {
  const { delays, clock } = afterHandshakes(3_000);
  delays.accepted(peer(7));
  clock.ms += 3_001;
  expect(delays.delayMs(peer(0))).toBe(0);
});

it('leaves a review some of its budget', () => {
  expect(afterHandshakes(9_000).delays.delayMs(peer(0))).toBe(6_000);
});
