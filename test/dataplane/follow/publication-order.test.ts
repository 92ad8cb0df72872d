import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { PublicationOrder } from '../../../src/dataplane/follow/publication-order.js';

const at = (term, sequence) => ({ position: { term, sequence } });
const HELD = at(20, 5);
const OF_0_4 = {};

let order;
beforeEach(() => {
  jest.useFakeTimers();
  order = new PublicationOrder(60_000);
  order.received(HELD);
});
afterEach(() => void jest.useRealTimers());

function claimFor(seconds, ...indexes) {
  for (let second = 0; second < seconds; second++) {
    jest.advanceTimersByTime(1_000);
    for (const index of indexes) order.claimed(index);
  }
}

it('takes the latest term, and its latest publication', () => {
  expect(order.choose([at(20, 9), at(21, 1), at(21, 2), OF_0_4])).toEqual(at(21, 2));
  expect(order.choose([at(20, 4), at(19, 99), OF_0_4])).toBeUndefined();
});

it('never returns to Secrets of the same term that are behind', () => {
  claimFor(600, at(20, 4));
  expect(order.choose([at(20, 4)])).toBeUndefined();
});

it('does not follow a leader that wakes up long after its term', () => {
  jest.advanceTimersByTime(600_000);
  claimFor(15, at(19, 99));
  jest.advanceTimersByTime(600_000);
  expect(order.choose([at(19, 99)])).toBeUndefined();
});

it('follows a lower term that is the only one for the whole timeout', () => {
  claimFor(120, HELD, at(3, 1));
  expect(order.choose([at(3, 1)])).toBeUndefined();
  claimFor(60, at(3, 1));
  expect(order.choose([at(3, 1)])).toEqual(at(3, 1));
});

it('starts from a stored index without a position, and leaves it for any other', () => {
  const starting = new PublicationOrder(60_000);
  expect(starting.choose([OF_0_4])).toBe(OF_0_4);
  starting.received(OF_0_4);
  expect(starting.choose([OF_0_4, HELD])).toBe(HELD);
});
