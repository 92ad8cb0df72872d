// The plan must print the digest that the servers compute for the ConfigMap of the real chart.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { configDigest } from '../../../src/app/accepted/config-digest.js';
import { loadConfigMap } from '../../../src/app/mounted-config.js';
import { CHART } from '../../../src/install/chart-files.js';
import { CONFIG_FOLDER, CONFIG_MAP } from '../../../src/install/config-map.js';
import { fromInstall } from '../../../src/tools/diff/plan/configurations.js';
import { SHIPPED_CONFIG } from '../../../src/util/package-root.js';
import { findAssets } from '../../e2e/setup/assets.js';
import { makeScratch } from '../../support/scratch.js';

const helm = process.env['HELM'] ?? findAssets()?.helm;
const scratch = makeScratch('rg-plan-digest-');
const planned = (values) => fromInstall({ namespace: 'edge', config: SHIPPED_CONFIG, values, fullname: undefined });

function valuesFile(text) {
  const path = join(scratch.path, 'values.yaml');
  writeFileSync(path, text);
  return path;
}

function digestOfChart(values) {
  const args = ['template', 'edge', CHART, '-n', 'edge', '--kube-version=1.30.0', ...values.map((one) => `-f=${one}`)];
  const objects = loadAll(execFileSync(helm, args, { encoding: 'utf8', maxBuffer: 2 ** 24 }));
  const stored = objects.find((one) => one?.kind === 'ConfigMap' && one.metadata.name === CONFIG_MAP);
  return configDigest(loadConfigMap(stored, CONFIG_FOLDER).source);
}

(helm === undefined ? describe.skip : describe)('the digest of chart values', () => {
  const quirks = `
watchNamespaces: [shop]
fullnameOverride: own
acceptLoss: sha256-0123456789abcdef
gatewayAPI: { enabled: no }
extraContext: { defaults: { maxconn: 10000000 } }
service: { annotations: { a: "010", b: "1:30", c: "on", d: "2020-01-01", e: "0o7", f: "1e3" } }`;

  it.each([
    ['production values', () => ['test/install/values/production.yaml']],
    ['values that YAML parsers read differently', () => [valuesFile(quirks)]],
  ])("is that of Helm's ConfigMap for %s", (_name, valuesOf) => {
    const values = valuesOf();
    const { source, digestDoubt } = planned(values);
    expect([configDigest(source), digestDoubt]).toEqual([digestOfChart(values), undefined]);
  });
});

it.each(['extraContext: { defaults: { retries: null } }', 'config: { components: {} }'])(
  'is unknown for %s',
  (text) => {
    expect(planned([valuesFile(text)]).digestDoubt).toContain('Helm');
  },
);
