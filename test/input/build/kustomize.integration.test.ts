import { chmodSync, existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { describe, expect, it } from '@jest/globals';
import { findProgram } from '../../../src/check/program/find-program.js';
import { rendergate } from '../../cli/run-cli.js';
import { listen } from '../../support/listen.js';
import { INGRESS } from '../repository.js';
import { chart } from './charts.js';
import { application, checkout, flux, ingress, object, read, routesOf, setHost, unseen } from './fixtures.js';

const hasPrograms = ['kustomize', 'helm'].every((name) => findProgram(name, process.env['PATH']).kind !== 'missing');
const web = ingress('web', 'a.example');
const base = { 'base/kustomization.yaml': { resources: ['web.yaml'] }, 'base/web.yaml': `# The shop\n${INGRESS}` };
const overlay = (fields) => ({ resources: ['../base'], ...fields });
const component = (fields) => ({ apiVersion: 'kustomize.config.k8s.io/v1alpha1', kind: 'Component', ...fields });

(hasPrograms ? describe : describe.skip)('with kustomize and helm', () => {
  it('builds an overlay, but not its base or component, and keeps the place of the source', () => {
    const root = checkout({
      ...base,
      'prod/kustomization.yaml': overlay({
        namespace: 'shop',
        namePrefix: 'prod-',
        components: ['../host'],
        patchesStrategicMerge: ['tls.yaml'],
        secretGenerator: [{ name: 'tls', files: ['tls.crt=cert.pem'] }],
      }),
      'prod/tls.yaml': object('networking.k8s.io/v1', 'Ingress', 'web', { spec: { tls: [{ secretName: 'tls' }] } }),
      'prod/cert.pem': 'text',
      'host/kustomization.yaml': component({ patches: [setHost('prod.example')] }),
    });
    const input = read(root);
    const [route, secret] = input.objects;
    expect([routesOf(input), input.unevaluated]).toEqual([['shop/prod-web prod.example'], []]);
    expect([route.file, route.line, route.source.lineOf(['spec'])]).toEqual([`${root}/base/web.yaml`, 2, 8]);
    expect(JSON.parse(route.text).metadata.annotations).toEqual({ 'rendergate.dev/ssl-redirect': 'false' });
    expect(JSON.parse(route.text).spec.tls).toEqual([{ secretName: secret.name }]);
  });

  it('builds Flux Kustomizations with equal names together, and a failure costs only its own', () => {
    const app = (name, fields) =>
      flux(name, 'app', { targetNamespace: 'shop', postBuild: { substitute: { APP: name } }, ...fields });
    const root = checkout({
      'cluster/all.yaml': [
        app('a', { patches: [setHost('patched.example')] }),
        app('b', { components: ['../host'] }),
        app('broken', { path: 'base', patches: [{ patch: JSON.stringify(ingress('missing', 'x')) }] }),
        app('c'),
      ],
      ...base,
      'app/web.yaml': ingress('${APP}', '${APP}.example'),
      'host/kustomization.yaml': component({ patches: [setHost('component.example')] }),
    });
    const input = read(root);
    expect(routesOf(input)).toEqual(['shop/a patched.example', 'shop/b component.example', 'shop/c c.example']);
    expect(input.unevaluated).toMatchObject([
      { subject: 'base/kustomization.yaml', reason: expect.stringMatching(/failed \(.*Ingress.*missing/) },
    ]);
  });

  it('lists a failed build only if one of its inputs changes', () => {
    const files = { ...base, 'prod/kustomization.yaml': overlay({ patches: [{ patch: 'broken' }] }) };
    expect(unseen(files, {}, 'prod')).toEqual([]);
    expect(unseen(files, { 'base/web.yaml': web }, 'prod')).toEqual(['kustomization.yaml']);
  });

  it('renders a chart once for each object that uses it, and alone if none does', () => {
    const spec = { chart: { spec: { chart: 'flux', sourceRef: { kind: 'GitRepository', name: 'own' } } } };
    const root = checkout({
      ...chart('alone'),
      ...chart('argo'),
      ...chart('flux'),
      ...chart('inflated'),
      'a/argo.yaml': application('argo', { path: 'argo', helm: { valuesObject: { host: 'argo.example' } } }),
      'b/flux.yaml': object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'flux', { spec }, { namespace: 'shop' }),
      'c/kustomization.yaml': {
        helmGlobals: { chartHome: '..' },
        helmCharts: [{ name: 'inflated', releaseName: 'inflated', namespace: 'shop' }],
        patches: [setHost('patched.example')],
      },
    });
    expect(routesOf(read(root))).toEqual([
      '/alone default.example.com',
      'argo/argo argo.example',
      'shop/flux default.example.com',
      'shop/inflated patched.example',
    ]);
  });

  it('builds the local rest of a remote base, and lists the patches that may change its routes', () => {
    const files = (kind, value) => ({
      'kustomization.yaml': {
        resources: ['http://127.0.0.1:1/all.yaml', 'web.yaml'],
        patches: [{ path: 'patch.yaml' }],
      },
      'patch.yaml': object('v1', kind, 'remote', { spec: { value } }),
      'web.yaml': web,
    });
    expect(routesOf(read(checkout(files('Pod', 1))))).toEqual(['/web a.example']);
    expect(unseen(files('Pod', 1), files('Pod', 2))).toEqual([]);
    expect(unseen(files('Service', 1), files('Service', 2))).toEqual([
      'kustomization.yaml: http://127.0.0.1:1/all.yaml',
    ]);
  });

  it('fetches nothing and runs no plugin', async () => {
    let connections = 0;
    const server = createServer((_, response) => response.end()).on('connection', () => connections++);
    const url = `http://127.0.0.1:${await listen(server)}/a/b.yaml`;
    const plugin = (apiVersion, kind, fields, metadata) =>
      JSON.stringify(object(apiVersion, kind, 'p', fields, metadata));
    const exec = { annotations: { 'config.kubernetes.io/function': 'exec: { path: ./run.sh }' } };
    const settings = [
      ...['Resources', 'bases', 'components', 'crds', 'configurations', 'patchesStrategicMerge'].map((field) => ({
        [field]: [url],
      })),
      ...['generators', 'transformers', 'validators'].flatMap((field) => [
        { [field]: [url] },
        { [field]: ['../exec.txt'] },
      ]),
      ...['patches', 'patchesJson6902', 'replacements'].flatMap((field) => [
        { [field]: [{ path: url }] },
        { [field]: [{ Path: url }] },
      ]),
      ...[{ files: [`a=${url}`] }, { envs: [url] }, { env: url }, { Files: [url] }].map((one) => ({
        secretGenerator: [{ name: 'a', ...one }],
      })),
      { openapi: { path: url } },
      { replacements: [{ path: '../replacements.txt' }] },
      { transformers: [`${plugin('builtin', 'PatchTransformer', { path: url })}\n`] },
      { helmCharts: [{ name: 'a', repo: url, valuesFile: url }] },
    ];
    const root = checkout({
      ...Object.fromEntries(
        settings.map((one, at) => [`${at}/kustomization.yaml`, { namespace: `n${at}`, ...overlay(), ...one }]),
      ),
      ...base,
      'flux.yaml': [flux('a', 'base', { components: [url], targetNamespace: 'flux' })],
      'exec.txt': plugin('example.org/v1', 'Run', {}, exec),
      'replacements.txt': JSON.stringify([{ path: url }]),
      'run.sh': '#!/bin/sh\ntouch "$0.ran"\n',
    });
    chmodSync(`${root}/run.sh`, 0o755);
    const { stdout } = await rendergate(['diff', '/dev/null', root, '--output', 'json']);
    const subjects = JSON.parse(stdout).coverage.unseen.map(({ subject }) => subject);
    expect(subjects).toContain(`1/kustomization.yaml: ${url}`);
    expect(subjects).toContain(`6/kustomization.yaml: ${url}`);
    expect([connections, existsSync(`${root}/run.sh.ran`)]).toEqual([0, false]);
  });

  it.each([
    { secretGenerator: [{ name: 'a', literals: ['hunter2'] }] },
    { patches: [{ patch: 'kind: Secret\nstringData: { a: hunter2' }] },
    { patchesStrategicMerge: ['kind: Secret\nstringData: { a: hunter2 }'] },
    { resources: ['https://user:hunter2@127.0.0.1:1/a.yaml?token=hunter2'] },
  ])('keeps secrets out of the message for %j', (fields) => {
    const { warnings, skipped } = read(
      `${checkout({ ...base, 'prod/kustomization.yaml': overlay(fields) })}/prod`,
      '-f',
    );
    expect(JSON.stringify(skipped)).toContain('not evaluated');
    expect(JSON.stringify([warnings, skipped])).not.toContain('hunter2');
  });

  it('reviews a base without a conflict with its own overlay', async () => {
    const cwd = checkout({ ...base, 'prod/kustomization.yaml': overlay({ namespace: 'shop' }) });
    const { code, stdout } = await rendergate('review -f base/web.yaml --ingress-class edge'.split(' '), { cwd });
    expect([code, stdout]).toEqual([0, expect.not.stringContaining('shop/web')]);
  });
});

it('does not deny an object for the placeholder of a variable', async () => {
  const annotations = { 'rendergate.dev/backend-protocol': '${PROTOCOL}' };
  const root = checkout({ 'a.yaml': ingress('web', 'a.example', { annotations }) });
  const { stdout } = await rendergate(['diff', '/dev/null', root, '--ingress-class', 'edge', '--output', 'json']);
  expect(JSON.parse(stdout).changes).toMatchObject([
    { verdict: 'unjudged', message: expect.stringContaining('PROTOCOL has no known value') },
  ]);
});
