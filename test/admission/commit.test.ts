import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { commit } from '../../src/admission/commit.js';
import { ConcurrentReviews } from '../../src/admission/concurrent-reviews.js';
import { withoutWork } from '../../src/admission/verdict.js';

const BUDGET_MS = 8_000;
const RETRIED = { isLong: true, hasMissedDeadline: true };
const ORDINARY = { isLong: false, hasMissedDeadline: false };

beforeEach(() => void jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask'] }));
afterEach(() => void jest.useRealTimers());

/** Commits a review that has passed its check. Another change is admitted during that check, and during each render. */
async function commitBesideWrites(progress, renderMs) {
  const concurrent = new ConcurrentReviews();
  const reply = () => {
    const since = concurrent.version;
    concurrent.admit(undefined);
    return { render: { kind: 'rendered', executed: 0, renderMs, warnings: [] }, related: [], since };
  };
  const render = jest.fn(async () => {
    jest.advanceTimersByTime(renderMs);
    return reply();
  });
  const ledger = { add: jest.fn() };
  const deadline = performance.now() + BUDGET_MS;
  const call = { reviewed: {}, entry: { progress }, deadline, signal: new AbortController().signal };
  const passed = withoutWork({ kind: 'allowed', reason: 'passed' });
  const { verdict } = await commit({ concurrent, ledger, renders: { render } }, call, reply(), passed);
  expect(verdict.kind).toBe('allowed');
  expect(ledger.add).toHaveBeenCalledTimes(1);
  return { renders: render.mock.calls.length, isInTime: performance.now() < deadline };
}

describe('a review that concurrent changes keep stale', () => {
  it.each([
    [100, 3],
    [1_800, 2],
    [3_000, 1],
  ])('ends before the deadline of its retry if a render takes %d ms', async (renderMs, renders) => {
    expect(await commitBesideWrites(RETRIED, renderMs)).toEqual({ renders, isInTime: true });
  });

  it('renders three times if it is an ordinary one, however slow the server is', async () => {
    expect(await commitBesideWrites(ORDINARY, 3_000)).toMatchObject({ renders: 3 });
  });
});
