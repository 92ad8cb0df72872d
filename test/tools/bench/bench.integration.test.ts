import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { load } from 'js-yaml';
import { compare, readBaseline } from '../../../src/tools/bench/compare.js';
import type { Report } from '../../../src/tools/bench/report.js';
import { suggestValues } from '../../../src/tools/bench/sizing.js';
import { formatReport } from '../../../src/tools/bench/table.js';
import { makeScratch } from '../../support/scratch.js';
import { type CliResult, documents, rendergate } from '../../cli/run-cli.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(scratch.path, name), content);
  return join(scratch.path, name);
}

/** Measures a template over twelve custom resources, of which only `w7` has `on` set. */
function benchTemplate(template: string, timeout: string): Promise<CliResult> {
  const type = { apiVersion: 'example.com/v1', kind: 'Widget' };
  const spec = {
    render: { timeout },
    watchedResources: { widgets: { ...type, resource: 'widgets', review: true } },
    components: { widget: { source: 'widgets', group: 'all', template } },
    outputs: {
      'haproxy.cfg': { kind: 'haproxy', template: "frontend f\n  bind 127.0.0.1:8404\n<%~ group('all') %>\n" },
    },
  };
  const config = file(
    'config.yaml',
    JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'test' }, spec }),
  );
  const input = documents(
    Array.from({ length: 12 }, (_, at) => ({ ...type, metadata: { name: `w${at}` }, on: at === 7 })),
  );
  return rendergate(['bench', '--config', config, '--resources=-', '--runs=2', '--output=json'], { input });
}

it('generates HTTPRoutes and measures their changes with scoped checks', async () => {
  const { stdout } = await rendergate(['bench', '--routes=10', '--shared-hostname', '--runs=4', '--output=json']);
  expect(JSON.parse(stdout)).toMatchObject({
    workload: { objects: 32, changed: 'httproutes', quarantined: 0 },
    timings: { scopedCheck: { samples: 4 } },
    notes: [],
  });
});

describe('bench on generated objects', () => {
  let report: Report;
  beforeAll(async () => {
    const result = await rendergate(['bench', '--ingresses=12', '--tls', '--runs=3', '--output=json']);
    expect(result).toMatchObject({ code: 0 });
    report = JSON.parse(result.stdout) as Report;
  }, 60_000);

  it('reports every step with its execution count', () => {
    const { workload, timings, components, notes } = report;
    expect(workload).toMatchObject({ objects: 49, changed: 'ingresses', quarantined: 0 });
    expect(notes).toEqual([]);
    expect(timings).toMatchObject({
      cold: { executed: workload.instances },
      unchanged: { executed: 0, samples: 3 },
      review: { executed: timings.oneChange?.executed, samples: 3 },
      scopedCheck: { samples: 3 },
      fullCheck: { samples: 1 },
    });
    expect(timings.oneChange?.executed).toBeLessThanOrEqual(workload.instances / 12);
    expect(components.reduce((sum, { instances }) => sum + instances, 0)).toBe(workload.instances);
  });

  it('ends the table with chart values', () => {
    expect(load(formatReport(report).split('\n\n').at(-1) ?? '')).toEqual(report.suggestedValues);
  });

  it.each(['utf8', 'utf16le'] as const)('compares with a report in %s', (encoding) => {
    const old = {
      ...report,
      workload: { ...report.workload, objects: 5 },
      timings: { ...report.timings, review: null },
      memory: { ...report.memory, heapMiB: 2 * report.memory.heapMiB },
    };
    const baseline = readBaseline(file('old.json', Buffer.from(`\ufeff${JSON.stringify(old)}`, encoding)));
    const text = formatReport(report, compare(baseline, report));
    expect(text).toMatch(/^memory.heapMiB .* -50%$/m);
    expect(text).toMatch(/^review.medianMs +- +[\d.]+ +-$/m);
    expect(text).toContain('"objects": 5 before, 49 now');
  });
});

describe('bench', () => {
  it('finds a list that every instance reads, and samples an object that affects the output', async () => {
    const result = await benchTemplate(
      '<% if (resources.widgets.list().length && item.on) { %>\nbackend b\n<% } %>\n',
      '30s',
    );
    expect(result).toMatchObject({ code: 0 });
    expect(JSON.parse(result.stdout)).toMatchObject({
      sharedReads: [{ component: 'widget', input: 'list widgets', readers: 12, instances: 12 }],
      timings: { oneChange: { executed: 12 }, review: { samples: 2 } },
    });
  });

  it('stops an endless template in the cold render', async () => {
    const result = await benchTemplate('<% for (;;); %>', '300ms');
    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining('render.timeout') });
  });

  it.each([
    ['password: hunter2', /bad.json: not valid JSON; pass/],
    ['{"schemaVersion":2}', /schemaVersion: .*expected 1/],
  ])('rejects the baseline %s', (text, message) => {
    expect(() => readBaseline(file('bad.json', text))).toThrow(message);
  });

  it('scales the suggested memory', () => {
    const memory = { heapMiB: 300, residentMiB: 500, peakResidentMiB: 900, outputMiB: 70, haproxyWorkerMiB: 600 };
    expect(suggestValues(memory, 10_000)).toEqual({
      server: { resources: { requests: { memory: '512Mi' }, limits: { memory: '1920Mi' } } },
      haproxy: { resources: { requests: { memory: '640Mi' }, limits: { memory: '2432Mi' } } },
      config: { check: { memory: 3072 } },
    });
  });
});
