// An upgrade that would take routes fails before Helm changes anything (docs/guides/upgrade.md#the-upgrade-check).
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from '@jest/globals';
import type { V1Service } from '@kubernetes/client-node';
import { parseAllDocuments } from 'yaml';
import { httpRoute } from '../controller/gateway-objects.js';
import { issue } from '../controller/tls-objects.js';
import { ingress, rule, tlsSecret } from '../support/objects.js';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import { gatewayCrd } from './gateway-crds.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const CHART = join(PROJECT_ROOT, 'deploy/chart');
const OWN = ['-n', 'rendergate'];
const URLS = ['http://shop.test/', 'http://route.test/', 'https://route.test/'];
const granting = (...hosts: string[]) => ({
  hostOwnership: { mode: 'grants', grants: Object.fromEntries(hosts.map((host) => [host, ['shop']])) },
});
const VALUES = {
  image: { tag: 'e2e' },
  server: { replicas: 1, drainSeconds: 1 },
  haproxy: { replicas: 1, drainSeconds: 1 },
  sharedGateway: { create: true, certificateRefs: [{ name: 'routes' }] },
  extraContext: granting('shop.test', 'route.test'),
};
const MISTYPED = { extraContext: granting('shpo.test', 'route.test') };

function valuesFile(cluster: TestCluster, values: object): string {
  const file = join(cluster.directory, 'values.json');
  writeFileSync(file, JSON.stringify({ ...VALUES, ...values }));
  return file;
}

function upgrade(cluster: TestCluster, values: object, ...flags: string[]): Promise<string> {
  const file = valuesFile(cluster, values);
  return cluster.helm(['upgrade', '--install', 'rendergate', CHART, ...OWN, '-f', file, '--wait', TIMEOUT, ...flags]);
}

/** The output of an upgrade that has to fail. */
async function refusal(cluster: TestCluster, values: object, ...flags: string[]): Promise<string> {
  const output = await upgrade(cluster, values, ...flags).then(
    () => 'the upgrade has passed',
    (error: Error) => error.message,
  );
  expect(output).toContain('pre-upgrade hooks failed');
  return output.replace(/^\S+ failed: /, '');
}

/** The release's objects, without what controllers write. */
async function releaseObjects(cluster: TestCluster, manifest: string): Promise<unknown> {
  const { items } = JSON.parse(await cluster.kubectl(['get', '-f', '-', '-o', 'json'], manifest));
  return items.map(({ metadata, ...rest }) => {
    const { uid, name, generation, labels, annotations } = metadata;
    return { ...rest, status: undefined, metadata: { uid, name, generation, labels, annotations } };
  });
}

/** Runs the hook as Argo CD does: wave by wave. Returns the outcome and the log of the Job that checks the objects. */
async function preSync(cluster: TestCluster, hooks: readonly object[]): Promise<{ phase: string; log: string }> {
  const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: hooks });
  await cluster.kubectl(['delete', '--ignore-not-found', '-f', '-'], list);
  await cluster.kubectl(['create', '-f', '-'], list);
  const job = ['job/rendergate-upgrade-objects', ...OWN];
  const phase = await cluster.eventually(async () => {
    const found = await cluster.kubectl(['get', ...job, '-o=jsonpath={.status.conditions[-1:].type}']);
    expect(found).toMatch(/^(Complete|Failed)$/);
    return found;
  });
  const log = await cluster.kubectl(['logs', ...job, '-c', 'check']);
  await cluster.kubectl(['delete', '-f', '-'], list);
  return { phase, log };
}

async function renderedForArgo(cluster: TestCluster, values: object): Promise<{ hooks: object[]; bindings: object[] }> {
  const file = valuesFile(cluster, { ...values, preSyncCheck: true });
  const rendered = await cluster.helm(['template', 'rendergate', CHART, ...OWN, '-f', file]);
  const objects = parseAllDocuments(rendered).flatMap((document) => document.toJS() ?? []);
  const annotation = (object, name: string) => object.metadata.annotations?.[`argocd.argoproj.io/${name}`];
  const wave = (object): number => Number(annotation(object, 'sync-wave') ?? 0);
  return {
    hooks: objects.filter((object) => annotation(object, 'hook') === 'PreSync').sort((a, b) => wave(a) - wave(b)),
    bindings: objects.filter(({ kind }) => kind.endsWith('RoleBinding')),
  };
}

