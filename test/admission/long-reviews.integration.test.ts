import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { USUAL_COMMAND } from '../../src/config/render-config.js';
import { closeAtEnd } from '../support/cleanup.js';
import { component, output, renderConfig, site } from '../support/render-config.js';
import { openRooted } from '../support/runtime-world.js';
import { byLine, Held, ScriptedChecker } from '../support/scripted-checker.js';
import { post } from './posting.js';

const READERS = 300;
/** Half a second for each try. */
const HURRIED = { timeout: '1s', user: 'operator' };

/** Every site reads the site `shared`, and spins for a few milliseconds if that says so. */
const READER = `<% const common = resources.sites.find('shop', 'shared')?.spec ?? {}; %>
<% if (common.spin) for (let at = 0; at < 1e7; at++); %>
<% if (common.forbids && common.forbids === item.spec.line) throw new Error('forbidden'); %>
backend <%= item.metadata.name %>
  # <%= item.spec.line %> <%= common.refuses === item.spec.line ? 'refused' : (common.line ?? '') %>
`;
/** Once `shared` exists, the sites with a rank compete for one key. */
const CLAIM = `<% const { rank } = item.spec;
if (resources.sites.find('shop', 'shared') && rank) shared.publish('address', 'main', item.metadata.name, { rank }); %>`;
/** A change of the site `global` needs a check of the whole text. */
const MAIN = `global
  # <%= resources.sites.find('shop', 'global')?.spec.line ?? '' %>
defaults
  mode http
<%~ group('lines') %>
`;

let world;
afterEach(() => world.close());

async function open({ readers = 3, scope = 'change', components = [], buildsGraph = true } = {}) {
  const checker = new ScriptedChecker();
  const config = renderConfig({
    components: [component('site', READER), ...components],
    outputs: [output('haproxy.cfg', MAIN)],
    check: { scope, command: USUAL_COMMAND },
    admission: { renderTimeoutMs: 500 },
  });
  const objects = Array.from({ length: readers }, (_, at) => site(`r${at}`, { line: `r${at}` }));
  world = await openRooted({ config, objects, checker });
  // A server builds the graph while HAProxy checks the first render. This checker answers at once, so the build would
  // take a varying share of the first review's half second.
  if (buildsGraph) await world.runtime.host.request('graphProfile', null);
  return checker;
}

/** Like the API server, this gives each try of a creation its own uid and time. */
function tryCreate(name, spec, posting = HURRIED) {
  const metadata = { uid: randomUUID(), creationTimestamp: new Date().toISOString() };
  return post(world, name, spec, { ...posting, metadata });
}

async function untilJudged(send, between = () => undefined) {
  for (let tries = 1; tries < 100; tries++) {
    const reply = await send();
    if (reply.allowed || reply.code < 500) return { ...reply, tries };
    await between(tries);
  }
  throw new Error('no verdict');
}

/** Holds the checks of reviews that have this word. */
function holdChecksOf(checker, word) {
  const held = new Held();
  checker.verdict = async (request) => {
    const [{ text }] = await request.files();
    return request.lane === 'admission' && text.includes(word) ? held.verdict(request) : byLine(request);
  };
  return held;
}

const reviewChecks = (checker) => checker.seen.filter(({ lane }) => lane === 'admission');

