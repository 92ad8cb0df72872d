import { expect, it } from '@jest/globals';

import { FairQueue } from '../../src/util/fair-queue.js';

it('drops the oldest entry of the owner with the most', () => {
  const queue = new FairQueue<string>(3, (owner) => owner);
  const dropped = ['a1', 'b1', 'b2', 'b3', 'c1'].map((key) => queue.add(key, key.charAt(0)));
  expect(dropped).toEqual([false, false, false, true, true]);
  expect([...queue].map(([key]) => key)).toEqual(['a1', 'b3', 'c1']);
  queue.delete('b3');
  expect([queue.add('d1', 'd'), queue.add('e1', 'e')]).toEqual([false, true]);
  expect([...queue].map(([key]) => key)).toEqual(['c1', 'd1', 'e1']);
});

it('lets the owners take turns', () => {
  const queue = new FairQueue<string>(9, (value) => value.charAt(0));
  for (const key of ['a1', 'a2', 'a3', 'b1', 'c1', 'b2']) queue.add(key, key);
  expect(queue.inTurns()).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'a3']);
});
