import { afterEach, describe, expect, it, jest } from '@jest/globals';

import { backendsConfig, component, output, renderConfig, site } from '../support/render-config.js';
import { openRooted, type World } from '../support/runtime-world.js';
import { byLine, ScriptedChecker, unavailable } from '../support/scripted-checker.js';
import { post } from './posting.js';

/** A Site writes its line only if another Site asks for it, or is there. */
const TEMPLATE = `<% const user = item.spec.user ? resources.sites.find('shop', item.spec.user) : { spec: { uses: item.metadata.name } }; %>
<% if (user?.spec.uses === item.metadata.name) { %>
<%= item.spec.line %>
<% } %>
`;

let world: World;
afterEach(() => world.close());

function open(): Promise<World> {
  const config = renderConfig({ components: [component('site', TEMPLATE)] });
  const objects = [site('part', { line: 'good', user: 'whole' }), site('whole', { line: 'whole', uses: 'part' })];
  return openRooted({ config, checker: new ScriptedChecker(), objects });
}

describe('a change that passes only with one admitted a moment ago', () => {
  it('is not admitted: that one may never be stored', async () => {
    world = await open();
    const bad = { line: 'refused', user: 'whole' };
    expect(await post(world, 'part', bad, { operation: 'UPDATE' })).toMatchObject({ allowed: false, code: 400 });
    expect(await post(world, 'whole', { line: 'whole' }, { operation: 'UPDATE' })).toMatchObject({ allowed: true });
    const reply = await post(world, 'part', bad, { operation: 'UPDATE' });
    expect(reply).toMatchObject({ allowed: false, code: 503, reason: 'ledger' });
    expect(reply.message).toContain('passes only with a change that was admitted a moment ago');
  });

  it('is admitted once it is stored', async () => {
    world = await open();
    await post(world, 'whole', { line: 'whole' }, { operation: 'UPDATE' });
    await world.store(site('whole', { line: 'whole' }));
    const reply = await post(world, 'part', { line: 'refused', user: 'whole' }, { operation: 'UPDATE' });
    expect(reply).toMatchObject({ allowed: true });
  });
});

describe('a change that is refused only with one admitted a moment ago', () => {
  const bad = { line: 'refused', user: 'whole' };

  it('is asked to come again: that one may never be stored', async () => {
    world = await open();
    await post(world, 'whole', { line: 'whole', uses: 'late' }, { operation: 'UPDATE' });
    const reply = await post(world, 'late', bad);
    expect(reply).toMatchObject({ allowed: false, code: 503, reason: 'ledger' });
    expect(reply.message).toContain('clashes with a change that was admitted a moment ago');
  });

  it('is so, too, where the checker could not tell that in time', async () => {
    world = await open();
    await post(world, 'third', { line: 'third', uses: 'part' });
    const checker = world.runtime.checker as ScriptedChecker;
    checker.verdict = async (request) => {
      const outcome = await byLine(request);
      return outcome.kind === 'refused' ? outcome : unavailable('timeout');
    };
    const reply = await post(world, 'part', { line: 'refused', user: 'third' }, { operation: 'UPDATE' });
    expect(reply).toMatchObject({ allowed: false, code: 503, reason: 'ledger' });
    expect(reply.message).toContain('may depend on a change that was admitted a moment ago');
  });
});

it('a change that is refused after a good one of the same object is denied for good', async () => {
  world = await open();
  await post(world, 'part', { line: 'better', user: 'whole' }, { operation: 'UPDATE' });
  const before = (world.runtime.checker as ScriptedChecker).runs;
  const reply = await post(world, 'part', { line: 'refused', user: 'whole' }, { operation: 'UPDATE' });
  expect(reply).toMatchObject({ allowed: false, code: 400 });
  expect((world.runtime.checker as ScriptedChecker).runs).toBe(before + 1);
});

it('a change that reads one admitted a moment ago and passes without it too is admitted', async () => {
  world = await open();
  await post(world, 'whole', { line: 'other', uses: 'part' }, { operation: 'UPDATE' });
  const reply = await post(world, 'part', { line: 'better', user: 'whole' }, { operation: 'UPDATE' });
  expect(reply).toMatchObject({ allowed: true, checkerRuns: 1 });
});

it('a change that has nothing to do with the ledger is judged by one run', async () => {
  world = await openRooted({ config: backendsConfig(), checker: new ScriptedChecker() });
  await post(world, 'first', { line: 'first' });
  const before = (world.runtime.checker as ScriptedChecker).runs;
  expect(await post(world, 'second', { line: 'second' })).toMatchObject({ allowed: true });
  expect((world.runtime.checker as ScriptedChecker).runs).toBe(before + 1);
});

describe('a publication that loses a new key to one admitted a moment ago', () => {
  const PUBLISH = "<% shared.publish('words', item.spec.key, item.spec.line, { rank: item.metadata.name }); %>";
  const LINES = "<%~ group('lines') %>\n";
  const reader = (expression: string) => ({
    components: [
      component('reader', `backend z # <%= ${expression} %>\n`, { sources: ['zones'], consumes: ['claims'] }),
    ],
  });
  const outputs = (...more: ReturnType<typeof output>[]) => ({ outputs: [output('haproxy.cfg', LINES), ...more] });
  const directory = { ...output('files', ''), content: { from: 'cell', group: 'claims', cell: 'words' } } as const;

  async function review({ components = [], ...parts }: Parameters<typeof renderConfig>[0] = {}) {
    const publisher = component('site', PUBLISH, { group: 'claims' });
    const config = backendsConfig({
      ...parts,
      components: [publisher, component('name', 'backend <%= item.metadata.name %>\n'), ...components],
    });
    const zone = { alias: 'zones', namespace: '', name: 'z', text: '{"metadata":{"name":"z"}}' };
    const objects = [zone, site('old', { key: 'old', line: 'good' })];
    world = await openRooted({ config, checker: new ScriptedChecker(), objects });
    expect(await post(world, 'a', { key: 'new', line: 'good' })).toMatchObject({ allowed: true });
    const renders = jest.spyOn(world.runtime.host, 'review');
    const { reason } = await post(world, 'b', { key: 'new', line: 'refused' });
    return { reason, renders: renders.mock.calls.length };
  }

  it.each([
    ['select', reader("shared.select('claims', 'words', 'new') ?? ''"), 'ledger'],
    ['selectValues', reader("shared.selectValues('claims', 'words').join(' ')"), 'ledger'],
    ['selects', reader("shared.selects('claims', 'words', 'new', 'refused') ? 'refused' : ''"), 'ledger'],
    ['count', reader("shared.count('claims', 'words')"), 'passed'],
    ['exceeds', reader("shared.exceeds('claims', 'words', 1)"), 'passed'],
    ['an output', outputs(output('words.txt', "<%= values('claims', 'words').join(' ') %>\n")), 'ledger'],
    ['a directory', outputs(directory), 'ledger'],
  ])('is also judged without that one, if %s reads the key', async (_, parts, reason) => {
    expect(await review(parts)).toEqual({ reason, renders: 2 });
  });

  it('is rendered once if nothing reads the key', async () => {
    expect(await review(reader("shared.select('claims', 'words', 'old')"))).toEqual({ reason: 'passed', renders: 1 });
  });
});
