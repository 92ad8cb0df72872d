import { parseCheckedObject } from '../../../src/app/load.js';
import { API_VERSION, KIND } from '../../../src/config/schema/schema.js';
import { site } from '../../support/render-config.js';
import { openRooted, type World } from '../../support/runtime-world.js';
import { makeScratch } from '../../support/scratch.js';

const CODE = `export function choose({ stored, accepted }) {
  if (stored.spec.throws) throw new Error('secret');
  const made = stored.spec.fallbacks.map((line) => ({ object: { ...stored, spec: { line } }, effect: line }));
  return [...made, ...(accepted ? [{ object: accepted }] : [])];
}`;

const configOf = (spec: object) =>
  parseCheckedObject({ apiVersion: API_VERSION, kind: KIND, metadata: { name: 'test' }, spec });
const configWith = (quarantineFallbacks: object) =>
  configOf({
    watchedResources: { sites: { apiVersion: 'example.org/v1', kind: 'Site', resource: 'sites', quarantineFallbacks } },
    modules: { own: { code: CODE } },
    components: { site: { sources: ['sites'], group: 'lines', kind: 'text', template: '<%= item.spec.line %>\n' } },
    check: { command: ['true'] },
    outputs: { 'out.txt': { kind: 'text', template: "<%~ group('lines') %>\n" } },
  });
const config = configWith({ module: 'own', function: 'choose' });

let world: World | undefined;
afterEach(() => world?.close());

async function state() {
  const files = await world?.runtime.host.request('acceptedFiles', null);
  const [{ effect, reason } = {}] = world?.runtime.coordinator.quarantined ?? [];
  return { text: files?.[0]?.text, effect, reason };
}

it('serves the first fallback that passes, and keeps the reason and the accepted revision across a restart', async () => {
  const scratch = makeScratch();
  const bad = (...fallbacks: string[]) => site('a', { line: 'refused itself', fallbacks });
  world = await openRooted({ config, objects: [site('a', { line: 'old' })], output: scratch.path });
  await world.store(bad('refused too', 'second'));
  const expected = { text: 'second\n', effect: 'second', reason: expect.stringContaining('refused itself') };
  expect(await state()).toEqual(expected);
  await world.close();

  world = await openRooted({ config, objects: [bad('refused too', 'second')], output: scratch.path });
  expect(await state()).toEqual(expected);
  await world.store(bad());
  expect(await state()).toEqual({ ...expected, text: 'old\n', effect: undefined });
  await world.close();
  scratch.remove();
});

it('leaves the object out if the function throws, and does not show the error', async () => {
  world = await openRooted({ config, objects: [site('a', { line: 'old' })] });
  await world.store(site('a', { line: 'refused', throws: true }));
  expect(await state()).toMatchObject({ text: '', effect: 'it is not served, because choose() failed' });
});

it.each([
  [{ module: 'other', function: 'choose' }, /quarantineFallbacks: module "other" is not in spec.modules/],
  [{ module: 'own', function: 'chose' }, /does not export "chose".*choose/],
])('refuses a configuration that names %j', (named, message) => {
  expect(() => configWith(named)).toThrow(message);
});

it('gives an update its own fallback although a retry has rendered it before the next cycle', async () => {
  const bad = (...fallbacks: string[]) => site('a', { line: 'refused itself', fallbacks });
  world = await openRooted({ config, objects: [site('a', { line: 'old' })] });
  await world.store(bad());
  const { host, coordinator } = world.runtime;
  await host.request('store', { changes: [bad('closed')] });
  const objects = [{ alias: 'sites', namespace: 'shop', name: 'a' }];
  expect(await host.request('renderRetry', { objects, checker: 'scripted' })).toMatchObject({ unchanged: objects });
  await coordinator.cycle();
  expect(await state()).toMatchObject({ text: 'closed\n', effect: 'closed' });
});
