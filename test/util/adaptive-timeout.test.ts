import { expect, it } from '@jest/globals';
import { AdaptiveTimeout } from '../../src/util/adaptive-timeout.js';

it.each([
  [[], 10_000],
  [[100], 10_000],
  [[15_000], 45_000],
  [[15_000, 'expired'], 90_000],
  [[15_000, 'expired', 100], 10_000],
  [[150_000, 'expired', 'expired'], 600_000],
  [[300_000, 'expired'], 900_000],
])('after %j the timeout is %d ms', (history, expected) => {
  const timeout = new AdaptiveTimeout(10_000);
  for (const step of history) {
    if (typeof step === 'number') timeout.succeeded(step);
    else timeout.expired();
  }
  expect(timeout.ms).toBe(expected);
});
