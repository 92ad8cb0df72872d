import { afterAll, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import type { ObjectChange } from '../../../src/render/protocol/objects.js';
import { RenderThread } from '../../../src/render/host/render-thread.js';
import { component, gone, output, renderConfig, site } from '../../support/render-config.js';

/** Each object claims a host, and tells who has it and what another object says. */
const CONFIG = renderConfig({
  components: [
    component('claim', "<% shared.publish('hosts', item.spec.host, item.metadata.name); %>", { group: 'claims' }),
    component(
      'site',
      `<%= item.metadata.name %> <%= item.spec.line %> <%= shared.select('claims', 'hosts', item.spec.host) %>
<% const next = resources.sites.find('shop', item.spec.next); %><%= next ? next.spec.line : 'nobody' %>\n`,
      { consumes: ['claims'] },
    ),
  ],
  outputs: [output('out.txt', "<%= values('claims', 'hosts').length %>\n<%~ group('lines') %>\n")],
});

const warm = new RenderThread(CONFIG);
const cold = new RenderThread(CONFIG);
afterAll(() => Promise.all([warm.terminate(), cold.terminate()]));

const name = fc.constantFrom('a', 'b', 'c', 'd');
const spec = fc.record({ host: fc.constantFrom('x', 'y'), line: fc.constantFrom('one', 'two'), next: name });
const change = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(name, spec).map(([of, about]) => site(of, about)) },
  { weight: 1, arbitrary: name.map((of) => gone('sites', 'shop', of)) },
);
const step = fc.record({ changes: fc.array(change, { maxLength: 3 }), reviewed: change, accepts: fc.boolean() });

/** What a render came to. */
async function render(thread: RenderThread, accepts: boolean): Promise<unknown> {
  const reply = await thread.request('reconcile', { timeoutMs: 5_000 });
  if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
  if (accepts) await thread.request('accept', { render: reply.render });
  const files = await thread.request('files', { render: reply.render });
  thread.tell('release', { render: reply.render });
  return { files, instances: reply.instances };
}

async function review(thread: RenderThread, reviewed: ObjectChange): Promise<void> {
  const body = { change: reviewed, without: [], timeoutMs: 1_000, expiresAt: Date.now() + 5_000 };
  const { render: reply } = await thread.request('review', body);
  if (reply.kind === 'rendered') thread.tell('release', { render: reply.render });
}

it('a thread that follows changes renders what a cold one does, whatever it reviews in between', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 5 }), async (steps) => {
      const stored = new Map<string, ObjectChange>();
      await warm.request('store', { changes: [], replace: ['sites'] });
      for (const { changes, reviewed, accepts } of steps) {
        for (const one of changes) stored.set(one.name, one);
        await warm.request('store', { changes });
        const followed = await render(warm, accepts);
        await review(warm, reviewed);
        const objects = [...stored.values()].filter(({ text }) => text !== undefined);
        await cold.request('store', { changes: objects, replace: ['sites'] });
        expect(followed).toEqual(await render(cold, false));
      }
    }),
    { numRuns: 300 },
  );
});
