// The test pauses its own process, render thread included, while a valid object is rendered.
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { spawn } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import { RenderHost } from '../../src/render/host/render-host.js';
import { component, renderConfig, site } from '../support/render-config.js';
import { KEPT } from '../support/rooted-host.js';
import { openRooted } from '../support/runtime-world.js';
import { post } from './posting.js';

/** Long enough to be caught at it, and far below the limits. */
const TEMPLATE = '<% for (let at = 0; at < 3e7; at++); %><%= item.spec.line %>\n';
const config = renderConfig({
  components: [component('site', TEMPLATE)],
  admission: { renderTimeoutMs: 1_000, budgetMs: 20_000 },
  render: { timeoutMs: 2_000 },
});

let close;
afterEach(() => close());

/** Pauses this process as soon as the object's instance runs. */
async function pauseDuring(work, host, name, seconds) {
  let hasEnded = false;
  void work.finally(() => (hasEnded = true));
  const script = `until grep -q "^State:.T" /proc/$0/status; do sleep 0.05; done; sleep ${seconds}; kill -CONT $0`;
  const waker = spawn('sh', ['-c', script, String(process.pid)], { stdio: 'ignore' });
  const isRunning = ({ stage, running }) => stage === 'instances' && running?.name === name;
  while (!hasEnded && !isRunning(host.progress)) await setImmediate();
  if (!hasEnded) process.kill(process.pid, 'SIGSTOP');
  await work;
  waker.kill();
}

/** A pause can miss the instance, so the attempt is repeated until a render has timed out. */
async function untilTimedOut(attempt) {
  for (let round = 0; round < 10; round++) if (await attempt(`site-${round}`)) return;
  throw new Error('no pause met a render');
}

describe('a pause that outlasts the timeout', () => {
  it('does not deny the reviewed object', async () => {
    const world = await openRooted({ config });
    close = () => world.close();
    const review = jest.spyOn(world.runtime.host, 'review');
    await untilTimedOut(async (name) => {
      review.mockClear();
      const reply = post(world, name, { line: name }, { dryRun: true });
      await pauseDuring(reply, world.runtime.host, name, 1.4);
      expect(await reply).toMatchObject({ allowed: true, reason: 'passed' });
      return review.mock.calls.length > 1;
    });
  });

  it('does not quarantine a stored object', async () => {
    const world = await openRooted({ config });
    close = () => world.close();
    await untilTimedOut(async (name) => {
      const settled = world.store(site(name, { line: name })).then(() => world.runtime.coordinator.settled());
      await pauseDuring(settled, world.runtime.host, name, 2.2);
      expect(world.runtime.coordinator.quarantined).toEqual([]);
      expect(world.runtime.coordinator.problem).toBeUndefined();
      return JSON.stringify(world.log).includes('the next may take twice as long');
    });
  });

  it('does not stop the cold render of an offline command', async () => {
    const objects = ['a', 'b', 'c', 'd'].map((name) => site(name, { line: name }));
    const host = new RenderHost({ config, objects: () => objects });
    close = () => host.close();
    const reply = host.reconcile({ timeoutMs: 2_000, boundsCold: true }, new AbortController().signal, KEPT);
    await pauseDuring(reply, host, 'a', 2.2);
    expect(await reply).toMatchObject({ kind: 'rendered' });
  });
});
