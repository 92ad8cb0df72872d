import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import { post } from '../admission/posting.js';
import { gone, site } from '../support/render-config.js';
import { until } from '../support/until.js';
import { openReplica } from './replica.js';

const STORED = [site('empty', {}), site('full', { value: 'fine' })];
const replica = await openReplica(STORED);
const { world } = replica;
const review = (name: string, spec: object, timeout?: string) =>
  post(world, name, spec, { dryRun: true, ...(timeout && { timeout }) });

// A new line each time, because a cached verdict would not stall.
let round = 0;
beforeEach(() => {
  replica.stall('slow');
  replica.deliver(site('unrelated', { line: `slow ${++round}` }));
});
afterEach(async () => {
  replica.deliver(...['unrelated', 'other'].map((name) => gone('sites', 'shop', name)), ...STORED);
  await replica.catchUp();
});
afterAll(() => replica.close());

it('admits a change that needs a delivered one', async () => {
  replica.deliver(site('empty', { value: 'repaired' }));
  expect(await review('new', { needs: 'empty' })).toMatchObject({ allowed: true, reason: 'passed' });
});

it('denies a change that breaks a delivered one', async () => {
  replica.deliver(site('other', { copies: 'full' }));
  expect(await review('full', { value: 'refused' })).toMatchObject({ allowed: false, code: 400 });
});

it('denies a claim that a delivered object has', async () => {
  replica.deliver(site('other', { claims: 'x' }));
  expect(await review('zeta', { claims: 'x' })).toMatchObject({
    code: 400,
    message: expect.stringContaining('is taken'),
  });
});

it('sees that a new list lacks an object', async () => {
  world.runtime.coordinator.relist({ alias: 'sites' }, [site('empty', {})]);
  expect(await review('new', { needs: 'full' })).toMatchObject({ allowed: false, code: 400 });
});

it.each([{ bad: true }, { line: 'refused' }])('does not wait for the unrelated change %j', async (spec) => {
  replica.deliver(site('other', spec));
  expect(await review('new', { needs: 'full' })).toMatchObject({ allowed: true });
  expect(await review('new', { line: `refused ${round}` })).toMatchObject({ code: 400, checkerRuns: 1 });
});

it.each([{ bad: true }, { line: 'refused' }])('waits for the quarantine of the related change %j', async (spec) => {
  replica.deliver(site('other', { ...spec, claims: 'x' }));
  expect(await review('zeta', { claims: 'x' }, '2s')).toMatchObject({ allowed: false, code: 503, reason: 'backlog' });
  const waiting = review('zeta', { claims: 'x' });
  await until(() => world.runtime.admission.queueLength === 1);
  await replica.catchUp();
  expect(await waiting).toMatchObject({ allowed: true });
});

it('sees a quarantined object that a delivered change repairs', async () => {
  replica.deliver(site('other', { needs: 'empty', claims: 'x' }));
  await replica.catchUp();
  replica.stall('slow');
  replica.deliver(site('empty', { value: 'repaired' }), site('unrelated', { line: 'slower' }));
  expect(await review('zeta', { claims: 'x' })).toMatchObject({ allowed: false, code: 400 });
});

it('sees a quarantined object that a cycle has released while its check waits', async () => {
  replica.deliver(site('other', { needs: 'empty', line: 'released' }));
  await replica.catchUp();
  replica.stall('slow');
  replica.deliver(site('empty', { value: 'repaired' }));
  await until(() => replica.isCheckWaiting);
  expect(await review('empty', {})).toMatchObject({ allowed: false, code: 400 });
});

it('waits for a delivered object that only the reviewed change would save from quarantine', async () => {
  replica.deliver(site('full', { value: 'refused' }), site('other', { value: 'fine', copies: 'full' }));
  expect(await review('full', { value: 'fine', needs: 'other' }, '2s')).toMatchObject({ code: 503, reason: 'backlog' });
});
