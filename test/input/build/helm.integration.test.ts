import { execFileSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { findProgram } from '../../../src/check/program/find-program.js';
import * as helm from '../../../src/input/build/helm/releases.js';
import { parseManifests } from '../../../src/manifests/manifest.js';
import { compareUnevaluated } from '../../../src/tools/diff/coverage.js';
import { makeScratch } from '../../support/scratch.js';
import { writeTree } from '../repository.js';
import { chart, helmRelease, TEMPLATE } from './charts.js';

const scratch = makeScratch('rg-helm-');
let count = 0;

const tree = (files) => writeTree(scratch.folder(String(count++)), files);
const parse = (...values) =>
  parseManifests(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: values }), '').objects;
const objectsOf = ({ text }) => parseManifests(text, '').objects.map((object) => JSON.parse(object.text));
const routesOf = (rendered) =>
  objectsOf(rendered).map(({ metadata, spec }) => `${metadata.namespace}/${metadata.name} ${spec.rules[0].host}`);
const unseen = (old, next) =>
  compareUnevaluated(old.unevaluated, next.unevaluated).unseen.map(({ subject, paths }) => [subject, ...paths]);
const object = (kind, name, fields) => ({ apiVersion: 'v1', kind, metadata: { name, namespace: 'shop' }, ...fields });
const directory = (files, options = {}) =>
  helm.renderChartDirectory('web', { root: tree(files), objects: [], ...options });

function flux(spec, others: object[] = [], options = {}) {
  const objects = parse(helmRelease(spec), ...others);
  return helm.renderHelmRelease(objects[0], { root: LOCAL, objects, ...options });
}

const LOCAL = tree({
  ...chart('web'),
  'web/prod.yaml': 'host: file.example.com',
  'shared.yaml': 'host: shared.example.com',
});
writeTree(scratch.folder('outside'), chart('web'));
const IN_GIT = { spec: { chart: './web', sourceRef: { kind: 'GitRepository', name: 'flux-system' } } };

describe('a release without its chart', () => {
  it('names the values that change, also those of valuesFrom', () => {
    const release = (host) =>
      flux({ valuesFrom: [{ kind: 'ConfigMap', name: 'values' }] }, [
        object('ConfigMap', 'values', { data: { 'values.yaml': `ingress: { host: ${host} }` } }),
      ]);
    expect(unseen(release('a'), release('a'))).toEqual([]);
    expect(unseen(release('a'), release('b'))).toEqual([['HelmRelease shop/web', 'values.ingress.host']]);
  });

  it('changes with the version of its OCIRepository', () => {
    const release = (tag) =>
      flux({ chart: undefined, chartRef: { kind: 'OCIRepository', name: 'source' } }, [
        object('OCIRepository', 'source', { spec: { url: 'oci://127.0.0.1/charts/web', ref: { tag } } }),
      ]);
    expect(unseen(release('1.0.0'), release('2.0.0'))).toEqual([['HelmRelease shop/web', 'chart.version']]);
  });
});

