import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { parseAllDocuments } from 'yaml';
import type { Manifest } from '../../src/install/manifest.js';
import { printInstallation, printRemoval } from '../../src/install/print.js';
import { rendergate } from '../cli/run-cli.js';
import { PROJECT_ROOT } from '../support/project.js';
import { generatedFiles } from '../../scripts/generate/install-files.js';
import { installed, options, shipped } from './installed.js';

const idOf = ({ kind, metadata: { namespace = '', name } }: Manifest): string => `${kind} ${namespace}/${name}`;
const RECOVERY = 'kubectl delete validatingwebhookconfiguration rendergate';

describe('what is printed to install', () => {
  const text = printInstallation(shipped, options);

  it('reads back as the same objects', () => {
    expect(loadAll(text)).toEqual(installed());
    expect(parseAllDocuments(text).map((document) => document.toJS() as unknown)).toEqual(installed());
  });

  it('keeps words that YAML 1.1 would take for something else', () => {
    const files = [
      { path: 'rendergate.yaml', text: 'on' },
      { path: 'a.eta', text: '  x \n\n\ttab: 0777 # no\n' },
    ];
    const printed = printInstallation(shipped, { ...options, files });
    const [map] = parseAllDocuments(printed, { version: '1.1' })
      .map((document) => document.toJS() as Manifest)
      .filter(({ metadata }) => metadata.name === 'rendergate-config');
    expect(map?.['data']).toEqual({ 'rendergate.yaml': 'on', 'a.eta': '  x \n\n\ttab: 0777 # no\n' });
  });

  it('begins with the Namespaces, ends with the registration, and says how to get rid of that', () => {
    const ids = installed().map(idOf);
    expect(ids.slice(0, 2)).toEqual(['Namespace /gate', 'Namespace /gate-published']);
    expect(ids.at(-1)).toBe('ValidatingWebhookConfiguration /rendergate');
    expect(new Set(ids).size).toBe(ids.length);
    expect(text.split(`#     ${RECOVERY}\n`)).toHaveLength(2);
    expect(text).toContain('caBundle are left out on purpose');
  });
});

describe('what is printed to uninstall', () => {
  const text = printRemoval(shipped, options);
  const removed = (loadAll(text) as Manifest[]).map(idOf);

  it('is what was installed and what the server stored, except the shared CRDs and the own namespace', () => {
    const shared = ['renderconfigs', 'routereports'].map((name) => `CustomResourceDefinition /${name}.rendergate.dev`);
    const stored = removed.slice(removed.indexOf('Namespace /gate-published') + 1);
    expect([...removed, ...shared, 'Namespace /gate'].sort()).toEqual([...installed().map(idOf), ...stored].sort());
    expect(stored).toEqual([
      'Lease gate/rendergate',
      'ConfigMap gate/rendergate-applied',
      'ConfigMap gate/adopted-hosts',
      ...['tls', 'quarantine', 'stream'].map((name) => `Secret gate/rendergate-${name}`),
    ]);
    expect(removed.at(0)).toBe('ValidatingWebhookConfiguration /rendergate');
    expect(text).toContain(`#     ${RECOVERY}\n`);
  });

  it('takes the registration away even where the configuration at hand reviews nothing', () => {
    const watchedResources = shipped.watchedResources.map((watched) => ({ ...watched, review: false }));
    expect(printRemoval({ ...shipped, watchedResources }, options)).toBe(text);
  });
});

describe('rendergate manifests', () => {
  it.each(Object.entries(generatedFiles()))('%s is current (else: npm run manifests)', (path, text) => {
    expect(readFileSync(join(PROJECT_ROOT, path), 'utf8')).toBe(text);
  });

  it('warns on stderr unless an image is set', async () => {
    expect(await rendergate(['manifests'])).toMatchObject({
      code: 0,
      stdout: generatedFiles()['deploy/kubernetes/install.yaml'],
      stderr: expect.stringMatching(/^warning: no image is set.*--image.*\n$/),
    });
    expect(await rendergate(['manifests', '--image', 'example.com/gate:1'])).toMatchObject({ code: 0, stderr: '' });
  });

  it('prints the same for an image as the replacement in deploy/kubernetes that the manual shows', async () => {
    const [, from, to] = /^sed "s\|(.+)\|(.+)\|"/m.exec(
      readFileSync(join(PROJECT_ROOT, 'docs/getting-started/install.md'), 'utf8'),
    );
    const image = to.replace('$IMAGE', 'example.com/gate');
    const { stdout } = await rendergate(['manifests', '--image', image]);
    expect(generatedFiles()['deploy/kubernetes/install.yaml'].replaceAll(from, image)).toBe(stdout);
  });

  it('marks its files as generated', () => {
    const paths = Object.keys(generatedFiles());
    const marks = execFileSync('git', ['check-attr', 'linguist-generated', ...paths], {
      cwd: PROJECT_ROOT,
      encoding: 'utf8',
    });
    expect(marks.trimEnd().split('\n')).toEqual(paths.map((path) => `${path}: linguist-generated: set`));
  });

  it('uses its options', async () => {
    const args = ['--namespace', 'edge', '--image', 'r.example:5000/gate@sha256:ab', '--replicas', '5'];
    const { stdout } = await rendergate(['manifests', ...args, '--haproxy-image', 'haproxy:3.0']);
    expect(stdout).toContain('namespace: edge');
    expect(stdout).toContain('image: r.example:5000/gate@sha256:ab');
    expect(stdout).toContain('image: haproxy:3.0');
    expect(stdout).toContain('replicas: 5');
  });

  it.each([
    [['--namespace', 'Edge'], /--namespace "Edge" must consist of lowercase letters/],
    [['--namespace', 'x'.repeat(54)], /at most 53/],
    [
      ['--namespace', 'kube-system'],
      /--namespace kube-system is a system namespace: .* it gets no Pod Security labels/,
    ],
    [['--replicas', '0'], /Expected a whole number from 1 to 100/],
    [['--image', 'a b'], /Expected an image such as/],
    [['--config', 'nowhere'], /nowhere/],
  ])('called with %j exits with 2, prints nothing and says why', async (args, said) => {
    const { code, stdout, stderr } = await rendergate(['manifests', ...args]);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr).toMatch(said);
  });
});
