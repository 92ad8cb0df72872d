import { afterEach, describe, expect, it } from '@jest/globals';

import { RenderThread } from '../../../src/render/host/render-thread.js';
import { component, output, renderConfig, renderedBy, site, snippet, template } from '../../support/render-config.js';

const threads: RenderThread[] = [];
afterEach(() => Promise.all(threads.splice(0).map((thread) => thread.terminate())));

const LINE = '<%= renderSubject.name %> <%= item.spec.line %>';
const NEEDS = { requires: ['switches'] };
const DERIVES = { group: 'owners', effects: ['deriveResource'] as const, ...NEEDS };
const BOUND = { sources: [], bindings: template('bindings', '{ "sites": { "n": <%= plan.resources.length %> } }') };

/** Switches may be missing; everything that can require them does. */
const config = renderConfig({
  watchedResources: renderConfig().watchedResources.map((one) => ({ ...one, optional: one.alias === 'switches' })),
  snippets: [{ ...snippet('note', 'noted '), ...NEEDS }],
  components: [
    component('bound', `bound ${LINE} <%= props.n %>\n`, { ...BOUND, ...NEEDS }),
    component('counts', `counts <%= props.n %>\n`, BOUND),
    component('gated', `gated ${LINE}\n`, { whenAnyPathExists: ['$.spec.on'], ...NEEDS }),
    component('notes', `<%~ snippet('note') %>notes ${LINE}\n`),
    component('owner', "<% derive({ spec: { line: 'derived' } }); %>", DERIVES),
    component('plain', `plain ${LINE}\n`),
    component('strict', `strict ${LINE}\n`, NEEDS),
  ],
  outputs: [output('out.txt', "<%~ snippet('note') %>\n<%~ group('lines') %>\n")],
});

function started(): RenderThread {
  const thread = new RenderThread(config);
  threads.push(thread);
  return thread;
}

function lights(name: string): ReturnType<typeof site> {
  return {
    alias: 'switches',
    namespace: 'shop',
    name,
    text: JSON.stringify({ metadata: { namespace: 'shop', name } }),
  };
}

const told = (thread: RenderThread, isAbsent: boolean, changes: ReturnType<typeof site>[] = []): Promise<unknown> =>
  thread.request('store', { changes, relist: { alias: 'switches', isAbsent } });

const SITES = [site('a', { line: 1, on: true }), site('b', { line: 2 })];
const WITHOUT = 'counts 2\ncounts 2\nnotes a 1\nnotes b 2\nplain a 1\nplain b 2\n';
const WITH = [
  ...['noted ', 'bound a derived 3', 'bound b derived 3', 'counts 3', 'counts 3', 'gated a derived'],
  ...['noted notes a derived', 'noted notes b derived', 'plain a derived', 'plain b derived'],
  ...['strict a derived', 'strict b derived', ''],
].join('\n');

describe('what requires an optional resource', () => {
  it('goes with its definition and comes back, and every render equals a cold one', async () => {
    const thread = started();
    await told(thread, true);
    const missing = { instances: 6, text: `\n${WITHOUT}` };
    const there = { instances: 13, text: WITH };
    expect(await renderedBy(thread, SITES)).toMatchObject({ cold: true, executed: 6, ...missing });
    await told(thread, false, [lights('x')]);
    expect(await renderedBy(thread, [])).toMatchObject({ cold: false, executed: 13, ...there });
    await told(thread, true);
    expect(await renderedBy(thread, [])).toMatchObject({ cold: false, ...missing });
    await told(thread, false);
    expect(await renderedBy(thread, [])).toMatchObject({ cold: false, ...there });
    expect(await renderedBy(started(), SITES)).toMatchObject({ cold: true, executed: 13, ...there });
    await told(thread, false);
    expect(await renderedBy(thread, [])).toMatchObject({ executed: 0 });
  });

  it('is there in the review of such an object: somebody could make it', async () => {
    const thread = started();
    await told(thread, true);
    await renderedBy(thread, SITES);
    const review = { without: [], change: lights('x'), timeoutMs: 1_000, expiresAt: Date.now() + 60_000 };
    const { render } = await thread.request('review', review);
    expect(render).toMatchObject({ kind: 'rendered', executed: 13 });
    const [file] = await thread.request('files', { render: render.kind === 'rendered' ? render.render : 0 });
    expect(file?.text).toBe(WITH);
    expect(await renderedBy(thread, [])).toMatchObject({ executed: 0, text: `\n${WITHOUT}` });
  });
});
