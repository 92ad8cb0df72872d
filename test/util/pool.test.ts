import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';

import { inPool } from '../../src/util/pool.js';

it('runs every job within the concurrency limit', async () => {
  const runningAtStart: number[] = [];
  let running = 0;
  await inPool([1, 2, 3, 4], 2, async () => {
    runningAtStart.push(++running);
    await nextTurn();
    running--;
  });
  expect(runningAtStart).toEqual([1, 2, 2, 2]);
  expect(running).toBe(0);
});

it('after a failure, waits for running jobs and starts no others', async () => {
  const ended: string[] = [];
  const result = inPool(['slow', 'fast', 'waiting'], 2, async (name) => {
    if (name === 'slow') await nextTurn();
    ended.push(name);
    throw new Error(name);
  });
  await expect(result).rejects.toThrow('fast');
  expect(ended).toEqual(['fast', 'slow']);
});
