import { Backoff } from '../../src/util/backoff.js';

test('the delay doubles up to the maximum, and starts over after a reset', () => {
  const backoff = new Backoff({ firstMs: 50, maxMs: 300 });
  expect(Array.from({ length: 5 }, () => backoff.next())).toEqual([50, 100, 200, 300, 300]);
  backoff.reset();
  expect(backoff.next()).toBe(50);
});

test('the default adds up to 100% of jitter, also at the maximum', () => {
  const backoff = new Backoff();
  const ratios = Array.from({ length: 2_000 }, (_, at) => backoff.next() / Math.min(800 * 2 ** at, 30_000));
  expect(Math.min(...ratios)).toBeGreaterThanOrEqual(1);
  expect(Math.max(...ratios)).toBeGreaterThan(1.5);
  expect(Math.max(...ratios)).toBeLessThanOrEqual(2);
});
