import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { Refusal } from '../../src/check/refusal.js';
import { blameProven } from '../../src/reconcile/blame.js';
import type { RenderHost } from '../../src/render/host/render-host.js';
import { component, output, renderConfig, site } from '../support/render-config.js';
import { renderReview, rootedHost } from '../support/rooted-host.js';

describe('blame by line', () => {
  let host: RenderHost;

  beforeAll(async () => {
    const config = renderConfig({
      components: [component('site', 'first <%= item.spec.line %>\nsecond\n')],
      outputs: [output('out.txt', "# the template's own\n<%~ group('lines') %>\n")],
    });
    host = await rootedHost(
      config,
      ['a', 'b', 'c'].map((name) => site(name, { line: `line-${name}` })),
    );
  });

  afterAll(() => host.close());

  it('names each object once, with every fault of its lines, and no warning', async () => {
    const rendered = await renderReview(host, site('d', { line: 'd' }));
    const render = rendered.kind === 'rendered' ? rendered.render : 0;
    const at = (line: number, text: string, severity: 'alert' | 'warning' = 'alert') => ({
      severity,
      file: 'out.txt',
      line,
      mentions: [],
      text,
    });
    const findings = [at(4, 'bad'), at(5, 'worse'), at(8, 'odd', 'warning'), at(1, 'of the template'), at(6, '')];
    const objects = await blameProven(await Refusal.of(host, undefined, { render, findings }), 'version');
    expect(objects).toEqual([
      {
        alias: 'sites',
        namespace: 'shop',
        name: 'b',
        faults: [expect.stringContaining('bad'), expect.stringContaining('worse')],
        reason: expect.stringMatching(/spec\.line: the checker refuses it: bad$/),
        verdict: { checker: 'version', evidence: [expect.any(Object), expect.any(Object)] },
      },
      {
        alias: 'sites',
        namespace: 'shop',
        name: 'c',
        faults: [expect.any(String)],
        reason: expect.stringContaining('withheld'),
        verdict: { checker: 'version', evidence: [expect.any(Object)] },
      },
    ]);
  });
});
