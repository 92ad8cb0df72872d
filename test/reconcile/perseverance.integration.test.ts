import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterEach, describe, expect, it } from '@jest/globals';

import { ThreadLost } from '../../src/render/host/render-thread.js';
import { component, renderConfig, site } from '../support/render-config.js';
import { openRooted, openWorld, type World } from '../support/runtime-world.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { oneAtATime, ScriptedChecker } from '../support/scripted-checker.js';

let scratch: Scratch | undefined;
let world: World | undefined;
afterEach(async () => {
  await world?.close();
  scratch?.remove();
});

describe('the reconcile loop', () => {
  it('gets on with more bad objects than one cycle may check', async () => {
    const bad = Array.from({ length: 40 }, (_, at) => site(`bad${at}`, { line: `refused ${at}` }));
    const checker = new ScriptedChecker(oneAtATime);
    world = openWorld({ config: renderConfig(), objects: [...bad, site('good', { line: 'good' })], checker });
    world.runtime.coordinator.start();
    await world.runtime.coordinator.settled();
    expect(world.runtime.coordinator.quarantined).toHaveLength(40);
    expect(world.reports.map(({ result }) => result)).toEqual(['refused', 'refused', 'unchanged']);
    const files = await world.runtime.host.request('acceptedFiles', null);
    expect(files.map(({ text }) => text)).toEqual(['good\n']);
  });

  it('renders again what it could not publish because the render thread was lost', async () => {
    scratch = makeScratch();
    const output = join(scratch.path, 'out');
    world = openWorld({ config: renderConfig(), objects: [site('a', { line: 'one' })], output });
    const { coordinator, host } = world.runtime;
    const request = host.request.bind(host);
    let asked = 0;
    host.request = (name, body) =>
      name === 'texts' && ++asked === 1 ? Promise.reject(new ThreadLost('it is gone')) : request(name, body);
    coordinator.start();
    await coordinator.settled();
    expect([asked, coordinator.problem]).toEqual([2, undefined]);
    expect(readFileSync(join(output, 'current/out.txt'), 'utf8')).toBe('one\n');
    expect(world.log.filter(({ level }) => level >= 40)).toEqual([]);
  });

  it('renews stored fault identities when the line and wording of a fault have changed', async () => {
    scratch = makeScratch();
    const stored = { objects: [site('a', { line: 'one' })], output: join(scratch.path, 'out') };
    const open = (template: string): ReturnType<typeof openRooted> =>
      openRooted({ ...stored, config: renderConfig({ components: [component('site', template)] }) });
    await (await open("<% fail('spec.line', 'old') %>")).close();

    world = await open("\n<% fail('spec.line', 'new', { expected: 'two' }) %>");
    await world.runtime.coordinator.settled();
    expect(world.runtime.coordinator.quarantined).toMatchObject([
      { faults: ['sites shop/a site:2 spec.line new "one"'], reason: 'spec.line: new (value: "one"; expected: two)' },
    ]);
  });

  it('gives what an earlier process put aside another try, since the configuration may have changed', async () => {
    scratch = makeScratch();
    const output = join(scratch.path, 'out');
    const template = "<% if (!extraContext.raw) fail('spec.line', 'is switched off'); %>\n<%= item.spec.line %>\n";
    const config = (raw: boolean) => renderConfig({ components: [component('site', template)], extraContext: { raw } });
    const objects = [site('a', { line: 'one' })];
    const first = await openRooted({ config: config(false), objects, output });
    expect(first.runtime.coordinator.quarantined).toHaveLength(1);
    await first.close();

    world = await openRooted({ config: config(true), objects, output });
    await world.runtime.coordinator.settled();
    expect(world.runtime.coordinator.quarantined).toEqual([]);
    const files = await world.runtime.host.request('acceptedFiles', null);
    expect(files.map(({ text }) => text)).toEqual(['one\n']);
  });
});
