import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { copyConfig } from '../cases/config-copy.js';
import { spawnRendergate } from '../cli/run-cli.js';
import { ingress, rule } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { registerWebhook, webhookOf } from './webhook.js';

const scratch = makeScratch('rg-hosts-');
const [config, output] = [join(scratch.path, 'config'), join(scratch.path, 'out')];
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
    plane.mustKubectl(['get', 'configmaps', '-A', '-l', 'hosts.rendergate.dev/delegate', '-o', 'name']);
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
