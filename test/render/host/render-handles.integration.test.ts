import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { CheckBatcher } from '../../../src/admission/check-batcher.js';
import { post } from '../../admission/posting.js';
import { BACKEND, backendsConfig, component, site } from '../../support/render-config.js';
import { renderReview } from '../../support/rooted-host.js';
import { openRooted } from '../../support/runtime-world.js';
import { byLine, Held, ScriptedChecker, silently, unavailable } from '../../support/scripted-checker.js';
import { until } from '../../support/until.js';

const config = backendsConfig({
  components: [component('site', `<% if (item.spec.loop) for (;;); %>\n${BACKEND}`)],
  render: { timeoutMs: 1_500 },
});
const throwing = () => Promise.reject(new Error('a bug'));

let world;
afterEach(() => world.close());

/** Runs the work, and returns how many renders it made and how many of those the thread still retains. */
async function rendersOf(verdict, work) {
  const checker = new ScriptedChecker();
  world = await openRooted({ config, checker, objects: [site('old', { line: 'old' })] });
  checker.verdict = verdict;
  const { host } = world.runtime;
  // Renders are numbered consecutively.
  const mark = async () => (await renderReview(host, site('mark', { line: 'mark' }))).render;
  const first = await mark();
  await work(host);
  const last = await mark();
  const between = Array.from({ length: last - first - 1 }, (_, at) => first + 1 + at);
  const files = await Promise.allSettled(between.map((render) => host.request('files', { render })));
  return { made: between.length, retained: files.filter(({ status }) => status === 'fulfilled').length };
}

describe('the renders of a review are released', () => {
  it.each([
    ['passed', 'fine', byLine],
    ['refused', 'refused', byLine],
    ['checker-timeout', 'fine', () => unavailable('timeout')],
    ['checker-failed', 'fine', throwing],
  ])('when it ends as %s', async (reason, line, verdict) => {
    const work = async () => expect(await post(world, 'a', { line })).toMatchObject({ reason });
    expect(await rendersOf(verdict, work)).toEqual({ made: 1, retained: 0 });
  });

  it('after an internal error', async () => {
    const work = async (host) => {
      jest.spyOn(host, 'request').mockImplementationOnce(throwing);
      expect(await post(world, 'a', { line: 'fine' })).toMatchObject({ reason: 'internal' });
    };
    expect(await rendersOf(byLine, work)).toEqual({ made: 1, retained: 0 });
  });

  it('when its deadline passes during the check, and its retry has a verdict', async () => {
    const check = new Held();
    const work = async () => {
      expect(await post(world, 'a', { line: 'fine' }, { timeout: '1s' })).toMatchObject({ code: 504 });
      check.end();
      expect(await post(world, 'a', { line: 'fine' })).toMatchObject({ allowed: true });
    };
    expect(await rendersOf(check.verdict, work)).toMatchObject({ retained: 0 });
  });

  it('when its caller aborts during the check', async () => {
    const check = new Held();
    const work = async () => {
      const caller = new AbortController();
      void check.started.then(() => caller.abort());
      await post(world, 'a', { line: 'fine' }, { signal: caller.signal });
    };
    expect(await rendersOf(check.verdict, work)).toEqual({ made: 1, retained: 0 });
  });

  it('when one arrives after the work has ended', async () => {
    const body = { without: [], change: site('a', { line: 'a' }), timeoutMs: 5_000, expiresAt: Date.now() + 60_000 };
    const work = async (host) => {
      const { signal } = new AbortController();
      const [reply] = await host.withRenders(async (handles) => [host.review(body, signal, handles)]);
      await reply;
    };
    expect(await rendersOf(byLine, work)).toEqual({ made: 1, retained: 0 });
  });

  it('with that of a shared check', async () => {
    const check = new Held();
    const work = async (host) => {
      const requests = jest.spyOn(host, 'combine');
      const first = post(world, 'first', { line: 'first' });
      await check.started;
      const queued = jest.spyOn(CheckBatcher.prototype, 'check');
      const others = ['a', 'b'].map((name) => post(world, name, { line: name }));
      await until(() => queued.mock.calls.length === 2);
      queued.mockRestore();
      check.end();
      await Promise.all([first, ...others]);
      expect(requests).toHaveBeenCalledTimes(1);
    };
    expect(await rendersOf(check.verdict, work)).toMatchObject({ retained: 0 });
  });
});

describe('the renders of a cycle are released', () => {
  const refuseAll = () => ({ kind: 'refused', findings: [], durationMs: 1 });

  it.each([
    ['it passes', { line: 'fine' }, byLine, 1],
    ['an object is quarantined by its line', { line: 'refused' }, byLine, 2],
    ['an object is quarantined by bisection', { line: 'refused' }, silently, 3],
    ['everything is refused', { line: 'fine' }, refuseAll, 2],
    ['the checker times out', { line: 'fine' }, () => unavailable('timeout'), 1],
    ['the checker throws', { line: 'fine' }, throwing, 1],
    ['a render times out', { loop: true }, byLine, 1],
  ])('when %s', async (_, spec, verdict, atLeast) => {
    const { made, retained } = await rendersOf(verdict, () => world.store(site('a', spec)));
    expect([made >= atLeast, retained]).toEqual([true, 0]);
  });

  it('with those of quarantine retries', async () => {
    const work = async () => {
      for (const line of ['refused', 'refused again', 'fine']) await world.store(site('a', { line }));
      expect(world.runtime.checker.seen.filter(({ lane }) => lane === 'retry')).toHaveLength(2);
    };
    expect(await rendersOf(byLine, work)).toMatchObject({ retained: 0 });
  });

  it('when it is aborted during the check', async () => {
    const check = new Held();
    const work = async () => {
      const stored = world.store(site('a', { line: 'fine' }));
      await check.started;
      await Promise.all([world.runtime.coordinator.close(), stored]);
    };
    expect(await rendersOf(check.verdict, work)).toEqual({ made: 1, retained: 0 });
  });
});
