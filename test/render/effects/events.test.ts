import { expect, it } from '@jest/globals';

import { RenderHost } from '../../../src/render/host/render-host.js';
import { component, renderConfig, site } from '../../support/render-config.js';
import { renderReview, rootedHost } from '../../support/rooted-host.js';

it('an object that gives occasion to thousands of events records a hundred, and how many more there were', async () => {
  const text = "<% for (let i = 0; i < 5000; i++) event('Warning', 'Odd', `odd ${i} ${'x'.repeat(3000)}`); %>\n";
  const config = renderConfig({ components: [component('site', text)] });
  const host = new RenderHost({ config, objects: () => [site('a', {})] });
  try {
    const reply = await host.request('reconcile', { timeoutMs: undefined });
    if (reply.kind !== 'rendered') throw new Error(reply.kind);
    const { events } = await host.request('effects', { render: reply.render });
    expect(events).toHaveLength(101);
    expect(events.at(-1)).toMatchObject({
      reason: 'MoreEvents',
      message: 'and 4900 more events of component site',
    });
    expect(Math.max(...events.map(({ message }) => message.length))).toBe(1_024);
  } finally {
    await host.close();
  }
});

it('a Normal event that becomes a Warning is told, to who brings that about too', async () => {
  const seen = component(
    'seen',
    "<% event(resources.sites.find('shop', 'b') ? 'Warning' : 'Normal', 'Seen', item.metadata.name); %>",
  );
  const host = await rootedHost(renderConfig({ components: [seen] }), [site('a', {})]);
  try {
    const review = await renderReview(host, site('b', {}));
    expect(review.kind === 'rendered' && review.warnings).toEqual(['b', 'a']);
    await host.request('store', { changes: [site('b', {})] });
    const reply = await host.request('reconcile', { timeoutMs: undefined });
    if (reply.kind !== 'rendered') throw new Error(reply.kind);
    const { events } = await host.request('effects', { render: reply.render });
    expect(events.map(({ name, type }) => `${name} ${type}`).sort()).toEqual(['a Warning', 'b Warning']);
  } finally {
    await host.close();
  }
});
