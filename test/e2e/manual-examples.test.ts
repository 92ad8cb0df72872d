// Each example of the manual is pasted alone, in a cluster with the newest CRDs of Gateway API.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { settingsWithExamples } from '../../scripts/generate/settings-page.js';
import { shippedSettings } from '../../src/config/extends/base-config.js';
import { rendergate } from '../cli/run-cli.js';
import { gatewayCrdDirectory } from '../conformance/gateway/go-module.js';
import { captures, codeBlocks, PAGES, read, yamlExamples } from '../docs/pages.js';
import { settingExample } from '../docs/setting-example.js';
import { PROJECT_ROOT } from '../support/project.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';

interface Example {
  readonly name: string;
  readonly text: string;
}

interface Manifest {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: { readonly name?: string; readonly namespace?: string };
}

/** The cluster lacks the CRDs of these programs, so their examples are not applied. */
const OTHER_PROGRAMS = /^(cert-manager\.io|argoproj\.io|\w+\.toolkit\.fluxcd\.io)\//;
const OWN_CRDS = ['deploy/chart/crds', 'examples/prometheus/crd.yaml', 'examples/extensions/maintenance/crd.yaml'];
/** The test cluster lacks the CRDs of the Prometheus Operator too. */
const WITHOUT_OPERATOR = /^apiVersion: monitoring\.coreos\.com\//m;

const objects = PAGES.flatMap((page) =>
  codeBlocks(page)
    // A RenderConfig that names a file is not meant for a cluster.
    .filter(({ language, text }) => language === 'yaml' && !text.includes('templateFile:'))
    // The reader of external-backend.md replaces this word with an address.
    .flatMap(({ text }) => parseAllDocuments(text.replace('[SERVER]', '[192.0.2.10]')))
    .map((document) => document.toJS() as Manifest)
    .filter(({ apiVersion }) => apiVersion !== undefined && !OTHER_PROGRAMS.test(apiVersion))
    // A RenderConfig needs no name as a file, and `config --inline` gives it this one.
    .map((object) => ({ ...object, metadata: object.metadata ?? { name: 'haproxy' } }))
    .map((object) => ({ name: `${page}: ${object.kind} ${object.metadata.name}`, object })),
);

const settings = shippedSettings();
const values: Example[] = [
  ...yamlExamples('values'),
  ...PAGES.flatMap((page) =>
    captures(read(page), /^ +```yaml\n([^]*?)^ +```$/gm).map((text) => ({ name: `a list item in ${page}`, text })),
  ),
  ...settingsWithExamples(settings).map((path) => ({
    name: `the setting ${path.join('.')}`,
    text: JSON.stringify(settingExample(settings, path)),
  })),
];

describe('the examples of the manual', () => {
  let plane: ControlPlane;

  function dryRun(manifests: string): void {
    plane.mustKubectl(['apply', '--server-side', '--dry-run=server', '--validate=strict', '-f', '-'], manifests);
  }

  function createNamespaces(manifests: readonly Manifest[]): void {
    const names = new Set(manifests.flatMap(({ metadata }) => metadata?.namespace ?? []));
    const items = [...names].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    plane.mustKubectl(['apply', '--server-side', '-k', gatewayCrdDirectory('experimental')]);
    for (const path of OWN_CRDS) plane.mustKubectl(['apply', '--server-side', '-f', join(PROJECT_ROOT, path)]);
    plane.mustKubectl(['wait', '--for=condition=Established', '--timeout=120s', 'crds', '--all']);
    const ofInstalls = ['rendergate', 'rendergate-published', 'blog'].map((namespace) => ({ metadata: { namespace } }));
    createNamespaces([...objects.map(({ object }) => object), ...ofInstalls]);
  });
  afterAll(() => plane.stop());

  it.each(objects)('the API server accepts $name', ({ object }) => {
    expect(() => dryRun(JSON.stringify(object))).not.toThrow();
  });

  it.each(values)('the values of $name pass the check, and the API server accepts their install', async ({ text }) => {
    const args = ['manifests', '--image', 'example.com/rendergate:1', '--existing-namespace', '--values', '-'];
    const { code, stdout, stderr } = await rendergate(args, { input: text });
    expect(code === 0 ? 'printed' : stderr).toBe('printed');
    const documents = stdout.split(/^---\n/m).filter((document) => !WITHOUT_OPERATOR.test(document));
    expect(() => dryRun(documents.join('---\n'))).not.toThrow();
  });
});
