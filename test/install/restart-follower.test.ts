import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { chartFile } from '../../src/install/chart-files.js';
import { closeAtEnd } from '../support/cleanup.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';

/** The clock is a file, and `sleep` only records its argument, unless it is long. */
const CLOCK =
  'date() { cat now; }; sleep() { echo "$1" >>pauses; [ "$1" -lt 600 ] || exec env sleep "$1"; }; echo 1000 >now';
const SERVES = 'trap "exit 0" TERM; touch serving; while :; do sleep 0.05; done';

function start(follower: string, state?: string) {
  const scratch = makeScratch();
  const at = (name: string): string => join(scratch.path, name);
  if (state !== undefined) writeFileSync(at('state'), state);
  const script = `${CLOCK}\n${chartFile('files/restart-follower.sh')}`;
  const child = spawn('sh', ['-c', script, 'restart-follower', 'state', 'sh', '-c', follower], { cwd: scratch.path });
  const code = once(child, 'exit').then(([code]) => code);
  const stop = () => (child.kill(), code);
  closeAtEnd(async () => void (await stop()));
  const pauses = (): number[] =>
    existsSync(at('pauses')) ? (readFileSync(at('pauses'), 'utf8').match(/\d+/g) ?? []).map(Number) : [];
  return { code, stop, pauses, has: (name: string) => existsSync(at(name)) };
}

it('restarts a follower that keeps crashing, and passes SIGTERM on', async () => {
  const { has, pauses, stop } = start(`echo 1010 >now; echo >>runs; [ $(wc -l <runs) -gt 7 ] || exit 134; ${SERVES}`);
  await until(() => has('serving'));
  expect(pauses()).toEqual([1, 2, 4, 8, 16, 30, 30]);
  expect(await stop()).toBe(0);
});

it('ends if the follower of a new Pod cannot start', async () => {
  const { has, code } = start('exit 2');
  expect([await code, has('state')]).toEqual([2, false]);
});

it('starts the follower soon after one kill of the container', async () => {
  const { has, pauses } = start(SERVES, '0');
  await until(() => has('serving'));
  expect(pauses()[0]).toBeLessThan(30);
});

it("outlasts the kubelet's back-off after a second kill, and can be stopped meanwhile", async () => {
  const { has, pauses, stop } = start(SERVES, '990');
  await until(() => pauses().length === 1);
  expect(pauses()[0]).toBeGreaterThanOrEqual(600);
  expect([await stop(), has('serving')]).toEqual([0, false]);
});
