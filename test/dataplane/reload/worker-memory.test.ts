import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parseWorkerInfo, workerBytes } from '../../../src/dataplane/reload/worker-memory.js';
import { makeScratch } from '../../support/scratch.js';

const scratch = makeScratch();

const SERVER = '  server 127.0.0.1:80 127.0.0.1:80\n';

it.each([
  ['2.6', 4, 67, SERVER],
  ['2.6', 64, 394, SERVER],
  ['2.6', 64, 644, SERVER.repeat(3)],
  ['2.6', 64, 644, '  server-template s 2-4 127.0.0.1:80\n'],
  ['3.0', 4, 77, SERVER.repeat(3)],
  ['3.0', 64, 141, SERVER.repeat(3)],
])('estimates HAProxy %s with %i threads near the measured %i MB', async (version, threads, measured, servers) => {
  writeFileSync(join(scratch.path, 'haproxy.cfg'), `backend b\n${servers}`.repeat(3000));
  const worker = parseWorkerInfo(`Name: HAProxy\nVersion: ${version}.1\nNbthread: ${threads}\n`);
  expect((await workerBytes(scratch.path, worker)) / 1e6 / measured).toBeCloseTo(1, 1);
});
