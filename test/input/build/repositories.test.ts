// These inputs need neither kustomize nor helm.
import { symlinkSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { SOPS_SECRET } from '../repository.js';
import { helmRelease } from './charts.js';
import { application, checkout, flux, ingress, object, read, routesOf, unseen } from './fixtures.js';

const web = ingress('web', 'a.example');
const settings = (kind, fields) => object('v1', kind, 'settings', fields, { namespace: 'flux-system' });
const from = (kind) => ({ postBuild: { substituteFrom: [{ kind, name: 'settings' }] } });

describe('entry points', () => {
  const files = {
    'app/kustomization.yaml': { resources: ['web.yaml'] },
    'app/web.yaml': web,
    'app/draft.yaml': ingress('draft', 'draft.example'),
    'loose.yaml': ingress('loose', 'loose.example'),
  };

  it('reads listed and loose manifests, and names a changed file that nothing includes', () => {
    expect(routesOf(read(checkout(files)))).toEqual(['/loose loose.example', '/web a.example']);
    expect(unseen(files, {})).toEqual([]);
    expect(unseen(files, { 'app/draft.yaml': ingress('draft', 'b.example') })).toEqual(['app/draft.yaml']);
  });

  it('sees that a file is taken off the list', () => {
    const input = read(checkout({ ...files, 'app/kustomization.yaml': { resources: [] } }));
    expect(routesOf(input)).toEqual(['/loose loose.example']);
  });

  it('lets review read the file that nothing includes', () => {
    expect(routesOf(read(checkout(files), '-f'))).toHaveLength(3);
  });

  it('keeps the objects of several environments apart', () => {
    const root = checkout({
      'clusters/a/apps.yaml': flux('apps', 'apps', { postBuild: { substitute: { ZONE: 'a' } } }),
      'clusters/b/apps.yaml': flux('apps', 'apps', { postBuild: { substitute: { ZONE: 'b' } } }),
      'apps/web.yaml': ingress('web', '${ZONE}.example'),
    });
    const places = read(root).objects.flatMap(({ kind, place }) => (kind === 'Ingress' ? place?.directory : []));
    expect(places).toEqual(['clusters/a', 'clusters/b']);
    expect(routesOf(read(`${root}/clusters/b`))).toEqual(['/web b.example']);
  });

  it('says that kustomize is missing, and lets review read the files', () => {
    const root = checkout({ 'kustomization.yaml': { namespace: 'no-program', resources: ['a.yaml'] }, 'a.yaml': web });
    const { PATH } = process.env;
    process.env['PATH'] = root;
    try {
      const reason = expect.stringContaining('neither kustomize nor kubectl is on PATH');
      expect(read(root)).toMatchObject({ objects: [], unevaluated: [{ subject: 'kustomization.yaml', reason }] });
      expect(read(root, '-f')).toMatchObject({
        objects: [{ name: 'web' }],
        skipped: expect.arrayContaining([{ subject: expect.any(String), reason, gap: 'omitted' }]),
      });
    } finally {
      process.env['PATH'] = PATH;
    }
  });
});

describe('files', () => {
  it.each([
    ['an unreadable file', 'kind: Ingress\napiVersion: [old'],
    ['a template outside a chart', '{{ if .old }}\napiVersion: v1\nkind: Service'],
    ['an encrypted Ingress', JSON.stringify({ ...ingress('web', 'ENC[old]'), sops: {} })],
  ])('lists %s only if it changes', (_, text) => {
    expect(unseen({ 'a.yaml': text }, {})).toEqual([]);
    expect(unseen({ 'a.yaml': text }, { 'a.yaml': text.replace('old', 'new') })).toEqual(['a.yaml']);
  });

  it('gives diff an encrypted Secret', () => {
    expect(read(checkout({ 'a.yaml': SOPS_SECRET })).objects).toMatchObject([{ name: 'tls', encrypted: true }]);
  });

  it('names a Markdown fence', () => {
    const { errors } = read(checkout({ 'a.yaml': '```yaml\napiVersion: v1\nkind: Service\n```\n' }), '-f');
    expect(errors).toEqual([expect.stringContaining('a.yaml:1: is a Markdown code fence; delete the line')]);
    const { unevaluated } = read(checkout({ 'kustomization.yaml': '```yaml\nresources: []\n```\n' }));
    expect(unevaluated).toMatchObject([{ reason: 'line 1: is a Markdown code fence; delete the line' }]);
  });

  it('reads nothing outside the checkout or in .git', () => {
    const outside = checkout({ 'web.yaml': web, 'kustomization.yaml': { resources: ['web.yaml'] } });
    const name = outside.split('/').at(-1);
    const resources = [
      `../${name}`,
      `../${name}/web.yaml`,
      `${outside}/web.yaml`,
      'file',
      'folder',
      '.git/web.yaml',
      '.',
    ];
    const root = checkout({
      'kustomization.yaml': { resources: [...resources, 'ks.yaml'] },
      'ks.yaml': [flux('up', `../${name}`), flux('link', 'folder'), application('up', { path: `../${name}` })],
      '.git/web.yaml': web,
    });
    symlinkSync(`${outside}/web.yaml`, `${root}/file`);
    symlinkSync(outside, `${root}/folder`);
    const input = read(root);
    expect(routesOf(input)).toEqual([]);
    expect(input.unevaluated).toHaveLength(resources.length + 4);
  });
});

describe('Flux', () => {
  it('takes variables from a ConfigMap that another Kustomization applies', () => {
    const root = checkout({
      'cluster/all.yaml': [flux('apps', './apps', from('ConfigMap')), flux('settings', './settings')],
      'settings/a.yaml': settings('ConfigMap', { data: { ZONE: 'example', PORT: '8080' } }),
      'apps/deep/web.yaml': ingress(
        'web',
        '${NAME:=shop}.${ZONE}',
        { annotations: { a: '${PORT}', b: '$${ZONE}' } },
        '${PORT}',
      ),
      'apps/values.yaml': 'replicas: 1',
    });
    const input = read(`${root}/cluster`);
    expect(JSON.parse(input.objects.find(({ name }) => name === 'web').text)).toEqual(
      ingress('web', 'shop.example', { annotations: { a: '8080', b: '${ZONE}' } }, 8080),
    );
    expect(input.unevaluated).toEqual([]);
  });

  it('lets the bootstrap Kustomization apply its own directory', () => {
    const root = checkout({
      'cluster/sync.yaml': flux('flux-system', 'cluster', { postBuild: { substitute: { STAGE: 'prod' } } }),
      'cluster/apps.yaml': flux('apps', 'apps/${STAGE}'),
      'apps/prod/web.yaml': web,
    });
    const input = read(`${root}/cluster`);
    expect([routesOf(input), input.unevaluated]).toEqual([['/web a.example'], []]);
  });

  it('never substitutes the value of a Secret, and lists its change', () => {
    const secret = (ZONE) => settings('Secret', { stringData: { ZONE } });
    const files = {
      'ks.yaml': flux('apps', 'apps', from('Secret')),
      's.yaml': secret('hunter2'),
      'apps/a.yaml': ingress('web', 'a.${ZONE}'),
    };
    expect(routesOf(read(checkout(files)))).toEqual(['/web a.var-zone']);
    expect(unseen(files, { 's.yaml': secret('other') })).toEqual(['Kustomization flux-system/apps, variable ZONE']);
  });

  it('lists a change of what may be the value of a placeholder', () => {
    const files = { 'a.yaml': ingress('web', 'a.${ZONE}'), 's.yaml': settings('ConfigMap', { data: { ZONE: 'a' } }) };
    const changed = { 's.yaml': settings('ConfigMap', { data: { ZONE: 'b' } }) };
    expect(unseen(files, changed)).toEqual(['ConfigMap flux-system/settings, key ZONE']);
  });

  it('does not take the same path of another repository for this one', () => {
    const source = (tag) =>
      object('source.toolkit.fluxcd.io/v1', 'GitRepository', 'other', {
        spec: { url: 'https://git.example/other', ref: { tag } },
      });
    const files = {
      'cluster/ks.yaml': flux('other', 'deploy', { sourceRef: { kind: 'GitRepository', name: 'other' } }),
      'cluster/source.yaml': source('v1'),
      'deploy/web.yaml': web,
    };
    expect(routesOf(read(`${checkout(files)}/cluster`))).toEqual([]);
    expect(unseen(files, { 'cluster/source.yaml': source('v2') }, 'cluster')).toEqual([
      'Kustomization flux-system/other',
    ]);
  });

  it('follows an ArtifactGenerator', () => {
    const spec = {
      sources: [{ alias: 'own', kind: 'GitRepository', name: 'flux-system' }],
      artifacts: [{ name: 'apps', copy: [{ from: '@own/apps/prod/**', to: '@artifact/live/' }] }],
    };
    const root = checkout({
      'cluster/a.yaml': object('source.extensions.fluxcd.io/v1beta1', 'ArtifactGenerator', 'all', { spec }),
      'cluster/ks.yaml': flux('apps', './live', { sourceRef: { kind: 'ExternalArtifact', name: 'apps' } }),
      'apps/prod/web.yaml': web,
    });
    expect(routesOf(read(`${root}/cluster`))).toEqual(['/web a.example']);
  });

  it('lists a release whose variables change', () => {
    const ks = (HOST) => flux('apps', 'apps', { postBuild: { substitute: { HOST } } });
    const files = { 'ks.yaml': ks('a'), 'apps/web.yaml': helmRelease({ values: { host: '${HOST}' } }) };
    expect(unseen(files, { 'ks.yaml': ks('b') })).toEqual(['HelmRelease shop/web']);
  });

  it('ends when a Kustomization applies ever new ones', () => {
    const root = checkout({
      'cluster/ks.yaml': flux('first', 'loop', { postBuild: { substitute: { N: 'a' } } }),
      'loop/ks.yaml': flux('${N}', 'loop', { postBuild: { substitute: { N: '${N}a' } } }),
    });
    expect(read(`${root}/cluster`).unevaluated).toMatchObject([{ reason: 'too many objects lead to it' }]);
  });
});

describe('placeholders', () => {
  it.each([
    ['allowlist-source-range', '${LAN},${NET}/24', /^198\.18\.\d+\.\d+\/32,198\.18\.\d+\.\d+\/24$/],
    ['auth-url', '${AUTH}', /^https:\/\/var-auth$/],
    ['auth-url', 'http://auth:${AUTH_PORT}/${request_uri}', /^http:\/\/auth:\d{5}\/\$\{request_uri\}$/],
    ['ssl-redirect', '${REDIRECT}', /^true$/],
    ['timeout-server', '${TIME}s', /^\d+s$/],
  ])('fit the annotation %s: %s', (name, value, expected) => {
    const annotations = { [`rendergate.dev/${name}`]: value };
    const [{ text }] = read(checkout({ 'a.yaml': ingress('web', 'a.example', { annotations }) })).objects;
    expect(JSON.parse(text).metadata.annotations[`rendergate.dev/${name}`]).toMatch(expected);
  });

  it('are numbers in ports, are noted, and are not used in the plain manifests of review', () => {
    const root = checkout({ 'a.yaml': ingress('web', 'shop.${ZONE}', {}, '${PORT}') });
    expect(read(root).objects[0].text).toMatch(/"shop\.var-zone".*"number":\d{5}/);
    expect(read(root).notes).toEqual(['placeholders stand for the variables PORT, ZONE']);
    expect(routesOf(read(root, '-f'))).toEqual(['/web shop.${ZONE}']);
  });
});

describe('Argo CD', () => {
  const set = (generator, name, path) => {
    const { metadata, spec } = application(name, { path });
    return object('argoproj.io/v1alpha1', 'ApplicationSet', 'all', {
      spec: { goTemplate: path.includes('{{ .'), generators: [generator], template: { metadata, spec } },
    });
  };
  const apps = { 'apps/a/web.yaml': ingress('web', '${A}.example'), 'apps/b/web.yaml': ingress('web', 'b.example') };
  const directories = [{ path: 'apps/*' }, { path: 'apps/b', exclude: true }];

  it.each([
    ['a directory', application('a', { path: 'apps/a' })],
    ['a directory tree', application('a', { path: 'apps', directory: { recurse: true, exclude: '{b/*,c/*}' } })],
    ['a list', set({ list: { elements: [{ app: 'a' }] } }, '{{app}}', 'apps/{{ app }}')],
    ['directories', set({ git: { directories } }, '{{path.basename}}', '{{path}}')],
    ['a Go template', set({ git: { directories } }, '{{ index .path.segments 1 }}', '{{ .path.path }}')],
  ])('follows %s into the destination namespace', (_, root) => {
    const input = read(`${checkout({ ...apps, 'argo/root.yaml': root })}/argo`);
    expect([routesOf(input), input.unevaluated]).toEqual([['a/web var-a.example'], []]);
  });

  it.each([
    ['another repository', (n) => application('a', { path: '.', targetRevision: `branch-${n}` }), 'Application a'],
    ['a plugin', (n) => application('a', { path: 'apps/a', plugin: { name: `plugin-${n}` } }), 'Application a'],
    [
      'another branch',
      (n) => application('a', { path: 'apps/a', targetRevision: n === 1 ? 'HEAD' : 'try' }),
      'the sources of Flux or Argo CD',
    ],
    [
      'another URL',
      (n) => application('a', { path: 'apps/a', repoURL: `https://git.example/${n}` }),
      'the sources of Flux or Argo CD',
    ],
    ['another generator', (n) => set({ clusters: {} }, 'a', `apps/${n}`), 'ApplicationSet all'],
  ])('lists a change to %s', (_, make, subject) => {
    expect(unseen({ ...apps, 'argo/a.yaml': make(1) }, { 'argo/a.yaml': make(2) }, 'argo')).toEqual([subject]);
  });
});
