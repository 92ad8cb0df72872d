import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { askMaster, parseProcesses } from '../../../src/dataplane/reload/master-socket.js';
import { makeScratch } from '../../support/scratch.js';

/** As HAProxy 2.6.12 prints it. */
const TWO_RELOADS = `#<PID>          <type>          <reloads>       <uptime>        <version>
4711            master          2 [failed: 0]   0d00h01m08s     2.6.12-1+deb12u4
# workers
4760            worker          0               0d00h00m00s     2.6.12-1+deb12u4
# old workers
4713            worker          1               0d00h01m00s     2.6.12-1+deb12u4
# programs

`;

describe("the answer to 'show proc'", () => {
  it('tells of the master, and of the workers that take new connections', () => {
    expect(parseProcesses(TWO_RELOADS)).toEqual({
      pid: 4711,
      reloads: 2,
      failed: 0,
      workers: [4760],
      oldWorkers: [4713],
      version: '2.6.12-1+deb12u4',
    });
  });

  it('counts reloads that failed', () => {
    expect(parseProcesses(TWO_RELOADS.replace('[failed: 0]', '[failed: 3]'))?.failed).toBe(3);
  });

  it('finds the serving worker among the old ones after a failed reload, where HAProxy 3.4 lists it', () => {
    const answer = '1 master 3 [failed: 1]\n# workers\n# old workers\n7 worker 3 0d 3.4.7\n8 worker 1 0d 3.4.7\n';
    expect(parseProcesses(answer)).toMatchObject({ workers: [8], oldWorkers: [7], version: '3.4.7' });
  });

  it.each(['', 'Unknown command', '4711 worker 0 0d 2.6\n'])('is none as %j', (text) => {
    expect(parseProcesses(text)).toBeUndefined();
  });
});

it('does not wait for a master that stays connected after it has not found the worker', async () => {
  const answer = "Can't find the target PID matching the prefix '@!7'\n";
  const scratch = makeScratch();
  const path = join(scratch.path, 'master.sock');
  const master = createServer({ allowHalfOpen: true }, (client) => client.write(answer)).listen(path);
  await once(master, 'listening');
  const connected = once(master, 'connection');
  expect(String(await askMaster(path, '@!7 show info', new AbortController().signal))).toBe(answer);
  ((await connected) as [Socket])[0].destroy();
  master.close();
  scratch.remove();
});
