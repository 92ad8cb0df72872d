import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { expect, it } from '@jest/globals';

import { PROJECT_ROOT } from '../../support/project.js';

it('gives the heap back when everything was deleted: within 10 % and 5 MB', async () => {
  const program = join(PROJECT_ROOT, 'dist/test/render/worker/fill-and-empty.js');
  const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', program, '1000']);
  const [before, after] = JSON.parse(stdout) as [number, number];
  expect(after).toBeLessThan(before * 1.1);
  expect(after).toBeLessThan(before + 5_000_000);
});
