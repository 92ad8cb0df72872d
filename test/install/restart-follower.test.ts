import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { chartFile } from '../../src/install/chart-files.js';
import { closeAtEnd } from '../support/cleanup.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';

/** The clock is a file, and `sleep` only records its argument. */
const CLOCK = 'date() { cat now; }; sleep() { echo "$1" >>pauses; }; echo 1000 >now';
const SERVES = 'trap "exit 0" TERM; touch serving; while :; do sleep 0.05; done';
const KILLS_CONTAINER = 'kill -KILL $PPID';

/** Starts a container. Those of one Pod share `scratch`. */
function start(follower: string, scratch = makeScratch(), clock = CLOCK) {
  const at = (name: string): string => join(scratch.path, name);
  rmSync(at('serving'), { force: true });
  const script = `${clock}\n${chartFile('files/restart-follower.sh')}`;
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

it('starts the follower at once after each clean stop', async () => {
  const pod = makeScratch();
  for (let round = 0; round < 3; round++) {
    const { has, pauses, stop } = start(SERVES, pod);
    await until(() => has('serving'));
    expect([await stop(), pauses()]).toEqual([0, []]);
  }
});

it('starts the follower within 30 seconds after each kill of the container', async () => {
  const pod = makeScratch();
  for (let round = 0; round < 3; round++) await start(KILLS_CONTAINER, pod).code;
  const { has, pauses } = start(SERVES, pod);
  await until(() => has('serving'));
  expect(pauses()).toHaveLength(3);
  expect(Math.max(...pauses())).toBeLessThan(30);
});

it('can be stopped during a pause', async () => {
  const pod = makeScratch();
  await start(KILLS_CONTAINER, pod).code;
  const { has, stop } = start(SERVES, pod, 'sleep() { exec sh -c "touch paused; exec sleep 600"; }');
  await until(() => has('paused'));
  expect([await stop(), has('serving')]).toEqual([0, false]);
});
