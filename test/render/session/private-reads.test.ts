import { afterAll, beforeAll, expect, it } from '@jest/globals';

import type { RenderHost } from '../../../src/render/host/render-host.js';
import { component, renderConfig, site } from '../../support/render-config.js';
import { renderReview, rootedHost } from '../../support/rooted-host.js';

/** Writes a word: of the Secret that the Site names, or one made of its own. */
const WORD = `<% const { secret, line = 'x' } = item.spec; %>
<%= secret ? resources.switches.find('shop', secret).data.word : line.replace('-', ' ') %>
`;
const DERIVED = `<% const { copied } = item.spec;
if (copied) derive({ spec: { line: resources.switches.find('shop', copied).data.word } }); %>`;
const PUBLISHED = "<%= shared.select('words', 'word', item.spec.published ?? '') ?? 'x' %>\n";

let host: RenderHost;

beforeAll(async () => {
  const watchedResources = renderConfig().watchedResources.map((one) =>
    one.alias === 'switches' ? { ...one, kind: 'Secret', resource: 'secrets' } : one,
  );
  const publishing = "<% shared.publish('word', item.metadata.name, item.data.word); %>";
  const components = [
    component('words', publishing, { sources: ['switches'], group: 'words' }),
    component('derived', DERIVED, { group: 'derived', effects: ['deriveResource'] }),
    component('own', WORD, { kind: 'map' }),
    component('others', PUBLISHED, { kind: 'map', group: 'more', consumes: ['words'] }),
  ];
  const secret = { metadata: { namespace: 'shop', name: 'password' }, data: { word: 'hunter2 x' } };
  const stored = { alias: 'switches', namespace: 'shop', name: 'password', text: JSON.stringify(secret) };
  host = await rootedHost(renderConfig({ watchedResources, components, outputs: [] }), [stored]);
});

afterAll(() => host.close());

it.each([
  ['a Secret', { secret: 'password' }, 'the value (not shown) contains whitespace'],
  ["another group's publication", { published: 'password' }, 'the value (not shown) contains whitespace'],
  ['what is derived from a Secret', { copied: 'password' }, 'the value (not shown) contains whitespace'],
  ['nothing but the object', { line: 'a-b' }, 'the value "a b" contains whitespace'],
])('tells who may change a Site what it is about, and of %s no more than that', async (_, spec, said) => {
  const render = await renderReview(host, site('a', spec));
  expect(render.kind === 'fault' && render.faults.map(({ text }) => text)).toEqual([expect.stringContaining(said)]);
});
