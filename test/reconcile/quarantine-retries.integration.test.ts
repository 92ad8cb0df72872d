import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';

import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { component, renderConfig } from '../support/render-config.js';
import { openRooted, type World, type WorldOptions } from '../support/runtime-world.js';
import { makeScratch } from '../support/scratch.js';
import { byLine, Held, oneAtATime, ScriptedChecker, silently, unavailable } from '../support/scripted-checker.js';
import { until } from '../support/until.js';

// A site writes its own line, or that of the site `shared`, and a server line with the address of `endpoints`.
const TEMPLATE = `<% const read = (name) => resources.sites.find(renderSubject.namespace, name)?.spec; %>
<% if (item.spec.line || item.spec.usesShared) { %>
<%= renderSubject.namespace %>/<%= renderSubject.name %> <%= item.spec.line ?? read('shared')?.value ?? '' %>
server <%= read('endpoints')?.value ?? 'none' %>
<% } %>
`;
const configWith = (extraContext = {}) => renderConfig({ components: [component('site', TEMPLATE)], extraContext });

function site(title: string, spec?: object): ObjectChange {
  const [namespace = '', name = ''] = title.split('/');
  return { alias: 'sites', namespace, name, text: spec && JSON.stringify({ metadata: { namespace, name }, spec }) };
}
const many = (count: number, spec: object, title = (at: number) => `bad/b${at}`) =>
  Array.from({ length: count }, (_, at) => site(title(at), spec));

let world: World;
let checker: ScriptedChecker;
afterEach(() => world.close());

async function open(objects: ObjectChange[], verdict = oneAtATime, more: Partial<WorldOptions> = {}) {
  checker = new ScriptedChecker(verdict);
  world = await openRooted({ config: configWith(), objects, checker, ...more });
  await world.runtime.coordinator.settled();
}
const served = async () => (await world.runtime.host.request('acceptedFiles', null)).map(({ text }) => text).join('');
const quarantined = () => world.runtime.coordinator.quarantined.map(({ name }) => name).sort();

/** The checks that these changes cause, by lane. */
async function checksOf(...changes: ObjectChange[]) {
  const before = checker.runs;
  await world.store(...changes);
  const count = (lane: string) => checker.seen.slice(before).filter((request) => request.lane === lane).length;
  return { reconcile: count('reconcile'), retry: count('retry') };
}

describe('objects that the checker refused', () => {
  it('cost no check when their endpoints change', async () => {
    await open(many(20, { line: 'refused' }));
    expect(await checksOf(site('bad/endpoints', { value: 'new' }), site('shop/a', { line: 'one' }))).toEqual({
      reconcile: 1,
      retry: 0,
    });
    expect([quarantined().length, await served()]).toEqual([20, 'shop/a one\nserver none\n']);
  });

  it('are checked again if their server line was refused and changes', async () => {
    await open([site('bad/a', { line: 'one' }), site('bad/endpoints', { value: 'refused' })]);
    expect(quarantined()).toEqual(['a']);
    await world.store(site('bad/endpoints', { value: 'good' }));
    expect([quarantined(), await served()]).toEqual([[], 'bad/a one\nserver good\n']);
  });

  it('are released together, with one check, when their common cause is repaired', async () => {
    await open([...many(20, { usesShared: true }), site('bad/shared', { value: 'refused' })]);
    expect(await checksOf(site('bad/shared', { value: 'good' }))).toEqual({ reconcile: 0, retry: 1 });
    expect(quarantined()).toEqual([]);
  });

  it('do not delay a publication while they are being retried', async () => {
    await open(many(20, { line: 'refused' }));
    const retry = new Held();
    checker.verdict = (request) => (request.lane === 'retry' ? retry.verdict(request) : oneAtATime(request));
    const { coordinator } = world.runtime;
    coordinator.change(many(20, { line: 'refused again' }));
    await retry.started;
    coordinator.change([site('shop/a', { line: 'one' })]);
    await until(async () => (await served()).includes('shop/a one'));
    retry.end();
    await coordinator.settled();
    expect(coordinator.quarantined.filter(({ reason }) => reason.includes('refused again'))).toHaveLength(20);
  });

  it('stay quarantined while the checker is unavailable, and are retried without another change', async () => {
    await open([site('bad/a', { line: 'refused' })]);
    checker.verdict = () => unavailable('killed');
    await world.store(site('bad/a', { line: 'fixed' }));
    expect(quarantined()).toEqual(['a']);
    checker.verdict = byLine;
    await until(() => quarantined().length === 0);
    expect(await served()).toContain('fixed');
  });

  it("do not make another namespace's repair wait for all of them", async () => {
    await open([...many(100, { line: 'refused' }), site('shop/a', { line: 'refused' })], byLine);
    const before = checker.runs;
    await world.store(...many(100, { line: 'refused again' }), site('shop/a', { line: 'fixed' }));
    expect(checker.texts.slice(before).findIndex((text) => text.includes('fixed'))).toBeLessThan(2);
  });
});

