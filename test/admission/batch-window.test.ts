import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { BatchWindow } from '../../src/admission/render-queue.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Resolves with the time that the review was held back. */
function join(window, elapsedMs, budgetMs = 8_000) {
  const now = performance.now();
  const receivedAt = now - elapsedMs;
  return window.join({ receivedAt, deadline: receivedAt + budgetMs }).then(() => performance.now() - now);
}

it('gathers a burst into few batches', async () => {
  const window = new BatchWindow();
  const ends = [];
  for (let at = 1; at <= 200; at++) {
    await jest.advanceTimersByTimeAsync(10);
    ends.push(join(window, at * 10).then(() => performance.now()));
  }
  window.flush();
  expect(new Set(await Promise.all(ends)).size).toBeLessThanOrEqual(13);
});

it('does not hold a review that was not queued for the batch of those that were', async () => {
  const window = new BatchWindow();
  const waits = [join(window, 2_000), join(window, 40), join(window, 3_000)];
  await jest.advanceTimersByTimeAsync(2_000);
  expect(await Promise.all(waits)).toEqual([1_000, 20, 1_000]);
});

it('leaves most of the remaining time to the check', async () => {
  const wait = join(new BatchWindow(), 7_600);
  await jest.advanceTimersByTimeAsync(400);
  expect(await wait).toBe(100);
});
