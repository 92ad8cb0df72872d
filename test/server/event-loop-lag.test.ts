import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { createMetrics } from '../../src/server/metrics.js';

it('exports the lag of the event loop under its usual names, and shows a stall', async () => {
  const { registry } = createMetrics();
  await sleep(450);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  await sleep(10);
  const text = await registry.metrics();
  const lags = new Map(
    [...text.matchAll(/^nodejs_eventloop_lag_(\w+)_seconds (\S+)$/gm)].map((one) => [one[1], one[2]]),
  );

  expect([...lags.keys()]).toEqual(['min', 'max', 'mean', 'stddev', 'p50', 'p90', 'p99']);
  expect(Number(lags.get('max'))).toBeGreaterThan(0.45);
  expect(Number(lags.get('p99'))).toBeGreaterThan(0.45);
});

it('starts no timer that wakes an idle process every second or more often', () => {
  const spy = jest.spyOn(globalThis, 'setInterval');
  createMetrics();
  const periods = spy.mock.calls.map(([, ms]) => ms);
  spy.mockRestore();

  expect(periods).toEqual([10_000]);
});
