import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { HeardWithdrawals } from '../../../src/dataplane/follow/heard-withdrawals.js';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const GONE = [['shop/web', '10.0.0.1', 'gone']];

it('keeps those of the running publication while the next one is fetched', () => {
  const withdrawals = new HeardWithdrawals();
  withdrawals.heard('running', GONE);
  withdrawals.heard('running', [...GONE]);
  withdrawals.heard('next', undefined);
  expect(withdrawals.of('running')).toBe(GONE);
  expect(withdrawals.of('next')).toBeUndefined();
});

it('drops them once the publication is known to have been current after them', () => {
  const withdrawals = new HeardWithdrawals();
  withdrawals.heard('running', GONE);
  jest.advanceTimersByTime(5_000);
  withdrawals.confirmed({ digest: 'running', ageMs: 6_000 });
  expect(withdrawals.of('running')).toBe(GONE);
  withdrawals.confirmed({ digest: 'running', ageMs: 0 });
  expect(withdrawals.of('running')).toBeUndefined();
});
