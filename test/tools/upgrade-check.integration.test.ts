import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from '@jest/globals';
import { stringify } from 'yaml';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';
import { type CliResult, manifests, rendergate } from '../cli/run-cli.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { ingress, ingressClass, rule, secret, service } from '../support/objects.js';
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
const hook = (...flags: string[]): Promise<CliResult> =>
  check('--install-namespace', 'edge', '--chart-objects', CHART_OBJECTS, ...flags);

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
  install.answers.set('/apis/apps/v1/namespaces/edge/deployments/rendergate', {});

  expect(await check()).toMatchObject({ code: 2, stderr: expect.stringContaining('cannot read the configuration') });
  expect(await hook()).toMatchObject({ code: 2, stderr: expect.stringContaining('in use were not checked') });
  expect(await hook('--best-effort')).toMatchObject({ code: 0 });
});

it('passes without that permission only if it sees that nothing is installed', async () => {
  install.forbids = (path) => !path.endsWith('/deployments/rendergate');
  expect(await hook()).toMatchObject({ code: 0, stdout: expect.stringContaining('No install has stored') });

  install.forbids = () => true;
  expect(await hook()).toMatchObject({ code: 2 });
});

describe('the hook, for a new configuration', () => {
  const withSpec = (spec: object): Promise<CliResult> => {
    const file = join(scratch.path, 'new.yaml');
    writeFileSync(file, stringify(documentOf(spec)));
    return hook('--config', file);
  };
  const CHANGED = { extraContext: { routeMetrics: true } };

  beforeEach(async () => {
    const rules = [rule('shop.test', ['Prefix', '/', 'web'])];
    // A Secret of this type is read by its name, and not listed.
    const annotations = { 'auth-type': 'basic', 'auth-secret': 'users' };
    const web = ingress('shop', 'web', { rules }, annotations);
    const users = secret('shop/users', { auth: 'ann:$5$salt$Gcm6FsVtF/Qa77ZKD.iwsJlCVPY0XSMgLJL0Hnww/c1' });
    install.accept(mounted({}));
    await install.publish([[ingressClass, web, users, ...service('shop', 'web', 80)]]);
  });

  it('fails if any one of its reads fails', async () => {
    const paths = new Set<string>();
    install.fails = (path) => !paths.add(path);
    expect(await withSpec(CHANGED)).toMatchObject({ code: 0, stdout: expect.stringContaining('Verdict: allowed') });
    const read = [...paths].filter((path) => /\/(secrets|ingresses|ingressclasses|services)\b/.test(path));
    expect(read).toContain('/api/v1/namespaces/shop/secrets/users');

    for (const failing of read) {
      install.fails = (path) => path === failing;
      const { code, stderr } = await withSpec(CHANGED);
      expect([failing, code, stderr]).toEqual([failing, 2, expect.stringContaining('etcd is down')]);
    }
  });

  it('names an Ingress that a new class takes from the main address, and one that its removal exposes', async () => {
    const internal = { bind: { http: ['*:12000'], https: ['*:12001'] } };
    const spec = { extraContext: { extraIngressClasses: { haproxy: internal } } };
    expect((await withSpec(spec)).stdout).toMatch(/shop\.test\/ via IngressClass haproxy/);

    install.accept(mounted(spec));
    expect((await withSpec({})).stdout).toContain('was only on IngressClass haproxy');
  });

  it('fails if it may not list what the servers watch now', async () => {
    install.forbids = (path) => path.endsWith('/ingresses');

    expect(await withSpec(CHANGED)).toMatchObject({ code: 2, stderr: expect.stringContaining('no permission') });
  });

  it('passes, and says so, if it may not list a kind that only the new one watches', async () => {
    install.forbids = (path) => path.endsWith('/pods');

    const result = await withSpec({ watchedResources: { pods: { apiVersion: 'v1', kind: 'Pod', resource: 'pods' } } });

    expect(result).toMatchObject({ code: 0, stderr: expect.stringContaining('the check is incomplete') });
    expect(result.stdout).toContain('no permission to list all pods');
  });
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
