import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from '@jest/globals';
import { PROJECT_ROOT } from '../../support/project.js';

const PROGRAM = join(PROJECT_ROOT, 'dist/test/dataplane/stream/peer-leaves.js');

it.each(['server', 'follower'])('does not hang a %s that has a line to send when the other end leaves', async (end) => {
  // A process that hangs handles no signal, and its memory grows quickly.
  const options = { timeout: 30_000, killSignal: 'SIGKILL' };
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, end], options);

  expect(stdout).toBe('noticed\n');
});
