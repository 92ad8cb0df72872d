import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';

import { expect, it } from '@jest/globals';

import { PROJECT_ROOT } from '../support/project.js';

const THREADS = 8;
const ROUNDS = 10;

/** Waits for all others, so that the first collections of all threads begin at once. */
const COLLECT_TOGETHER = `
  const { waiting, threads, url } = require('node:worker_threads').workerData;
  import(url).then(({ collectGarbage }) => {
    const arrived = Atomics.add(waiting, 0, 1) + 1;
    if (arrived === threads) Atomics.notify(waiting, 0);
    else for (let seen = arrived; seen < threads; seen = Atomics.load(waiting, 0)) Atomics.wait(waiting, 0, seen);
    collectGarbage();
  });
`;

/** The engine's flags are those of the whole process: the main thread and the render thread share them. */
it('collects in threads that do so for the first time at the same moment', async () => {
  for (let round = 0; round < ROUNDS; round++) {
    const waiting = new Int32Array(new SharedArrayBuffer(4));
    const ends = Array.from({ length: THREADS }, () => endOfThread(waiting));
    expect(await Promise.all(ends)).toEqual(Array.from({ length: THREADS }, () => 0));
  }
});

function endOfThread(waiting: Int32Array): Promise<unknown> {
  const url = pathToFileURL(join(PROJECT_ROOT, 'dist/src/util/heap-tuning.js')).href;
  return new Promise((resolve) => {
    const worker = new Worker(COLLECT_TOGETHER, { eval: true, workerData: { waiting, threads: THREADS, url } });
    worker.once('error', (error) => resolve(error.message));
    worker.once('exit', resolve);
  });
}