(findProgram('helm', process.env['PATH']).kind === 'found' ? describe : describe.skip)('with helm', () => {
  it('names and places a HelmRelease as Flux does', () => {
    expect(routesOf(flux({ chart: IN_GIT }))).toEqual(['shop/web default.example.com']);
    expect(routesOf(flux({ chart: IN_GIT, targetNamespace: 'prod' }))).toEqual(['prod/prod-web default.example.com']);
    const named = flux({ chart: IN_GIT, releaseName: 'site', commonMetadata: { annotations: { a: 'b' } } });
    expect(objectsOf(named)[0].metadata).toEqual({ name: 'site', namespace: 'shop', annotations: { a: 'b' } });
  });

  it.each([
    [
      {
        valuesFrom: [
          { kind: 'Secret', name: 'values' },
          { kind: 'Secret', name: 'absent', optional: true },
        ],
      },
      'secret',
    ],
    [{ valuesFrom: [{ kind: 'Secret', name: 'values' }], values: { host: 'inline' } }, 'inline'],
    [
      { valuesFrom: [{ kind: 'Secret', name: 'values', valuesKey: 'one', targetPath: 'host' }], values: { host: 'x' } },
      'path',
    ],
  ])('merges the values of %j', (spec, host) => {
    const secret = object('Secret', 'values', { data: { 'values.yaml': btoa('host: secret'), one: btoa('path') } });
    expect(routesOf(flux({ chart: IN_GIT, ...spec }, [secret]))).toEqual([`shop/web ${host}`]);
  });

  it.each([
    [{ postRenderers: [{ kustomize: { patches: [{ patch: '[]' }] } }] }, 'postRenderers'],
    [{ valuesFrom: [{ kind: 'Secret', name: 'absent' }] }, 'Secret absent are not in the input'],
    [{ releaseName: '--help' }, 'helm failed'],
    [{ chart: { spec: { ...IN_GIT.spec, chart: '../outside/web' } } }, 'is not in this repository'],
  ])('does not evaluate %j', (spec, reason) => {
    const expected = { text: '', unevaluated: [{ reason: expect.stringContaining(reason) }] };
    expect(flux({ chart: IN_GIT, ...spec })).toMatchObject(expected);
  });

  it('renders a chart with a template that has only comments and many blank lines', () => {
    const root = tree(chart('web', { 'templates/a-note.yaml': `# A license${'\n'.repeat(60)}# A note\n` }));
    expect(routesOf(flux({ chart: IN_GIT }, [], { root }))).toEqual(['shop/web default.example.com']);
  });

  it('keeps the values of a Secret out of an error', () => {
    const root = tree(chart('web', { 'templates/fail.yaml': '{{ fail .Values.host }}' }));
    const secret = object('Secret', 'values', { stringData: { 'values.yaml': 'host: hunter2' } });
    const { unevaluated } = flux({ chart: IN_GIT, valuesFrom: [{ kind: 'Secret', name: 'values' }] }, [secret], {
      root,
    });
    expect(unevaluated[0].reason).toBe('helm failed');
  });

  it('uses a supplied chart only in its version', () => {
    const packaged = tree({});
    execFileSync('helm', ['package', join(LOCAL, 'web'), '--destination', packaged], { stdio: 'pipe' });
    const release = (version, from) => flux({ chart: { spec: { chart: 'web', version } } }, [], { charts: [from] });
    for (const from of [LOCAL, packaged]) {
      expect(routesOf(release('1.0.0', from))).toEqual(['shop/web default.example.com']);
      expect(release('2.0.0', from).text).toBe('');
    }
    expect(routesOf(release('1.x', LOCAL))).toHaveLength(1);
    expect(unseen(release('1.x', LOCAL), release('2.x', LOCAL))).toEqual([['HelmRelease shop/web', 'chart.version']]);
  });

  it.each([
    [{ valueFiles: ['prod.yaml', 'absent.yaml'], ignoreMissingValueFiles: true }, ['prod/site file.example.com']],
    [{ valueFiles: ['prod.yaml', '$values/shared.yaml'] }, ['prod/site shared.example.com']],
    [{ valueFiles: ['prod.yaml'], values: 'host: text', releaseName: 'other' }, ['prod/other text']],
    [{ valuesObject: { host: 'object' }, parameters: [{ name: 'host', value: 'a,b' }] }, ['prod/site a,b']],
    [{ valueFiles: ['../../outside/web/values.yaml'] }, []],
    [{ valueFiles: ['http://127.0.0.1/values.yaml'], ignoreMissingValueFiles: true }, []],
  ])('renders an Argo CD source with %j', (options, routes) => {
    const [application] = parse(object('Application', 'site', { spec: { destination: { namespace: 'prod' } } }));
    const rendered = helm.renderArgoSource(application, { path: 'web', helm: options }, { root: LOCAL, objects: [] });
    expect([routesOf(rendered), rendered.unevaluated.length]).toEqual([routes, 1 - routes.length]);
  });

  it.each([
    [{ valuesFile: 'shared.yaml', valuesInline: { host: 'inline' } }, 'inline'],
    [{ valuesFile: 'shared.yaml', valuesInline: { host: 'inline' }, valuesMerge: 'merge' }, 'shared.example.com'],
    [{ valuesInline: { host: 'inline' }, additionalValuesFiles: ['web/prod.yaml'] }, 'file.example.com'],
  ])('renders helmCharts with %j', (entry, host) => {
    const kustomization = { namespace: 'prod', helmGlobals: { chartHome: '.' } };
    const context = { root: LOCAL, objects: [] };
    const rendered = helm.renderKustomizeChart(
      '.',
      kustomization,
      { name: 'web', releaseName: 'site', ...entry },
      context,
    );
    expect(routesOf(rendered)).toEqual([`prod/site ${host}`]);
  });

  describe('a wrapper chart', () => {
    const wrapper = (dependency, values, more = {}) => ({
      ...chart('web', { 'values.yaml': JSON.stringify({ enabled: true, ...values }), ...more }, [dependency]),
      ...chart('app'),
    });
    const remote = { name: 'app', alias: 'api', version: '^1.0.0', repository: 'http://127.0.0.1/charts' };
    const lock = (version) => ({ 'Chart.lock': `dependencies: [{ name: app, version: ${version} }]` });

    it('renders its own templates without the dependency', () => {
      const old = directory(wrapper(remote, { host: 'a', api: { host: 'a' } }, lock('1.0.0')));
      const own = directory(wrapper(remote, { host: 'b', api: { host: 'a' } }, lock('1.0.0')));
      const other = directory(wrapper(remote, { host: 'a', api: { host: 'b' } }, lock('1.1.0')));
      expect([routesOf(own), unseen(old, own)]).toEqual([['undefined/web b'], []]);
      expect(unseen(old, other)).toEqual([['web, dependency api', 'values.api.host', 'chart.version']]);
    });

    it('takes the dependency from the repository or from --charts', () => {
      const values = { enabled: false, api: { host: 'api' } };
      const local = directory(wrapper({ ...remote, repository: 'file://../app' }, values));
      const supplied = directory(wrapper(remote, values, lock('1.0.0')), { charts: [tree(chart('app'))] });
      expect([local, supplied].map(routesOf)).toEqual([['undefined/web api'], ['undefined/web api']]);
    });
  });

  it('reports a change to a route that the default values disable', () => {
    const disabled = (files) => chart('web', { 'values.yaml': 'enabled: false\nhost: a\nimage: a', ...files });
    const old = directory(disabled({}));
    const subject = 'web/templates/ingress.yaml';
    const root = tree(disabled({}));
    rmSync(join(root, subject));
    expect(unseen(old, helm.renderChartDirectory('web', { root, objects: [] }))).toEqual([[subject, 'values.host']]);
    const edited = directory(disabled({ 'templates/ingress.yaml': TEMPLATE.replace('path: /', 'path: /v2') }));
    expect(unseen(old, edited)).toEqual([[subject, 'template']]);
    expect(unseen(old, directory(disabled({ 'values.yaml': 'enabled: false\nhost: b' })))).toEqual([
      [subject, 'values.host'],
    ]);
    expect(unseen(old, directory(disabled({ 'values.yaml': 'enabled: false\nhost: a\nother: b' })))).toEqual([]);
  });

  it('gives the same objects for random values', () => {
    const render = (note) =>
      directory(
        chart('web', {
          'values.yaml': `enabled: true\nnote: ${note}`,
          'templates/ingress.yaml': TEMPLATE.replace('.Values.host', 'printf "%s.example.com" (randAlpha 20)'),
          'templates/secret.yaml':
            'apiVersion: v1\nkind: Secret\nmetadata: { name: a }\ndata: { a: {{ randAlpha 20 }} }',
        }),
      );
    expect(render('a').text).toBe(render('b').text);
    expect(routesOf(render('a'))).toEqual(['undefined/web generated.example.com']);
  });

  it('reads nothing outside the checkout', () => {
    const linked = tree(chart('web'));
    symlinkSync(join(LOCAL, 'shared.yaml'), join(linked, 'web/extra.yaml'));
    const intoGit = tree({ ...chart('web'), '.git/config': '' });
    symlinkSync('../.git/config', join(intoGit, 'web/config'));
    const circular = tree(chart('web'));
    symlinkSync('.', join(circular, 'web/self'));
    const dependent = tree(chart('web', {}, [{ name: 'other', repository: `file://${LOCAL}/web` }]));
    const results = [linked, intoGit, dependent, circular].map((root) =>
      helm.renderChartDirectory('web', { root, objects: [] }),
    );
    expect(results.map(({ text, unevaluated }) => text + unevaluated[0].reason)).toEqual([
      'extra.yaml is missing or leads out of the repository',
      'config is missing or leads out of the repository',
      'charts/other is missing or leads out of the repository',
      'the chart is too large, or contains itself',
    ]);
  });
});
