import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it } from '@jest/globals';
import { stringify } from 'yaml';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';
import { type CliResult, manifests, rendergate } from '../cli/run-cli.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { FakeInstall } from './live/fake-install.js';

const scratch = makeScratch('rg-upgrade-check-');
afterAll(() => scratch.remove());

const documentOf = (spec: object): object => ({
  apiVersion: API_VERSION,
  kind: KIND,
  metadata: { name: 'haproxy' },
  spec: { extends: 'shipped', ...spec },
});
const mounted = (spec: object, files: [string, string][] = []): object => ({
  kind: 'files',
  file: '/etc/rendergate/rendergate.yaml',
  text: stringify(documentOf(spec)),
  files,
});

const CONFIG = join(scratch.path, 'rendergate.yaml');
const CHART_OBJECTS = join(scratch.path, 'objects.yaml');
writeFileSync(CONFIG, stringify(documentOf({})));
writeFileSync(CHART_OBJECTS, stringify(gatewayClass));

let install: FakeInstall;
beforeEach(async () => {
  install = await FakeInstall.start();
});

const check = (...flags: string[]): Promise<CliResult> =>
  rendergate(['upgrade-check', '--kubeconfig', install.kubeconfig, '--config', CONFIG, ...flags]);
/** With the flags of the chart's hook. */
const hook = (): Promise<CliResult> =>
  check('--install-namespace', 'edge', '--chart-objects', CHART_OBJECTS, '--best-effort');

it('passes although a route is quarantined, and the running release is unknown', async () => {
  const annotations = { 'rendergate.dev/timeout-connect': '5 seconds' };
  const route = httpRoute('shop', 'cart', { rules: [prefixRule('/', 'web')] }, { annotations });
  install.hasReports = false;
  install.accept(mounted({}));
  await install.publish([[gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web', 80), route]]);
  const routes = await rendergate(['routes', '--kubeconfig', install.kubeconfig, '-n', 'shop']);
  expect(routes.stdout).toMatch(/cart.*quarantined|quarantined.*cart/);

  const { code, stdout, stderr } = await hook();

  expect(stdout).toContain('This release accepts the configuration in use.');
  expect(stderr).not.toContain('were not checked');
  expect(code).toBe(0);
});

it.each([
  ['spec.extends: "shipped-0.1" cannot be extended', mounted({ extends: 'shipped-0.1' })],
  ['spec.extends: "shipped-0.1" cannot be', { kind: 'object', object: documentOf({ extends: 'shipped-0.1' }) }],
  [
    'spec.snippets.frontend-headers: is the name of an internal shipped snippet',
    mounted({ snippets: { 'frontend-headers': { templateFile: 'headers.eta' } } }, [['headers.eta', '# mine\n']]),
  ],
  ['spec.snippets.banner: has no effect', mounted({ snippets: { banner: { template: '' } } })],
  ['spec.modules.cors: has no effect', mounted({ extends: 'shipped-0.2', modules: { cors: { code: '' } } })],
])('stops the hook for a stored configuration, although the new one is valid: %s', async (cause, source) => {
  install.accept(source);

  const { code, stdout } = await hook();

  expect(stdout).toContain(cause);
  expect(stdout).toMatch(/on release 0.7.0, set extends: shipped-current and correct the overrides, then upgrade.\n$/);
  expect([code, [...install.methods]]).toEqual([1, ['GET']]);
});

it.each(['shipped-current', 'shipped-0.2'])('passes for a stored override with %s', async (name) => {
  install.accept(mounted({ extends: name, snippets: { 'frontend-headers': { template: '' } } }));

  expect(await check()).toMatchObject({ code: 0, stdout: expect.stringContaining('the configuration in use') });
});

it('passes if nothing is stored', async () => {
  expect(await check('--install-namespace', 'other')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('No install has stored a configuration.'),
  });
});

it('is incomplete without the permission to read the stored configuration', async () => {
  install.forbids = (path) => path.includes('/secrets/');

  expect(await check()).toMatchObject({ code: 2, stderr: expect.stringContaining('cannot read the configuration') });
  expect(await hook()).toMatchObject({ code: 0, stderr: expect.stringContaining('in use were not checked') });
});

it.each([
  ['0.6.0', 'warning: an install of release 0.6.0 cannot be upgraded directly; upgrade it to 0.7.0 first\n'],
  ['0.7.0', ''],
  ['0.10.0', ''],
])('accepts --from %s', async (from, stderr) => {
  const resources = manifests(join(scratch.path, from), [gatewayClass]);

  expect(await rendergate(['upgrade-check', '--from', from, '--resources', resources])).toMatchObject({
    code: 0,
    stderr,
  });
});

it('only warns with --best-effort if it cannot read the cluster', async () => {
  const unreadable = ['upgrade-check', '--kubeconfig', join(scratch.path, 'missing')];

  expect(await rendergate(unreadable)).toMatchObject({ code: 2 });
  expect(await rendergate([...unreadable, '--best-effort'])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('the settings in use were not checked: cannot connect to a cluster'),
  });
});
