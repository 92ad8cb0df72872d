import { afterEach, describe, expect, it } from '@jest/globals';
import type { ComponentSpec } from '../../../src/config/render-config.js';
import type { EffectNews, ReconcileReply } from '../../../src/render/protocol/messages.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';
import { RenderHost } from '../../../src/render/host/render-host.js';
import { component, gone, output, renderConfig, site } from '../../support/render-config.js';

let host: RenderHost | undefined;
afterEach(async () => {
  await host?.close();
  host = undefined;
});

const patching = (text: string, name = 'site', more: Partial<ComponentSpec> = {}): ComponentSpec =>
  component(name, `<% ${text} %>\n`, { effects: ['statusPatch', 'recordEvent'], ...more });

/** Renders and accepts; gives what that tells the cluster. */
async function accepted(...changes: ObjectChange[]): Promise<EffectNews & { readonly executed: number }> {
  const of = host as RenderHost;
  await of.request('store', { changes });
  const reply = await of.request('reconcile', { timeoutMs: undefined });
  if (reply.kind !== 'rendered') throw new Error(reply.kind);
  const news = await of.request('effects', { render: reply.render });
  await of.accept(reply.render);
  return { ...news, executed: reply.executed };
}

function open(components: readonly ComponentSpec[]): void {
  host = new RenderHost({
    config: renderConfig({ components, outputs: [output('out.txt', 'x\n')] }),
    objects: () => [],
  });
}

/** Why the one object is in quarantine. */
async function refusal(text: string, more: Partial<ComponentSpec> = {}): Promise<string | undefined> {
  open([patching(text, 'site', more)]);
  await host?.request('store', { changes: [site('a', {})] });
  const reply = (await host?.request('reconcile', { timeoutMs: undefined })) as ReconcileReply & { kind: 'rendered' };
  return reply.quarantined[0]?.reason;
}

const patches = ({ statuses }: EffectNews): unknown[] => statuses.map(({ name, patch }) => [name, patch]).sort();

describe('a status patch', () => {
  it('is detached and canonical, and told once; a change that leaves it as it is tells nothing', async () => {
    const text =
      "const p = { rendered: { b: item.spec.x, a: [1] }, deployed: {} }; status(p); p.rendered.b = 'later'; p.rendered.a.push(2);";
    open([patching(text)]);
    const first = await accepted(site('a', { x: 1 }, { uid: 'u1' }));
    expect(first).toMatchObject({ whole: true, events: [] });
    expect(patches(first)).toEqual([['a', '{"deployed":{},"rendered":{"a":[1],"b":1}}']]);
    expect(await accepted(site('a', { x: 1, y: 2 }))).toMatchObject({ whole: false, statuses: [], executed: 1 });
    expect(patches(await accepted(site('a', { x: 2 })))).toEqual([['a', '{"deployed":{},"rendered":{"a":[1],"b":2}}']]);
    expect(patches(await accepted(gone('sites', 'shop', 'a')))).toEqual([['a', undefined]]);
  });

  it('of the first component in canonical order counts, whole; the next takes its place without running', async () => {
    const when = ['$.spec.first'];
    open([
      patching("status({ rendered: { by: 'a' } })", 'a', { whenAnyPathExists: when }),
      patching("status({ rendered: { by: 'b' }, deployed: { by: 'b' } })", 'b'),
    ]);
    expect(patches(await accepted(site('x', { first: 1 })))).toEqual([['x', '{"rendered":{"by":"a"}}']]);
    const promoted = await accepted(site('x', {}));
    expect(patches(promoted)).toEqual([['x', '{"deployed":{"by":"b"},"rendered":{"by":"b"}}']]);
  });

  it('carries over renders that were not accepted, and so do events', async () => {
    open([patching("status({ rendered: { x: item.spec.x } }); if (item.spec.x > 1) event('Warning', 'Odd', 'x');")]);
    await accepted(site('a', { x: 1 }, { uid: 'u1' }));
    await host?.request('store', { changes: [site('a', { x: 2 }, { uid: 'u1' })] });
    await host?.request('reconcile', { timeoutMs: undefined });
    const news = await accepted(site('b', { x: 1 }));
    expect(patches(news)).toEqual([
      ['a', '{"rendered":{"x":2}}'],
      ['b', '{"rendered":{"x":1}}'],
    ]);
    expect(news.events).toEqual([expect.objectContaining({ name: 'a', uid: 'u1', reason: 'Odd' })]);
  });

  it('shows when the object is explained', async () => {
    open([patching('status({ deployed: { ok: true } })')]);
    await accepted(site('a', {}));
    const explained = await host?.request('explain', { object: { alias: 'sites', namespace: 'shop', name: 'a' } });
    expect(explained?.instances[0]?.status).toBe('{"deployed":{"ok":true}}');
  });
});

describe('a status patch is refused', () => {
  it.each([
    ['a second time', 'status({ rendered: {} }); status({ deployed: {} })', /calls status\(\) twice; put all variants/],
    ['without an object', "status('up')", /status\(\) takes an object with some of rendered, deployed, .*, not "/],
    ['of nothing', 'status()', /takes an object/],
    ['without a variant', 'status({})', /it got none/],
    ['of an unknown variant', 'status({ renderd: {} })', /not "renderd"/],
    ['whose variant has no fields', 'status({ rendered: [1] })', /rendered is not an object/],
    ['that is too long', "status({ rendered: { x: 'x'.repeat(1100000) } })", /more than 1048576 characters/],
    ['without end', 'const p = { rendered: {} }; p.rendered.p = p; status(p)', /contains itself, or is too deep/],
    ['that is too deep', 'let p = {}; for (let i = 0; i < 99; i++) p = { p }; status({ rendered: p })', /nests deeper/],
    ['with a bigint', 'status({ rendered: { n: 1n } })', /status\(\): a bigint has no form in JSON/],
  ])('%s', async (_, text, reason) => {
    expect(await refusal(text)).toMatch(reason);
  });

  it('where the effect is not declared', async () => {
    expect(await refusal('status({ rendered: {} })', { effects: ['recordEvent'] })).toMatch(
      /calls status without declaring the effect statusPatch/,
    );
  });
});