describe('many new bad objects that the checker names one at a time', () => {
  it.each([
    ['in one namespace', 3, many(60, { line: 'refused' })],
    ['in many namespaces', 6, many(60, { line: 'refused' }, (at) => `bad${at}/b`)],
  ])('%s hold up a publication for %i checks', async (_, bound, bad) => {
    await open([site('shop/a', { line: 'one' })]);
    const before = checker.runs;
    await world.store(...bad, site('bad/good', { line: 'two' }), site('shop/a', { line: 'three' }));
    expect(checker.seen.slice(before).findIndex(({ lane }) => lane === 'retry')).toBe(bound);
    expect(world.log.filter(({ msg }) => msg === 'reconcile failed')).toEqual([]);
    expect(await served()).toBe('bad/good two\nserver none\nshop/a three\nserver none\n');
    expect(world.runtime.coordinator.quarantined.filter(({ reason }) => reason.includes('refused'))).toHaveLength(60);
  });

  it('are all found if one change makes them bad, and no cycle fails', async () => {
    await open([...many(30, { usesShared: true }), site('bad/shared', { value: 'good' })]);
    await world.store(site('bad/shared', { value: 'refused' }));
    expect(world.log.filter(({ msg }) => msg === 'reconcile failed')).toEqual([]);
    expect([quarantined().length, await served()]).toEqual([30, '']);
  });
});

describe('after a restart', () => {
  const scratch = makeScratch();
  afterAll(() => scratch.remove());
  const objects = [...many(50, { line: 'refused' }), site('shop/a', { line: 'one' })];
  let runs = 0;

  async function stopped(): Promise<string> {
    const output = scratch.folder(`out${++runs}`);
    await open(objects, byLine, { output });
    await world.close();
    return output;
  }

  it('the verdicts are kept, also if the endpoints have changed', async () => {
    await open([...objects, site('bad/endpoints', { value: 'new' })], oneAtATime, { output: await stopped() });
    expect([checker.runs, quarantined().length]).toEqual([1, 50]);
  });

  it('an object that was repaired meanwhile is released', async () => {
    await open([...objects, site('bad/b7', { line: 'fixed' })], oneAtATime, { output: await stopped() });
    expect([quarantined().length, await served()]).toEqual([49, expect.stringContaining('bad/b7 fixed')]);
  });

  it('another configuration or checker gets its own verdicts', async () => {
    const passing = () => Promise.resolve({ kind: 'passed', warnings: [], durationMs: 1 } as const);
    await open(objects, passing, { output: await stopped(), config: configWith({ other: true }) });
    expect(quarantined()).toEqual([]);
    await world.close();
    const upgraded = Object.assign(new ScriptedChecker(passing), { probeVersion: () => Promise.resolve('next') });
    await open(objects, passing, { output: await stopped(), checker: upgraded });
    expect(quarantined()).toEqual([]);
  });

  it('a record of an older format, without verdicts, is retried after the first publication', async () => {
    const output = await stopped();
    const file = join(output, 'quarantine.json');
    const withoutVerdicts = (key: string, value: unknown) => (key === 'verdict' ? undefined : value);
    writeFileSync(file, JSON.stringify(JSON.parse(readFileSync(file, 'utf8'), withoutVerdicts)));
    await open(objects, byLine, { output });
    expect(checker.seen.map(({ lane }) => lane)).toEqual(['reconcile', 'retry', 'retry']);
    expect(quarantined()).toHaveLength(50);
  });
});

it.each([byLine, oneAtATime, silently])('ends with exactly the bad objects in quarantine: %p', async (verdict) => {
  const title = fc.tuple(fc.constantFrom('x', 'y'), fc.constantFrom(...'abcdef')).map((parts) => parts.join('/'));
  const line = fc.option(fc.constantFrom('one', 'two', 'refused 1', 'refused 2'), { nil: undefined });
  const batches = fc.array(fc.array(fc.tuple(title, line), { maxLength: 10 }), { maxLength: 5 });
  const lines = new Map<string, string | undefined>();
  await open([], verdict);
  const property = fc.asyncProperty(batches, async (history) => {
    for (const batch of history) {
      for (const [name, text] of batch) lines.set(name, text);
      const cycles = world.reports.length;
      world.runtime.coordinator.change(batch.map(([name, text]) => site(name, text ? { line: text } : undefined)));
      await until(() => world.reports.length > cycles);
    }
    await world.runtime.coordinator.settled();
    const stored = [...lines].filter(([, text]) => text !== undefined);
    const held = world.runtime.coordinator.quarantined.map(({ namespace, name }) => `${namespace}/${name}`);
    expect(held.sort()).toEqual(stored.flatMap(([name, text]) => (text?.includes('refused') ? [name] : [])).sort());
    const text = await served();
    for (const [name, own] of stored.filter(([name]) => !held.includes(name)))
      expect(text).toContain(`${name} ${own}\n`);
  });
  await fc.assert(property, { seed: 26, numRuns: 25, endOnFailure: true });
});
