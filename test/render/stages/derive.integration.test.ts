import { afterEach, describe, expect, it } from '@jest/globals';

import type { ComponentSpec } from '../../../src/config/render-config.js';
import { RenderThread } from '../../../src/render/host/render-thread.js';
import { component, gone, output, renderConfig, type Rendered, renderedBy, site } from '../../support/render-config.js';

let thread: RenderThread;
afterEach(() => thread.terminate());

function started(...components: ComponentSpec[]): void {
  thread = new RenderThread(renderConfig({ components, outputs: [output('out.txt', "<%~ group('lines') %>\n")] }));
}

const render = (...changes: ReturnType<typeof site>[]): Promise<Rendered> => renderedBy(thread, changes);

function owner(text: string, more: Partial<ComponentSpec> = {}): ComponentSpec {
  return component('defaults', text, { group: 'defaults', effects: ['deriveResource', 'recordEvent'], ...more });
}

/** What a namespace's switch says is the default of its sites. */
const BY_SWITCH = `<% const limits = resources.switches.find(item.metadata.namespace, 'limits');
if (limits && item.spec.line === undefined) derive({ spec: { line: limits.data.line } }); %>`;
const LINE = component('lines', '<%= renderSubject.name %> <%= String(item.spec.line) %>\n');

function limits(data: object): ReturnType<typeof site> {
  const object = { metadata: { namespace: 'shop', name: 'limits' }, data };
  return { alias: 'switches', namespace: 'shop', name: 'limits', text: JSON.stringify(object) };
}

