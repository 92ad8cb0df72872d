import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, jest } from '@jest/globals';
import { startAwaiter } from '../../../src/dataplane/handover/await-start.js';
import { makeScratch } from '../../support/scratch.js';

const { signal } = new AbortController();

function open(limitMs?: number) {
  const socket = join(makeScratch().path, 'master.sock');
  const info = jest.fn();
  return { socket, info, awaitStart: startAwaiter(socket, { info }, limitMs) };
}

it('waits for the first socket, and while the start script is loading', async () => {
  const { socket, info, awaitStart } = open();
  const first = awaitStart(signal);
  writeFileSync(socket, '');
  await first;
  writeFileSync(`${socket}.next`, '');
  const second = awaitStart(signal);
  rmSync(`${socket}.next`);
  await second;
  await awaitStart(signal);
  expect(info).toHaveBeenCalledTimes(2);
});

it('gives up at its limit, and does not wait for a missing socket again', async () => {
  const { info, awaitStart } = open(1);
  await awaitStart(signal);
  await awaitStart(signal);
  expect(info).toHaveBeenCalledTimes(1);
});
