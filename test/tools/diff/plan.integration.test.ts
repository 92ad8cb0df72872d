// The form of diff that compares two configurations.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { fromInstall } from '../../../src/tools/diff/plan/configurations.js';
import { SHIPPED_CONFIG } from '../../../src/util/package-root.js';
import { manifests, rendergate } from '../../cli/run-cli.js';
import { issue } from '../../controller/tls-objects.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';
import { FakeInstall, WEBHOOKS } from '../live/fake-install.js';

const scratch = makeScratch('rg-plan-');
let count = 0;

function file(content) {
  const path = join(scratch.path, `${count++}.yaml`);
  writeFileSync(path, JSON.stringify(content));
  return path;
}

const secret = tlsSecret('shop/tls', await issue('shop', ['shop.example.com']));
const site = (name, annotations = {}, tls = []) =>
  ingress('shop', name, { tls, rules: [rule(`${name}.example.com`, ['Prefix', '/', 'web'])] }, annotations);
const OBJECTS = [
  ingressClass,
  secret,
  ...service('shop', 'web', 8001),
  site('shop', {}, [{ hosts: ['shop.example.com'], secretName: 'tls' }]),
];
const granting = (host) => ({
  extraContext: { hostOwnership: { mode: 'grants', grants: { [host]: ['shop'] } } },
});
const renderConfig = (spec) => ({
  apiVersion: 'rendergate.dev/v1alpha1',
  kind: 'RenderConfig',
  metadata: { name: 'edge' },
  spec: { extends: 'shipped', ...spec },
});

async function report(...args) {
  const { code, stdout, stderr } = await rendergate(['diff', '--output=json', ...args]);
  if (stdout === '') throw new Error(stderr);
  return { code, ...JSON.parse(stdout) };
}