describe('a component with the effect deriveResource', () => {
  it('gives others the derived item, and the stored one again when it derives no more', async () => {
    started(LINE, owner(BY_SWITCH));
    expect(await render(site('a', {}), site('b', { line: 1 }))).toMatchObject({ text: 'a undefined\nb 1\n' });
    // Both owners read the switch; of the two lines one is another.
    expect(await render(limits({ line: 7 }))).toMatchObject({ executed: 3, text: 'a 7\nb 1\n' });
    expect(await render(gone('switches', 'shop', 'limits'))).toMatchObject({ executed: 3, text: 'a undefined\nb 1\n' });
  });

  it('dirties nobody when it comes to the same bytes again', async () => {
    started(LINE, owner(BY_SWITCH));
    await render(site('a', {}), limits({ line: 7 }));
    expect(await render(limits({ line: 7, more: true }))).toMatchObject({ executed: 1, text: 'a 7\n' });
    // What was derived is written by the tenant now.
    expect(await render(site('a', { line: 7 }))).toMatchObject({ executed: 1, text: 'a 7\n' });
  });

  it('is seen through list, get and find, by keys of the derived object', async () => {
    const moves = owner('<% if (item.spec.to) derive({ spec: { to: null, was: item.spec.to } }); %>');
    const reads = component(
      'reads',
      "<%= renderSubject.name %>: <%= resources.sites.list().map((one) => String(one.spec.was)).join('+') %> <%= String(resources.sites.find('shop', 'a').spec.to) %> <%= resources.sites.get('shop')[0].spec.was %>\n",
      { sources: ['switches'] },
    );
    started(moves, reads);
    expect(await render(limits({}), site('a', { to: 'x' }), site('b', {}))).toMatchObject({
      text: 'limits: x+undefined undefined x\n',
    });
  });

  it('reads the stores as they are, and of what is derived its own chain', async () => {
    const chain = owner(
      `<% const first = derive({ spec: { n: 1, gone: null } }); const next = derive({ spec: { n: first.spec.n + 1, list: [null] } });
      const others = resources.sites.list().map((one) => String(one.spec.n)).join('+');
      derive({ spec: { seen: others + ' ' + item.spec.gone + ' ' + next.spec.n } }); %>`,
    );
    started(chain, component('lines', '<%= item.spec.seen %> <%= toJson(item.spec) %>\n'));
    expect(await render(site('a', { gone: 'here' }), site('b', {}))).toMatchObject({
      text:
        'undefined+undefined here 2 {"list":[null],"n":2,"seen":"undefined+undefined here 2"}\n' +
        'undefined+undefined undefined 2 {"list":[null],"n":2,"seen":"undefined+undefined undefined 2"}\n',
    });
  });

  it('activates and deactivates others by what it derives', async () => {
    const gated = component('gated', 'on <%= renderSubject.name %>\n', { whenAnyPathExists: ['$.spec.line'] });
    started(gated, owner(BY_SWITCH));
    expect(await render(site('a', {}))).toMatchObject({ executed: 1, instances: 1, text: '' });
    expect(await render(limits({ line: 1 }))).toMatchObject({ executed: 2, instances: 2, text: 'on a\n' });
    expect(await render(gone('switches', 'shop', 'limits'))).toMatchObject({ executed: 1, instances: 1, text: '' });
  });

  it('is put aside with its object where it must not derive what it does', async () => {
    const faults: Readonly<Record<string, readonly [code: string, reason: string]>> = {
      bigint: ['derive({ spec: { n: 1n } })', 'bigint'],
      changes: ['derive({ spec: { n: 1 } }).spec.n = 2', 'read only'],
      deep: ['let deep = {}; for (let i = 0; i < 70; i++) deep = { deep }; derive(deep)', 'deeper than 64'],
      item: ['item.spec.line = 2', 'not extensible'],
      kind: ["derive({ kind: 'Other' })", "can't change kind"],
      long: ["derive({ spec: { long: 'x'.repeat(2000000) } })", 'render.maxInstanceBytes'],
      metadata: ['derive({ metadata: null })', "can't change metadata.name"],
      name: ["derive({ metadata: { name: 'other' } })", "can't change metadata.name"],
      text: ["derive('text')", 'JSON Merge Patch'],
    };
    const branches = Object.entries(faults).map(
      ([name, [code]]) => `if (item.metadata.name === '${name}') { ${code}; }`,
    );
    started(LINE, owner(`<% ${branches.join('\n')} %>`));
    const { quarantined, text } = await render(
      site('fine', { line: 1 }),
      ...Object.keys(faults).map((name) => site(name, {})),
    );
    expect(text).toBe('fine 1\n');
    expect(quarantined.map(({ name }) => name)).toEqual(Object.keys(faults));
    for (const { name, reason } of quarantined) expect(reason).toContain(faults[name]?.[1]);
  });

  it('is refused to components without the effect, and too late in an output', async () => {
    started(component('lines', '<% derive({}); %>'));
    expect((await render(site('a', {}))).quarantined).toMatchObject([
      { reason: expect.stringContaining('without declaring the effect deriveResource') as unknown },
    ]);
    await thread.terminate();
    thread = new RenderThread(renderConfig({ outputs: [output('out.txt', "<% derive({}); %><%~ group('lines') %>")] }));
    await thread.request('store', { changes: [site('a', { line: 1 })] });
    expect(await thread.request('reconcile', { timeoutMs: 1_000 })).toMatchObject({
      kind: 'failed',
      faults: [{ reason: expect.stringContaining('derived view is frozen before outputs') as unknown }],
    });
  });

  it('is judged in a review over the overlay, which publishes nothing of it', async () => {
    started(LINE, owner(BY_SWITCH));
    await render(site('a', {}));
    const review = { without: [], change: limits({ line: 9 }), timeoutMs: 1_000, expiresAt: Date.now() + 60_000 };
    const { render: reply } = await thread.request('review', review);
    if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
    expect(reply).toMatchObject({ unchanged: false, executed: 2 });
    expect((await thread.request('files', { render: reply.render }))[0]?.text).toBe('a 9\n');
    expect(await render()).toMatchObject({ executed: 0, text: 'a undefined\n' });
  });

  it('is called back from quarantine when what it was derived from changes', async () => {
    const picky = component(
      'lines',
      "<% if (item.spec.line === 'bad') fail('spec.line', 'is bad'); %><%= item.spec.line %>\n",
    );
    started(picky, owner(BY_SWITCH));
    expect((await render(site('a', {}), limits({ line: 'bad' }))).quarantined).toHaveLength(1);
    expect(await render(limits({ line: 'good' }))).toMatchObject({ quarantined: [], text: 'good\n' });
  });

  it('is named where a fault is in what it has derived, and by explain', async () => {
    const picky = component(
      'lines',
      "<% if (item.spec.line === 'bad') fail('spec.line', 'is bad'); %><%= item.spec.line %>\n",
    );
    started(picky, owner(BY_SWITCH));
    await render(site('a', {}), limits({ line: 'good' }));
    const review = { without: [], change: limits({ line: 'bad' }), timeoutMs: 1_000, expiresAt: Date.now() + 60_000 };
    const { render: reply } = await thread.request('review', review);
    expect(reply).toMatchObject({ kind: 'fault', faults: [{ field: 'spec.line', derivedBy: 'defaults' }] });
    const explained = await thread.request('explain', { object: { alias: 'sites', namespace: 'shop', name: 'a' } });
    expect(explained.derived).toEqual({ by: 'defaults', fields: ['spec.line'] });
    expect(explained.instances.map(({ component: name, reads }) => [name, reads])).toEqual([
      ['lines', ['find sites shop/a']],
      ['defaults', ['find sites shop/a as stored', 'find switches shop/limits']],
    ]);
  });
});
