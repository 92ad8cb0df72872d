import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, it } from '@jest/globals';
import { loadModule } from '../../scripts/generate/load-module.js';

/** Node.js numbers its threads in the order in which they start. */
async function nextThreadId(): Promise<number> {
  const worker = new Worker('', { eval: true });
  const { threadId } = worker;
  await once(worker, 'exit');
  return threadId;
}

it('loads a shipped module without starting a thread that would outlive the test file', async () => {
  const before = await nextThreadId();
  expect(loadModule('values/prefixes')).toHaveProperty('PREFIX');
  expect(await nextThreadId()).toBe(before + 1);
});