describe('a render that takes longer than the deadline and admission.renderTimeout', () => {
  it('passes on a retry, and runs each reader once although the inputs keep changing', async () => {
    await open({ readers: READERS });
    const reply = await untilJudged(
      () => tryCreate('shared', { line: 'new', spin: true }),
      (tries) => world.store(site('r0', { line: `version ${tries}` })),
    );
    expect(reply.allowed).toBe(true);
    expect(world.records[0]).toMatchObject({ reason: 'continuing', code: 504 });
    expect(reply.executed).toBeGreaterThan(READERS);
    expect(reply.executed).toBeLessThanOrEqual(READERS + reply.tries + 1);
  });

  it('lets other reviews and stored changes pass before it ends', async () => {
    await open({ readers: 20 * READERS });
    // A review goes on only after its first slice. With so many readers, a busy machine needs over half a second for that.
    const send = () => tryCreate('shared', { line: 'new', spin: true }, { ...HURRIED, timeout: '3s' });
    expect(await send()).toMatchObject({ reason: 'continuing', retryAfterSeconds: 1 });
    for (const user of ['developer', 'operator'])
      expect(await post(world, user, { line: user }, { user })).toMatchObject({ reason: 'passed' });
    await world.store(site('r0', { line: 'moved' }));
    expect((await world.runtime.host.request('acceptedFiles', null))[0].text).toContain('moved');
    expect(await send()).toMatchObject({ reason: 'continuing' });
  });

  it('runs its slices without a request for each, lets other requests pass, and ends its turn on demand', async () => {
    await open({ readers: READERS });
    const { host } = world.runtime;
    await host.withRenders(async (handles) => {
      const body = { change: site('shared', { line: 'new', spin: true }), without: [], timeoutMs: 60_000, sliceMs: 0 };
      const never = Date.now() + 600_000;
      const review = (more) =>
        host.review({ ...body, expiresAt: never, ...more }, new AbortController().signal, handles);
      const { session } = (await review()).render;
      const takeTurn = () => review({ session, continues: true, runsUntil: never });

      const interrupted = takeTurn();
      await host.request('status', null);
      host.tell('preempt', null);
      expect((await interrupted).render).toEqual({ kind: 'paused', session });
      expect((await takeTurn()).render).toMatchObject({ kind: 'rendered', executed: READERS + 1 });
    });
  });

  it.each([
    ['passes', 'harmless', { allowed: true }],
    ['gets a retry', 'late', { allowed: false, reason: 'ledger' }],
  ])('%s if a %s site is admitted during its last check', async (_, line, expected) => {
    const checker = await open({ readers: READERS });
    const send = (posting) => tryCreate('shared', { line: 'new', spin: true, forbids: 'late' }, posting);
    expect(await send()).toMatchObject({ reason: 'continuing' });
    await world.store(site('r0', { line: 'moved' }));
    const update = { user: 'developer', operation: 'UPDATE', oldSpec: { line: 'r1' } };
    let concurrent;
    checker.verdict = async (request) => {
      const [{ text }] = await request.files();
      if (text.includes('moved new')) concurrent = await post(world, 'r1', { line }, update);
      return byLine(request);
    };
    let reply;
    do reply = await send({ user: 'operator' });
    while (reply.reason === 'continuing');
    expect(concurrent).toMatchObject({ allowed: true });
    expect(reply).toMatchObject(expected);
  });

  it('goes on at its retry if its first try has to wait for the graph of the first render', async () => {
    await open({ readers: 20 * READERS, buildsGraph: false });
    const spec = { line: 'new', spin: true };
    expect(await tryCreate('shared', spec)).toMatchObject({ allowed: false, code: 504, retryAfterSeconds: 1 });
    expect(await post(world, 'other', { line: 'other' }, { user: 'developer' })).toMatchObject({ reason: 'passed' });
    expect(await tryCreate('shared', spec)).toMatchObject({ reason: 'continuing' });
  });

  it.each([
    ['a template', { forbids: 'late' }],
    ['the checker', { refuses: 'late' }],
  ])('is denied if %s refuses it with an object that has changed meanwhile', async (_, rule) => {
    await open({ readers: READERS });
    const send = () => tryCreate('shared', { line: 'new', spin: true, ...rule });
    expect(await send()).toMatchObject({ reason: 'continuing' });
    await world.store(site('r0', { line: 'late' }));
    expect(await untilJudged(send)).toMatchObject({ code: 400, reason: 'refused' });
    expect(world.runtime.admission.ledger.size).toBe(0);
  });

  it('passes if the object that it would break has been changed meanwhile', async () => {
    await open({ readers: READERS });
    const send = () => tryCreate('shared', { line: 'new', spin: true, forbids: 'r0' });
    expect(await send()).toMatchObject({ reason: 'continuing' });
    await world.store(site('r0', { line: 'repaired' }));
    expect(await untilJudged(send)).toMatchObject({ allowed: true });
  });

  it('does not warn of a takeover from an object that had won only in an earlier try', async () => {
    await open({ readers: READERS, components: [component('claim', CLAIM, { group: 'claims' })] });
    await world.store(site('r0', { line: 'r0', rank: '1' }));
    await world.store(site('r1', { line: 'r1', rank: '2' }));
    const send = () => tryCreate('shared', { line: 'new', spin: true });
    expect(await send()).toMatchObject({ reason: 'continuing' });
    // Without the reviewed object, this changes no template's result.
    await world.store(site('r0', { line: 'r0' }));
    expect(await untilJudged(send)).toMatchObject({ allowed: true, warnings: [] });
  });
});

