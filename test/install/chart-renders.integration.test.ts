// Whatever the chart installs also renders. The values are generated from the two schemas.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { shippedSettings } from '../../src/config/extends/base-config.js';
import type { SettingSchema } from '../../src/config/settings/setting-schema.js';
import { switchRules } from '../../src/config/settings/switches.js';
import { CHART } from '../../src/install/chart-files.js';
import { jsonSchemaOf } from '../../src/install/default-values.js';
import { valuesSchema } from '../../src/install/values-schema.js';
import { overlay } from '../../src/install/values.js';
import { type CliResult, rendergate } from '../cli/run-cli.js';
import { findAssets } from '../e2e/setup/assets.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import * as fc from '../support/seeded-fast-check.js';

interface Choice {
  readonly path: readonly string[];
  readonly value: unknown;
}

interface ChartObject {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data: Readonly<Record<string, string>>;
  readonly spec: {
    readonly template: { readonly spec: { readonly containers: readonly { readonly args: readonly string[] }[] } };
  };
}

const program = process.env['HELM'] ?? findAssets()?.helm;
const MANIFESTS = join(PROJECT_ROOT, 'deploy/demo/manifests');
const HOOK = 'rendergate-upgrade-check';

/** Each value that a schema names for one of its fields. */
function choicesOf(schema: SettingSchema, path: readonly string[]): Choice[] {
  if (schema.properties)
    return Object.entries(schema.properties).flatMap(([name, field]) => choicesOf(field, [...path, name]));
  const booleans = schema.type === 'boolean' ? [true, false] : [];
  const values = [...(schema.examples ?? []), ...(schema.enum ?? []), ...booleans, schema['x-implied']];
  return values.filter((value) => value !== undefined).map((value) => ({ path, value }));
}

function valuesOf(choices: readonly Choice[]): unknown {
  const nested = choices.map(({ path, value }) => path.reduceRight((inner, name) => ({ [name]: inner }), value));
  return nested.reduce((all, one) => overlay(all, one, 'keep'), {});
}

async function generated(choices: readonly Choice[], size: number, count: number): Promise<unknown[]> {
  const subsets = fc.shuffledSubarray([...choices], { minLength: size, maxLength: size });
  return (await fc.sample(subsets, { numRuns: count })).map(valuesOf);
}

const SETTINGS = choicesOf(shippedSettings(), ['extraContext']);
const VALUES = choicesOf(jsonSchemaOf(valuesSchema) as SettingSchema, []).filter(
  ({ path: [name] }) => !['upgradeCheck', 'preSyncCheck', 'config'].includes(name),
);
const WITH_SETTINGS = await generated([...SETTINGS, ...VALUES], 12, 12);
const WITHOUT_SETTINGS = await generated(VALUES, 20, 5);

/** The names of settings with up to six letters inserted, removed or replaced, so that some are too far for a hint. */
const edit = fc.tuple(fc.nat(20), fc.nat(1), fc.constantFrom('', 'x', 'S'));
const misspelled = fc
  .tuple(fc.constantFrom(...Object.keys(shippedSettings().properties)), fc.array(edit, { minLength: 1, maxLength: 6 }))
  .map(([name, edits]) =>
    edits.reduce((text, [at, removed, added]) => [...text].toSpliced(at % text.length, removed, added).join(''), name),
  )
  .filter((key) => key !== '' && !(key in shippedSettings().properties));
const MISSPELLED = (await fc.sample(misspelled, { numRuns: 16 })).map((key) => ({ extraContext: { [key]: true } }));
const snippet = (template: string) => ({ snippets: { 'extra-frontend': { template } } });
const OWN_KEYS = [
  { extraContext: { tracking: 'on' }, config: snippet('# <%= extraContext.tracking %>') },
  { extraContext: { tracking: 'on' }, config: snippet('# none') },
  {
    extraContext: { tracking: 'on' },
    config: { extraContextSchema: { properties: { tracking: { type: 'string' } } } },
  },
  { extraContext: { tracking: null } },
  { extraContext: { mySite: 'east' } },
];

/** `helm template` has the hook only in its form for Argo CD. The Pod and the ConfigMap are the same. */
function template(values: unknown, ...flags: string[]) {
  const folder = makeScratch().path;
  const file = join(folder, 'values.json');
  writeFileSync(file, JSON.stringify(values));
  const args = ['template', CHART, '-n', 'rendergate', '--kube-version=1.30.0', '-f', file, '--set=preSyncCheck=true'];
  const { status, stdout, stderr } = spawnSync(program ?? 'helm', [...args, ...flags], { encoding: 'utf8' });
  const objects = loadAll(stdout) as (ChartObject | null)[];
  const find = (kind: string, name: string) => objects.find((one) => one?.kind === kind && one.metadata.name === name);
  return { folder, file, isAccepted: status === 0, stderr, find };
}

