import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { loadAll } from 'js-yaml';
import { CHART } from '../../src/install/chart-files.js';
import { renderConfigDefinition } from '../../src/install/crd.js';
import { copyConfig } from '../cases/config-copy.js';
import { spawnRendergate } from '../cli/run-cli.js';
import { ingress, rule } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { renderConfigOn } from './setup/render-config-object.js';
import { registerWebhook, webhookOf } from './webhook.js';

const scratch = makeScratch('rg-hosts-');
const config = join(scratch.path, 'config');
const output = join(scratch.path, 'out');
let plane: ControlPlane;
let server: ServeProcess;

const site = (namespace: string, name: string, host: string, path = '/') =>
  ingress(namespace, name, { rules: [rule(host, ['Prefix', path, 'web'])] });
const apply = (object: object) => plane.kubectl(['apply', '-f', '-'], JSON.stringify(object));
const paths = () => readFileSync(join(server.current, 'paths.map'), 'utf8');

async function start(): Promise<void> {
  server = await startServe({ config, output, args: ['--kubeconfig', plane.kubeconfig] });
  await server.published();
}

beforeAll(async () => {
  plane = await startControlPlane(requireAssets());
  createShop(plane);
  for (const namespace of ['early', 'team', 'rendergate']) plane.mustKubectl(['create', 'namespace', namespace]);
  // Objects of one second are ordered by name.
  apply(site('early', 'old', 'early.example.com'));
  apply(site('shop', 'web', 'shop.example.com'));
  apply(site('team', 'login', 'shop.example.com', '/login'));
  copyConfig(config, { values: [[['extraContext', 'hostOwnership'], { mode: 'first' }]] });
});

afterAll(async () => {
  await server.stop();
  await plane.stop();
  scratch.remove();
});

it('lists the violation of a cluster, which is then not served', async () => {
  const { code, stdout } = await spawnRendergate(['host-ownership', '--kubeconfig', plane.kubeconfig]);
  await start();
  expect(code).toBe(1);
  expect(stdout).toMatch(/^Ingress team\/login: spec.rules\[0\].host: shop.example.com belongs to the namespace shop/);
  expect(paths()).not.toContain('/login');
});

it('keeps the host from an older object whose edit was not reviewed, also after a restart', async () => {
  expect(apply(site('early', 'old', 'shop.example.com', '/cart')).code).toBe(0);
  await server.log.wait(({ msg }) => msg === 'object quarantined');
  apply(site('team', 'before', 'before.example.com'));
  await until(() => paths().includes('before.example.com'));
  await server.stop();
  await start();
  apply(site('team', 'after', 'after.example.com'));
  await until(() => paths().includes('after.example.com'));
  expect(paths()).toMatch(/^shop.example.com\/ shop_web/m);
  expect(paths()).not.toContain('/cart');
});

it('denies a path until the owner delegates it', async () => {
  registerWebhook(plane, webhookOf(server));
  const blog = site('team', 'blog', 'shop.example.com', '/blog');
  expect(apply(blog)).toMatchObject({ code: 1, text: expect.stringContaining('belongs to the namespace shop') });
  plane.mustKubectl([
    'annotate',
    'ingress',
    'web',
    '-n',
    'shop',
    'rendergate.dev/delegate-hosts=shop.example.com/blog=team',
  ]);
  expect(apply(blog).code).toBe(0);
  await until(() => paths().includes('shop.example.com/blog/ team_blog'));
});

it('records the delegate, which does not get the host when the owner is reinstalled', async () => {
  const records = () =>
    plane.mustKubectl(['get', 'configmaps', '-A', '-l', 'hosts.rendergate.dev/delegate=team', '-o', 'name']);
  await until(() => records() !== '');
  const delegation = { 'delegate-hosts': 'shop.example.com/blog=team' };
  const again = ingress('shop', 'again', { rules: [rule('shop.example.com', ['Prefix', '/', 'web'])] }, delegation);
  for (const [namespace, name] of [
    ['early', 'old'],
    ['team', 'login'],
    ['shop', 'web'],
  ])
    plane.mustKubectl(['delete', 'ingress', name, '-n', namespace]);
  await until(() => !paths().includes('shop.example.com'));
  expect(apply(again).code).toBe(0);
  await until(() => paths().includes('shop.example.com/ shop_again') && paths().includes('/blog/ team_blog'));
  plane.mustKubectl(['delete', 'ingress', 'blog', '-n', 'team']);
  await until(() => records() === '');
});

it('plans a mistyped grant, with the digest for which the server then holds it', async () => {
  const renderConfig = renderConfigOn(() => plane);
  const granting = (host: string) => ({ hostOwnership: { mode: 'grants', grants: { [host]: ['shop'] } } });
  const objectFor = (host: string) =>
    JSON.stringify({
      apiVersion: 'rendergate.dev/v1alpha1',
      kind: 'RenderConfig',
      metadata: { name: 'main', namespace: 'rendergate' },
      spec: { extends: 'shipped', extraContext: granting(host) },
    });
  const plan = async (flag: string, text: string) => {
    const file = join(scratch.path, 'planned.json');
    writeFileSync(file, text);
    const cluster = ['--kubeconfig', plane.kubeconfig, '--install-namespace', 'rendergate'];
    const { code, stdout, stderr } = await spawnRendergate(['diff', ...cluster, flag, file, '--output=json']);
    expect(stderr).toBe('');
    return { code, ...JSON.parse(stdout) };
  };

  plane.mustKubectl(['delete', 'validatingwebhookconfigurations', '--all']);
  await server.stop();
  plane.mustKubectl(['create', 'namespace', 'rendergate-published']);
  const chart = execFileSync(
    requireAssets().helm,
    ['template', 'rendergate', CHART, '-n', 'rendergate', '--kube-version=1.30.0'],
    { encoding: 'utf8' },
  );
  const items = loadAll(chart).filter((one) => ['Service', 'IngressClass'].includes(one?.kind));
  renderConfig.apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [...items, renderConfigDefinition()] }));
  plane.mustKubectl(['wait', '--for=condition=Established', 'crd/renderconfigs.rendergate.dev']);
  renderConfig.apply(objectFor('*.example.com'));
  const published = ['--leader-elect', '--publish-secret', 'rendergate-published/rendergate-published'];
  const followed = ['--namespace', 'rendergate', '--render-config', 'main'];
  server = await startServe({ output, args: ['--kubeconfig', plane.kubeconfig, ...followed, ...published] });
  await until(() => plane.mustKubectl(['get', 'secrets', '-n', 'rendergate-published']).includes('accepted-config'));

  // Fewer namespaces make the plan list each resource again, at the version of its first list.
  const values = { watchNamespaces: ['shop'], extraContext: granting('*.example.com') };
  const narrowed = await plan('--values', JSON.stringify(values));
  expect(narrowed).toMatchObject({ code: 0, coverage: { unseen: [] }, impact: { total: 0 }, hold: { state: 'none' } });

  const { code, hold } = await plan('--config', objectFor('*.exmaple.com'));
  expect([code, hold.state]).toEqual([1, 'held']);
  renderConfig.apply(objectFor('*.exmaple.com'));
  const { message } = await renderConfig.condition('Programmed', 'False');
  expect(message).toContain(`accept-loss=${hold.acceptLoss}`);
  expect(message).toContain(`${hold.losses[0].object}: ${hold.losses[0].cause}`);
});