describe('a check that takes longer than the deadline', () => {
  it('goes on, and the retry checks only what has changed since', async () => {
    const checker = await open();
    const held = holdChecksOf(checker, 'tuned');
    const send = (posting) => tryCreate('global', { line: 'tuned' }, posting);
    expect([await send(), await send()]).toMatchObject([{ reason: 'continuing' }, { reason: 'continuing' }]);
    await world.store(site('r1', { line: 'moved' }));
    held.end();
    expect(await send({ user: 'operator' })).toMatchObject({ reason: 'passed' });
    const checks = reviewChecks(checker);
    expect(checks.map(({ plan }) => plan.scope)).toEqual(['text', 'change']);
    expect(checker.texts[checker.seen.indexOf(checks[1])]).toContain('moved');
  });

  it('leaves the slot of ordinary reviews, and goes on in the slow one once its client has retried', async () => {
    const checker = await open({ scope: 'full' });
    const held = holdChecksOf(checker, 'costly');
    const send = (posting) => tryCreate('web', { line: 'costly' }, posting);
    expect([await send(), await send()]).toMatchObject([{ reason: 'checker-aborted' }, { reason: 'continuing' }]);
    expect(await post(world, 'other', { line: 'other' }, { dryRun: true })).toMatchObject({ reason: 'passed' });
    held.end();
    expect(await send({ user: 'operator' })).toMatchObject({ reason: 'known' });
    expect(reviewChecks(checker).map(({ isSlow }) => isSlow)).toEqual([undefined, true, undefined]);
  });

  it('holds back a change that an outage would admit for five retries only, and a deletion for none', async () => {
    holdChecksOf(await open(), 'global');
    const posting = { ...HURRIED, failsOpen: true };
    const created = await untilJudged(() => tryCreate('global', { line: 'tuned' }, posting));
    expect(created).toMatchObject({ allowed: true, reason: 'unchecked-late', tries: 6 });
    await world.store(site('global', { line: 'tuned' }));
    expect(await post(world, 'global', {}, { ...posting, operation: 'DELETE' })).toMatchObject({ allowed: true });
    expect(world.runtime.admission.queueLength).toBe(0);
  });

  it('is stopped, and its render released, when the user sends another version of the object', async () => {
    const checker = await open();
    holdChecksOf(checker, 'tuned');
    const review = jest.spyOn(world.runtime.host, 'review');
    expect(await tryCreate('global', { line: 'tuned' })).toMatchObject({ reason: 'continuing' });
    expect(await tryCreate('global', { line: 'other' }, { user: 'operator' })).toMatchObject({ reason: 'passed' });
    expect(reviewChecks(checker)[0].signal.aborted).toBe(true);
    const { render } = (await review.mock.results[0].value).render;
    await expect(world.runtime.host.request('files', { render })).rejects.toThrow('not kept any more');
  });
});

describe('retries that alternate between replicas', () => {
  /** client-go makes this many requests. */
  const CLIENT_TRIES = 11;

  /** Returns a function that makes `world` the next replica. */
  async function openReplicas(count, options, prepare = (_checker) => undefined) {
    const replicas = [];
    for (let at = 0; at < count; at++) {
      prepare(await open(options));
      replicas.push(world);
    }
    closeAtEnd(() => Promise.all(replicas.filter((one) => one !== world).map((one) => one.close())));
    let tries = 0;
    return () => void (world = replicas[tries++ % count]);
  }

  it('get a verdict, and no replica starts the render again', async () => {
    const chooseReplica = await openReplicas(2, { readers: READERS });
    const reply = await untilJudged(() => {
      chooseReplica();
      return tryCreate('shared', { line: 'new', spin: true });
    });
    expect(reply).toMatchObject({ allowed: true, executed: READERS + 1 });
    expect(reply.tries).toBeGreaterThan(2);
  });

  it('admit a change that an outage would admit before its client gives up', async () => {
    const chooseReplica = await openReplicas(3, {}, (checker) => holdChecksOf(checker, 'global'));
    const send = () => {
      chooseReplica();
      return tryCreate('global', { line: 'tuned' }, { ...HURRIED, failsOpen: true });
    };
    const reply = await untilJudged(send, () => sleep(1_000));
    expect(reply).toMatchObject({ allowed: true, reason: 'unchecked-late' });
    expect(reply.tries).toBeLessThanOrEqual(CLIENT_TRIES);
  });
});

it('one review of each user goes on, for at most four users', async () => {
  await open({ readers: 20 * READERS });
  const users = ['a', 'a', 'b', 'c', 'd', 'e'];
  const spec = { line: 'new', spin: true };
  await Promise.all(users.map((user) => tryCreate('shared', spec, { user, timeout: '6s' })));
  const continued = world.records.filter(({ reason }) => reason === 'continuing').map(({ user }) => user);
  expect([continued.length, new Set(continued).size, world.runtime.admission.queueLength]).toEqual([4, 4, 4]);
});