describe('with manifests', () => {
  const resources = ['--resources', manifests(join(scratch.path, 'apps'), OBJECTS)];
  const current = [...resources, '--old-values', file(granting('*.example.com'))];

  it('names the lost routes, and each digest accepts only its own thing', async () => {
    const mistyped = granting('*.exmaple.com');
    const held = await rendergate(['diff', ...current, '--values', file(mistyped), '--fail-on', 'removed']);
    expect(held.code).toBe(1);
    expect(held.stdout).toMatch(/^Verdict: denied \(the configuration changes\)/);
    expect(held.stdout).toMatch(/- shop.example.com\/ +now 404 +Ingress shop\/shop/);
    expect(held.stdout).toContain('Hold: yes.');

    const [, acceptLoss] = /acceptLoss to (sha256-\w+)/.exec(held.stdout);
    const [, findings] = /accept-traffic:(\w+)/.exec(held.stdout);
    const gate = ['--fail-on', 'removed', '--accept', findings];
    expect(await report(...current, '--values', file({ ...mistyped, acceptLoss }), ...gate)).toMatchObject({
      code: 0,
      hold: { state: 'accepted', acceptLoss },
      findings: { isAccepted: true },
    });
  });

  it('finds a removed access rule and a changed Service, which the servers do not hold', async () => {
    const guarded = { extraContext: { externalAuth: { global: { url: 'http://10.0.0.9/check' } } } };
    const open = { service: { loadBalancerSourceRanges: ['10.0.0.0/8'] } };
    const args = ['--old-values', file(guarded), '--values', file(open), '--fail-on', 'any,reload'];
    expect(await report(...resources, ...args)).toMatchObject({
      code: 1,
      verdict: 'allowed',
      hold: { state: 'none' },
      // The redirect to HTTPS goes with the login.
      failedOn: ['access-removed', 'action', 'unseen', 'reload'],
      coverage: { unseen: [{ subject: 'Service rendergate/rendergate-haproxy' }] },
    });
  });

  it('applies the deletion of a class, which an earlier acceptance does not cover', async () => {
    const served = { ingressClass: { name: 'haproxy' } };
    const { hold: earlier } = await report(
      ...resources,
      '--old-values',
      file({}),
      '--values',
      file({ logLevel: 'debug' }),
    );
    const without = { ingressClass: { create: false }, acceptLoss: earlier.acceptLoss };
    const { code, hold } = await report(...resources, '--old-values', file(served), '--values', file(without));
    expect(code).toBe(1);
    expect(hold).toMatchObject({
      state: 'held',
      objects: ['IngressClass haproxy'],
      losses: [{ object: 'ingresses shop/shop', cause: 'shop.example.com/: now 404' }],
      acceptLoss: expect.stringContaining(`${earlier.acceptLoss}.`),
    });

    const accepted = file({ ...without, acceptLoss: hold.acceptLoss });
    expect(await report(...resources, '--old-values', file(served), '--values', accepted)).toMatchObject({ code: 0 });
  });

  it('reports a configuration that HAProxy refuses', async () => {
    const refused = renderConfig({ extraContext: { defaults: { balance: 'nonsense' } } });
    const { code, stdout } = await rendergate(['diff', ...resources, '--config', file(refused), '--output=markdown']);
    expect(code).toBe(1);
    expect(stdout).toMatch(/\*\*Verdict:\*\* denied[^]*balance[^]*\*\*Traffic:\*\* unknown/);
  });

  it('does not pass a gate for templates that declare no traffic', async () => {
    const listing = (template) =>
      file(
        renderConfig({
          extends: undefined,
          watchedResources: {
            ingresses: { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', resource: 'ingresses' },
          },
          components: { names: { source: 'ingresses', group: 'names', template } },
          outputs: { 'haproxy.cfg': { kind: 'haproxy', template: "<%~ group('names') %>" } },
          check: { command: ['true'] },
        }),
      );
    const args = ['--old-config', listing('# old\n'), '--config', listing('# new\n'), '--fail-on', 'removed'];
    expect(await report(...resources, ...args)).toMatchObject({
      code: 2,
      errors: [expect.stringContaining('declares its traffic')],
      impact: { isDeclared: false },
      coverage: { unseen: [{ subject: 'the configuration' }] },
    });
  });

  it.each([
    [['--values', 'new.yaml'], 'pass --kube, or manifests with --resources'],
    [['--kube'], 'name the new configuration with --values or --config'],
    [['old', 'new', '--old-values', 'old.yaml'], 'either two trees or two configurations'],
    [['--kube', '--values', 'new.yaml', '--old-values', 'old.yaml'], 'cannot be used with'],
    [[...resources, '--values', 'missing.yaml'], 'cannot read --values missing.yaml'],
    [[...resources, '--values', file({ renderConfig: 'main' })], 'pass its file with --config'],
  ])('refuses bad input %#', async (args, message) => {
    expect(await rendergate(['diff', ...args])).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

describe('with a cluster', () => {
  let install;
  let kube;

  beforeEach(async () => {
    install = await FakeInstall.start();
    install.objects = [...OBJECTS];
    kube = ['--kubeconfig', install.kubeconfig];
  });

  it('finds no change in the values of an install with its own name and a JWT provider', async () => {
    const provider = { issuer: 'https://id.invalid', jwksUri: 'https://127.0.0.1:1/keys' };
    const values = [file({ extraContext: { jwtProviders: { id: provider } } })];
    const { source, installed } = fromInstall({
      namespace: 'edge',
      config: SHIPPED_CONFIG,
      values,
      fullname: 'rendergate',
    });
    install.accept(source);
    install.answers.get(WEBHOOKS).items[0].metadata = { name: 'rendergate' };
    install.objects.push(...installed, site('api', { 'jwt-provider': 'id', 'jwt-audiences': 'shop' }));

    const { code, stdout } = await rendergate(['diff', ...kube, '--values', ...values, '--fail-on', 'any,reload']);
    expect(stdout).toContain('Traffic: no route changes.');
    expect(stdout).toContain('Reload: no. Nothing that HAProxy uses changes.');
    expect([code, ...install.methods]).toEqual([0, 'GET']);
  });

  it('reports a new quarantine, without running the stored command or showing a key', async () => {
    const marker = join(scratch.path, 'ran');
    install.accept({ kind: 'object', object: renderConfig({ check: { command: ['touch', marker] } }) });
    const components = { backends: { template: "<% fail('spec.rules', 'not this one') %>" } };
    const found = await report(...kube, '--config', file(renderConfig({ extends: 'shipped-current', components })));
    expect(found).toMatchObject({ code: 1, hold: { state: 'held' } });
    expect(found.hold.losses).toContainEqual({
      object: 'ingresses shop/shop',
      cause: expect.stringMatching(/^quarantined: .*not this one/),
    });
    expect(JSON.stringify(found)).not.toMatch(/PRIVATE KEY|LS0tLS1/);
    expect(existsSync(marker)).toBe(false);
  });

  it('takes no write between the two copies for an effect, and says what it may not read', async () => {
    install.forbids = (path) => {
      if (path.endsWith('/endpointslices')) install.objects.push(site(`late${count++}`));
      return path.endsWith('/rendergate-quarantine');
    };
    const next = file(renderConfig({ extraContext: { defaults: { retries: 7 } } }));
    expect(await report(...kube, '--config', next)).toMatchObject({
      code: 2,
      errors: [expect.stringContaining('cannot read the quarantined objects')],
      impact: { total: 0 },
      reload: { action: 'reload' },
      hold: { state: 'unknown' },
    });
  });

  it('does not guess the current configuration', async () => {
    install.forbids = (path) => path.includes('/secrets/');
    const { code, stderr } = await rendergate(['diff', ...kube, '--values', file({})]);
    expect([code, stderr]).toEqual([2, expect.stringContaining('cannot read the configuration in use')]);
  });
});
