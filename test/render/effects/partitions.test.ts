import { expect, it } from '@jest/globals';
import { RenderThread } from '../../../src/render/host/render-thread.js';
import { configOf } from '../../differential/workload.js';
import { Random } from '../../fuzz/random.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { gone, renderedBy, site } from '../../support/render-config.js';

const ZONES = ['east', 'west'];
const TEXT = '<% shared.partition(item.spec.zone); %>\n<%= item.spec.line %>\n';
const UNIQUE =
  "<% shared.partition(item.spec.zone); shared.unique('line', item.spec.line, text`${item.spec.line}`); %>";

function configWith(template: string, more: object = {}, zones: object = { west: {}, east: {} }) {
  return configOf({
    watchedResources: { sites: { apiVersion: 'example.org/v1', kind: 'Site', resource: 'sites' } },
    extraContext: { zones },
    components: { site: { source: 'sites', group: 'lines', kind: 'text', template } },
    outputs: { 'out.txt': { kind: 'text', repeatFor: 'zones', template: "<%~ group('lines', args.key) %>" }, ...more },
    check: { command: ['true'] },
  });
}

function started(template: string): RenderThread {
  const thread = new RenderThread(configWith(template));
  closeAtEnd(() => thread.terminate());
  return thread;
}

it.each([
  ['text', TEXT, (lines: string[]) => lines],
  ['unique lines', UNIQUE, (lines: string[]) => [...new Set(lines)].sort()],
])('each copy of an output has the %s of its partition after every change', async (_, template, expected) => {
  const thread = started(template);
  const random = new Random(1);
  const stored = new Map<string, { zone?: string; line: string }>();
  for (let step = 0; step < 80; step++) {
    const name = random.pick(['a', 'b', 'c', 'd', 'e']);
    const spec = { zone: random.pick([undefined, ...ZONES]), line: random.pick(['one', 'two', 'three']) };
    if (random.chance(25)) stored.delete(name);
    else stored.set(name, spec);
    await renderedBy(thread, [stored.has(name) ? site(name, spec) : gone('sites', 'shop', name)]);
    const files = await thread.request('acceptedFiles', null);
    for (const zone of [undefined, ...ZONES]) {
      const own = [...stored].filter(([, one]) => one.zone === zone).sort(([a], [b]) => (a < b ? -1 : 1));
      const { text } = files.find((file) => file.name === (zone ? `zones/${zone}/out.txt` : 'out.txt'));
      expect(text.split('\n').filter(Boolean)).toEqual(expected(own.map(([, { line }]) => line)));
    }
  }
});

it('refuses a partition that no output includes, because its text would be lost', async () => {
  const thread = started(TEXT);
  await thread.request('store', { changes: [site('a', { zone: 'north', line: 'one' })] });
  expect(JSON.stringify(await thread.request('reconcile', { timeoutMs: 10_000 }))).toContain(
    'no output mounts the partition north of the group lines',
  );
});

it('refuses copies that would leave their folder, or share it with another output', () => {
  expect(() => configWith(TEXT, {}, { '../up': {} })).toThrow('names a folder');
  expect(() => configWith(TEXT, { zones: { kind: 'text', template: '' } })).toThrow('needs the folder "zones"');
});

it('has an output only if some entry has the field of its whenAnySetting', () => {
  const more = { 'tls.txt': { kind: 'text', template: '', whenAnySetting: ['zones.*.tls'] } };
  const hasIt = (zones: object) => configWith(TEXT, more, zones).outputs.some(({ name }) => name === 'tls.txt');
  expect(
    [
      { east: { tls: false }, west: {} },
      { east: {}, west: { tls: true } },
    ].map(hasIt),
  ).toEqual([false, true]);
});