scenario('an upgrade that would take routes', (step) => {
  let address: string;
  let manifest: string;
  let installed: unknown;
  const answers = (cluster: TestCluster) => Promise.all(URLS.map((url) => cluster.curl(address, url, '--insecure')));
  const SERVED = URLS.map(() => expect.stringMatching(/^web-/));

  step('does not keep Argo CD from the first sync', async (cluster) => {
    for (const tag of ['e2e', 'next']) cluster.pushImage(`rendergate:${tag}`, imageOf(PROJECT_ROOT));
    cluster.pushImage('web', WEB_IMAGE);
    for (const kind of ['GatewayClass', 'Gateway', 'HTTPRoute']) await cluster.apply(gatewayCrd(kind));
    for (const name of ['rendergate', 'shop']) await cluster.kubectl(['create', 'namespace', name]);
    await cluster.kubectl(['wait', '--for=condition=Established', 'crds', '--all', TIMEOUT]);
    const { hooks } = await renderedForArgo(cluster, {});

    expect(await preSync(cluster, hooks)).toEqual({
      phase: 'Complete',
      log: expect.stringContaining('No install has stored a configuration'),
    });
  });

  step('fails a first install with a refused setting, and shows the cause', async (cluster) => {
    const install = upgrade(cluster, { extraContext: { defaults: { 'timeout server': '5 parsecs' } } });

    await expect(install).rejects.toThrow(/extraContext\.defaults\['timeout server'\][^]*failed pre-install/);
    expect(await cluster.kubectl(['get', 'deployments', ...OWN, '-o', 'name'])).toBe('');
  });

  step('has an Ingress and a route to lose', async (cluster) => {
    await cluster.apply(tlsSecret('rendergate/routes', await issue('routes', ['route.test'])));
    await cluster.kubectl(['create', 'deployment', 'web', '--image=web', '-n', 'shop']);
    await cluster.kubectl(['expose', 'deployment', 'web', '--port=80', '-n', 'shop']);
    await cluster.apply(
      ingress('shop', 'web', { ingressClassName: 'rendergate', rules: [rule('shop.test', ['Prefix', '/', 'web'])] }),
    );
    const parentRefs = [{ namespace: 'rendergate', name: 'rendergate' }];
    const rules = [{ backendRefs: [{ name: 'web', port: 80 }] }];
    await cluster.apply(httpRoute('shop', 'web', { parentRefs, hostnames: ['route.test'], rules }));

    await upgrade(cluster, {});

    const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', ...OWN);
    address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
    await cluster.eventually(async () => expect(await answers(cluster)).toEqual(SERVED));
    await cluster.eventually(() =>
      cluster.get('secret/rendergate-published-accepted-config', '-n', 'rendergate-published'),
    );
    await cluster.eventually(async () =>
      expect(await cluster.kubectl(['get', 'validatingwebhookconfigurations', '-o=yaml'])).toContain('httproutes'),
    );
    manifest = await cluster.helm(['get', 'manifest', 'rendergate', ...OWN]);
    installed = await releaseObjects(cluster, manifest);
  });

  const refused: [string, object, string][] = [
    [
      'a mistyped grant, with a new image, fewer namespaces and the PROXY protocol',
      {
        image: { tag: 'next' },
        watchNamespaces: ['shop', 'rendergate'],
        service: { annotations: { 'service.beta.kubernetes.io/aws-load-balancer-proxy-protocol': '*' } },
        extraContext: { ...MISTYPED.extraContext, proxyProtocol: { enabled: true } },
      },
      'ingresses shop/web: shop.test/',
    ],
    ['a deleted IngressClass', { ingressClass: { create: false } }, 'ingresses shop/web: shop.test/'],
    ['a renamed IngressClass', { ingressClass: { name: 'renamed', default: true } }, 'ingresses shop/web: shop.test/'],
    ['a deleted GatewayClass', { gatewayClass: { create: false } }, 'httproutes shop/web: route.test/'],
    ['a deleted Gateway', { sharedGateway: { create: false } }, 'httproutes shop/web: route.test/'],
    ['a Gateway without its certificate', { sharedGateway: { create: true } }, 'httproutes shop/web: route.test/'],
  ];
  for (const [index, [name, values, loss]] of refused.entries()) {
    step(`fails for ${name}, and changes nothing`, async (cluster) => {
      const output = await refusal(cluster, values, ...(index === 0 ? ['--rollback-on-failure'] : []));

      expect(output).toContain(loss);
      expect(output).toMatch(/^level=INFO msg="Hold: yes[^\\\n]*set the chart value acceptLoss to sha256-[^\\\n]*$/m);
      expect(await releaseObjects(cluster, manifest)).toEqual(installed);
      expect(await answers(cluster)).toEqual(SERVED);
    });
  }

  step('fails the PreSync hook of Argo CD, also while that cannot read the install', async (cluster) => {
    const { hooks } = await renderedForArgo(cluster, MISTYPED);
    expect(await preSync(cluster, hooks)).toEqual({
      phase: 'Failed',
      log: expect.stringMatching(/cannot read the configuration in use.*\n.*upgradeCheck=false/),
    });
    const { bindings } = await renderedForArgo(cluster, { upgradeCheck: false });
    await cluster.apply({ apiVersion: 'v1', kind: 'List', items: bindings }, '--force-conflicts');

    expect(await preSync(cluster, hooks)).toEqual({
      phase: 'Failed',
      log: expect.stringContaining('ingresses shop/web: shop.test/'),
    });
  });

  step('passes with the value that the check and the plan print, and can be rolled back', async (cluster) => {
    const values = { ingressClass: { create: false } };
    const [, acceptLoss] = /acceptLoss to (sha256-\w+\.\w+)/.exec(await refusal(cluster, values)) ?? [];
    const plan = cluster.spawn(process.execPath, [CLI, 'diff', '--kube', '--values', valuesFile(cluster, values)]);
    expect(await text(plan.stdout)).toContain(`acceptLoss to ${acceptLoss}`);

    await upgrade(cluster, { ...values, acceptLoss }, '--force-conflicts');
    await cluster.eventually(() => expect(cluster.curl(address, 'http://shop.test/')).rejects.toThrow('404'));
    expect(await cluster.curl(address, 'http://route.test/')).toMatch(/^web-/);

    await cluster.helm(['rollback', 'rendergate', '2', ...OWN, '--wait', TIMEOUT]);
    await cluster.eventually(async () => expect(await answers(cluster)).toEqual(SERVED));
  });
});
