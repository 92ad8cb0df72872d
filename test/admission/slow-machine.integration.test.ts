// The test pauses its own process, render thread included, while a valid object is rendered.
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { spawn } from 'node:child_process';
import { setImmediate } from 'node:timers/promises';
import { USUAL_COMMAND } from '../../src/config/render-config.js';
import { acceptsOf, EmbeddedCluster } from '../../src/manifests/embedded-cluster.js';
import { RenderHost } from '../../src/render/host/render-host.js';
import { Engine } from '../../src/tools/offline/engine.js';
import { component, output, renderConfig, site } from '../support/render-config.js';
import { KEPT, rootedHost } from '../support/rooted-host.js';
import { openRooted } from '../support/runtime-world.js';
import { ScriptedChecker } from '../support/scripted-checker.js';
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

  it('does not cost an offline command its verdict, although it outlasts admission.budget too', async () => {
    const checker = new ScriptedChecker();
    const check = jest.spyOn(checker, 'check');
    const engine = new Engine({
      config: renderConfig({
        components: [component('site', `backend ${TEMPLATE}`)],
        outputs: [output('haproxy.cfg', "global\ndefaults\n  mode http\n<%~ group('lines') %>\n")],
        check: { scope: 'change', command: USUAL_COMMAND },
        admission: { renderTimeoutMs: 1_000, budgetMs: 1_200 },
      }),
      cluster: new EmbeddedCluster('.', acceptsOf(config.watchedResources)),
      checker,
    });
    close = () => engine.close();
    await engine.start();
    const review = jest.spyOn(engine.host, 'review');
    await untilTimedOut(async (name) => {
      review.mockClear();
      const change = site(name, { line: name });
      const result = engine.judge({ change, label: name, title: name, dryRun: true });
      await pauseDuring(result, engine.host, name, 1.4);
      expect((await result).verdict).toMatchObject({ kind: 'allowed', reason: 'passed' });
      return review.mock.calls.length > 1;
    });
    // Like the check of a retry, it gets the longer timeout.
    expect(check).toHaveBeenLastCalledWith(expect.objectContaining({ lane: 'admission', isSlow: true }));
  });
});

describe('a render that is repeated with a longer timeout', () => {
  it('is not stopped by the timeout of the review before it', async () => {
    const host = await rootedHost(renderConfig({ components: [component('site', '<% for (;;); %>')] }));
    close = () => host.close();
    const body = { change: site('endless', {}), without: [], expiresAt: Date.now() + 60_000 };
    const first = host.request('review', { ...body, timeoutMs: 500 });
    const startedAt = performance.now();
    const repeated = host.request('review', { ...body, timeoutMs: 2_000 });
    expect((await first).render.kind).toBe('timeout');
    expect((await repeated).render.kind).toBe('timeout');
    // A slow machine can only add to this time.
    expect(performance.now() - startedAt).toBeGreaterThan(2_000);
  });
});
