import { afterEach, expect, it } from '@jest/globals';

import type { RenderHost } from '../../src/render/host/render-host.js';
import { component, output, renderConfig, site } from '../support/render-config.js';
import { renderReview, rootedHost } from '../support/rooted-host.js';

/** Tries a piece for each entry of spec.pieces. A second call of status() would be a fault. */
const SITE = `<%
for (const { name, written = 1, published = 1, dryRun } of item.spec.pieces) ifFits(() => {
  event('Warning', name, name);
  if (name !== 'first') status({ deployed: { name } });
  profile({ name }, text\`  timeout server 1s\`);
  backend({ name, profile: name }, capture(() => { %>
  description <%= name %>
<% }));
  shared.publish('names', name, 'x'.repeat(published));
  return text\`\${' '.repeat(written)}\`;
}, { dryRun });
%>`;
const CONFIG = renderConfig({
  render: { maxInstanceBytes: 1_000 },
  components: [
    component('site', SITE, {
      group: 'sites',
      kind: 'haproxy',
      effects: ['backendPlan', 'publishValue', 'recordEvent', 'statusPatch'],
    }),
  ],
  outputs: [
    output('haproxy.cfg', "<%~ profiles() %>\n<%~ backends() %>\n# <%= count('sites', 'names') %>\n", 'haproxy'),
  ],
});

const TRACED = `<% ifFits(() => backend({ name: 'a' }, text\`  retries 1\`), { dryRun: true });
backend({ name: 'b' }, text\`  retries 2\`); %>`;

let host: RenderHost;
afterEach(() => host.close());

it.each([
  ['writes too much', { written: 1_001 }],
  ['publishes too much', { published: 1_001 }],
  ['is a dry run', { published: 500, dryRun: true }],
])('a piece that %s leaves no effect', async (_, discarded) => {
  host = await rootedHost(CONFIG);
  const pieces = [{ name: 'first' }, { name: 'discarded', ...discarded }, { name: 'last', published: 900 }];
  await host.request('store', { changes: [site('a', { pieces })] });
  const reply = await host.request('reconcile', { timeoutMs: 5_000 });
  if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
  const [file] = await host.request('files', { render: reply.render });
  expect(file?.text.match(/^[a-z#].*/gm)).toEqual([
    'defaults first',
    'defaults last',
    'backend first from first',
    'backend last from last',
    '# 2',
  ]);
  const { events } = await host.request('effects', { render: reply.render });
  expect(events.map(({ reason }) => reason)).toEqual(['first', 'last']);
});

it('a line is traced to the call that was kept', async () => {
  const components = [component('site', TRACED, { kind: 'haproxy', effects: ['backendPlan'] })];
  host = await rootedHost(
    renderConfig({ components, outputs: [output('haproxy.cfg', '<%~ backends() %>\n', 'haproxy')] }),
  );
  const reviewed = await renderReview(host, site('a', {}));
  if (reviewed.kind !== 'rendered') throw new Error(JSON.stringify(reviewed));
  const findings = [{ severity: 'alert' as const, file: 'haproxy.cfg', text: 'bad', mentions: [], line: 2 }];
  const [traced] = await host.request('trace', { render: reviewed.render, findings });
  expect(traced?.template?.line).toBe(2);
});