/** Runs the command of the hook, and leaves the stored configuration in `folder`. */
function runHook({ folder, find }: ReturnType<typeof template>): Promise<CliResult> {
  const stored = find('ConfigMap', 'rendergate-config').data['rendergate.yaml'];
  expect(find('ConfigMap', HOOK).data['rendergate.yaml']).toBe(stored);
  writeFileSync(join(folder, 'rendergate.yaml'), stored);
  const { args } = find('Job', HOOK).spec.template.spec.containers[0];
  const command = args.slice(args.indexOf('--') + 1);
  return rendergate(command.map((arg) => (arg === '/etc/rendergate' ? folder : arg)));
}

(program === undefined ? describe.skip : describe)('the chart', () => {
  it.each(WITH_SETTINGS)(
    'refuses what `manifests` refuses, and stores a configuration that renders otherwise: %j',
    async (values) => {
      const chart = template(values);
      const isInstalled = chart.isAccepted && (await runHook(chart)).code === 0;

      expect(isInstalled).toBe((await rendergate(['manifests', '-f', chart.file])).code === 0);
      if (!isInstalled) return;
      const out = join(chart.folder, 'out');
      const { stdout, stderr } = await rendergate([
        'render',
        '--config',
        chart.folder,
        '--resources',
        MANIFESTS,
        '-o',
        out,
      ]);
      expect(stdout).toContain('files written');
      expect(stderr).not.toContain('error:');
    },
  );

  // A first install without settings runs no hook.
  it.each(WITHOUT_SETTINGS)('needs no hook for values without settings: %j', async (values) => {
    const chart = template(values);
    const { code } = chart.isAccepted ? await runHook(chart) : await rendergate(['manifests', '-f', chart.file]);
    expect(code).toBe(chart.isAccepted ? 0 : 2);
  });

  it('installs the settings that have no effect without their switch, and its hook warns of them', async () => {
    const dependent = switchRules(shippedSettings(), []).flatMap(({ fields }) =>
      fields.map(({ path }) => path.join('.')),
    );
    // Grants without a mode are refused, because they would look like a protection.
    const choices = SETTINGS.filter(({ path, value }) => {
      const name = path.slice(1).join('.');
      return dependent.includes(name) && name !== 'hostOwnership.grants' && value !== false;
    });
    const samplePercent = { path: ['extraContext', 'tracing', 'samplePercent'], value: 5 };

    const { code, stderr } = await runHook(template(valuesOf([...choices, samplePercent])));

    expect(choices.length).toBeGreaterThan(10);
    expect(stderr).toContain('extraContext.tracing.samplePercent has no effect');
    expect(code).toBe(0);
  });

  it.each([[{ http3: { enabled: true }, proxyProtocol: { enabled: true } }, 'cannot be used with the PROXY protocol']])(
    'leaves it to the hook to refuse %j',
    async (extraContext, message) => {
      expect(await runHook(template({ extraContext }))).toMatchObject({
        code: 2,
        stderr: expect.stringContaining(message),
      });
    },
  );

  it.each([...MISSPELLED, ...OWN_KEYS])('judges a key without a hook, as the servers do: %j', async (values) => {
    const chart = template(values);
    const { code, stderr } = await rendergate(['config', '--quiet', '--values', chart.file]);
    const hintOf = (text: string) => /did you mean "\w+"\?/.exec(text)?.[0];

    expect(chart.isAccepted).toBe(code === 0);
    expect(hintOf(chart.stderr)).toBe(code === 0 ? undefined : hintOf(stderr));
  });

  it('names the setting that was meant', () => {
    expect(template({ extraContext: { proxyProtokoll: { enabled: true } } }).stderr).toContain(
      'extraContext.proxyProtokoll is unknown; did you mean "proxyProtocol"?',
    );
  });

  it('has a hook that does not print the configuration, which can hold credentials', async () => {
    const extraContext = { requestHeaders: { set: { Authorization: 'Bearer s3cret' } } };
    expect(await runHook(template({ extraContext }))).toEqual({ code: 0, stdout: '', stderr: '' });
  });
});
