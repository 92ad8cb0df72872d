import { afterEach, describe, expect, it } from '@jest/globals';

import type { ComponentSpec } from '../../../src/config/render-config.js';
import { openWorld, type World } from '../../support/runtime-world.js';
import { KEPT } from '../../support/rooted-host.js';
import { component, gone, output, renderConfig, site } from '../../support/render-config.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';
import { RenderHost } from '../../../src/render/host/render-host.js';

const READS =
  "<%= item.spec.of === undefined ? 'none' : String(resources.switches.find('shop', item.spec.of)?.data) %>\n";
const NEVER = new AbortController().signal;

const configOf = (...components: ComponentSpec[]) =>
  renderConfig({
    watchedResources: renderConfig().watchedResources.map((one) =>
      one.alias === 'switches' ? { ...one, indexBy: ['$.metadata.labels.set'], store: 'onDemand' as const } : one,
    ),
    components,
    outputs: [output('out.txt', "<%~ group('lines') %>\n")],
  });

function secret(name: string, data: string, version?: number, set = 's'): ObjectChange {
  const metadata = { namespace: 'shop', name, labels: { set }, resourceVersion: version && String(version) };
  return { alias: 'switches', namespace: 'shop', name, text: JSON.stringify({ metadata, data }) };
}

let host: RenderHost;
let asked: string[];
/** The API server's objects, which may be ahead of what was told. */
let server: Map<string, ObjectChange>;

function open(config: ReturnType<typeof renderConfig>, ...changes: ObjectChange[]): void {
  asked = [];
  server = new Map(changes.map((change) => [change.name, change]));
  host = new RenderHost({
    config,
    objects: () => changes,
    provide: async (needs) =>
      needs.map((need) => {
        if (need.kind !== 'object') throw new Error(need.kind);
        const { key, alias, namespace, name } = need;
        asked.push(name);
        return { kind: 'object', key, alias, namespace, name, text: server.get(name)?.text };
      }),
  });
}

async function render(
  ...changes: ObjectChange[]
): Promise<{ executed: number; asked: string; text: string | undefined }> {
  asked = [];
  changes.forEach((change) => server.set(change.name, change));
  await host.request('store', { changes });
  const reply = await host.reconcile({ timeoutMs: 5_000 }, NEVER, KEPT);
  if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
  await host.accept(reply.render);
  const [file] = await host.request('acceptedFiles', null);
  return { executed: reply.executed, asked: asked.join(' '), text: file?.text };
}

describe('a store on demand', () => {
  afterEach(() => host.close());

  it('reads the objects that templates ask for, each version once, and no others', async () => {
    open(
      configOf(component('reads', READS)),
      site('p', { of: 'a' }),
      site('q', { of: 'a' }),
      site('r', {}),
      secret('a', 'A1', 1),
      secret('b', 'B1', 2),
    );
    expect(await render()).toEqual({ executed: 3, asked: 'a', text: 'A1\nA1\nnone\n' });
    expect(await render(site('r', { of: 'a' }))).toEqual({ executed: 1, asked: '', text: 'A1\nA1\nA1\n' });
    expect(await render(secret('b', 'B2', 3))).toMatchObject({ executed: 0, asked: '' });
    expect(await render(secret('a', 'A2', 4))).toEqual({ executed: 3, asked: 'a', text: 'A2\nA2\nA2\n' });
    expect(await render(gone('switches', 'shop', 'a'))).toMatchObject({ executed: 3, asked: '' });
    // A miss needs nobody's answer.
    expect(await render(site('p', { of: 'never' }))).toMatchObject({
      executed: 1,
      asked: '',
      text: 'undefined\nundefined\nundefined\n',
    });
  });

  it('never mixes a reference with the body of another version', async () => {
    const both = `<%= resources.switches.get(item.spec.set).map((one) => one.metadata.name + one.data).join('+') %>\n`;
    open(
      configOf(component('both', both)),
      site('p', { set: 's' }),
      secret('a', 'A1', 1),
      secret('b', 'B1', 2),
      secret('c', 'C1', 3),
    );
    // What the watch has not told yet: another body, another index key, and a deletion.
    server.set('a', secret('a', 'A2', 5));
    server.set('b', secret('b', 'B2', 6, 'other'));
    server.delete('c');
    expect(await render()).toMatchObject({ text: 'aA2\n' });
    // The news of it come late, and change nothing.
    expect(
      await render(secret('a', 'A2', 5), secret('b', 'B2', 6, 'other'), gone('switches', 'shop', 'c')),
    ).toMatchObject({
      executed: 0,
      text: 'aA2\n',
    });
  });

  it('takes an object under review as it is posted', async () => {
    open(configOf(component('reads', READS)), site('p', { of: 'a' }), secret('a', 'A1', 1));
    await render();
    asked = [];
    const body = { without: [], change: secret('a', 'new'), timeoutMs: 1_000, expiresAt: Date.now() + 60_000 };
    const { render: reply } = await host.review(body, NEVER, KEPT);
    expect(reply).toMatchObject({ kind: 'rendered', executed: 1, unchanged: false });
    expect(asked).toEqual([]);
    expect(await host.review({ ...body, change: secret('a', 'A1') }, NEVER, KEPT)).toMatchObject({
      render: { unchanged: true },
    });
  });

  it('serves the accepted revision of an object that is held back', async () => {
    open(configOf(component('reads', READS)), site('p', { of: 'a' }), secret('a', 'A1', 1));
    await render();
    const bad = secret('a', 'bad', 2);
    server.set('a', bad);
    await host.request('store', { changes: [bad] });
    expect(await host.reconcile({ timeoutMs: 5_000 }, NEVER, KEPT)).toMatchObject({ kind: 'rendered', executed: 1 });
    const ref = { alias: 'switches', namespace: 'shop', name: 'a' };
    await host.request('quarantine', { objects: [{ ...ref, faults: ['x'], reason: 'x' }] });
    expect(await render()).toMatchObject({ executed: 1, asked: '', text: 'A1\n' });
    expect(await render(secret('a', 'A3', 3))).toMatchObject({ text: 'A3\n' });
  });
});

it('a directory of manifests behaves the same', async () => {
  const world: World = openWorld({
    config: configOf(component('reads', READS)),
    objects: [site('p', { of: 'a' }), secret('a', 'A1')],
  });
  const text = async (): Promise<string | undefined> =>
    (await world.runtime.host.request('acceptedFiles', null))[0]?.text;
  await world.runtime.coordinator.cycle();
  expect(await text()).toBe('A1\n');
  await world.store(secret('a', 'A2'));
  expect(await text()).toBe('A2\n');
  await world.close();
});
