import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { V1Deployment } from '@kubernetes/client-node';
import { loadAll } from 'js-yaml';
import { runtimeObjects } from '../../src/install/install.js';
import type { Manifest } from '../../src/install/manifest.js';
import { resolveInstall } from '../../src/tools/manifests.js';
import { gateway } from '../controller/gateway-objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { gatewayCrd } from './gateway-crds.js';
import { imageOf } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';
import { DENIED, watchWebhooks } from './setup/webhook-events.js';
import { badIngress, shopObjects } from './shop.js';

const CHART = join(PROJECT_ROOT, 'deploy/chart');
const TEMPLATE = ['template', '-n', 'rendergate', 'rendergate'];
const WITHOUT_HOOKS = /templates\/(?!cleanup|test|upgrade-check).*\.(yaml|txt)$/;
const VALUES = [
  '--set=image.tag=e2e,server.replicas=1,haproxy.replicas=1',
  '--set=ingressClass.compatibility=ingress-nginx,gatewayClass.create=true',
];
/** Without `--force-conflicts`, so that a field that the server writes too makes the command fail. */
const SERVER_SIDE = ['--server-side', '-f', '-'];

function render(cluster: TestCluster, ...flags: string[]): Promise<string> {
  return cluster.helm([...TEMPLATE, CHART, '--include-crds', ...VALUES, ...flags]);
}

/** `kubectl diff` fails if the objects differ. */
async function expectNoDrift(cluster: TestCluster, manifests: string): Promise<void> {
  expect(await cluster.kubectl(['diff', ...SERVER_SIDE], manifests)).toBe('');
}

function idOf({ kind, metadata }: Manifest): string {
  return `${kind}/${metadata.name}`;
}

/** Helm 4 would refuse the other objects, because kubectl has created them or their CRDs are missing. */
function hooksChart(cluster: TestCluster): string {
  const chart = join(cluster.directory, 'hooks');
  cpSync(CHART, chart, { recursive: true, filter: (path) => !WITHOUT_HOOKS.test(path) });
  return chart;
}

/** The hooks of one event that the chart has when Helm reads the cluster. */
async function hooks(cluster: TestCluster, event: string, ...flags: string[]): Promise<string[]> {
  const printed = await cluster.helm([...TEMPLATE, hooksChart(cluster), '--dry-run=server', ...flags]);
  return (loadAll(printed) as (Manifest | null)[])
    .filter((object) => object !== null)
    .filter(({ metadata }) => JSON.stringify(metadata).includes(`"helm.sh/hook":"${event}"`))
    .map(idOf)
    .sort();
}

scenario('helm template | kubectl apply --server-side', (step) => {
  step('installs a server that writes its own objects', async (cluster) => {
    cluster.pushImage('rendergate:e2e', imageOf(PROJECT_ROOT));
    for (const kind of ['GatewayClass', 'Gateway']) await cluster.apply(gatewayCrd(kind));
    await cluster.kubectl(['wait', '--for=condition=Established', 'crds', '--all', TIMEOUT]);
    for (const name of ['rendergate', 'shop']) await cluster.kubectl(['create', 'namespace', name]);
    const classes = shopObjects().filter(({ kind }) => kind === 'IngressClass');
    const items = [...classes, gateway('shop', 'edge', undefined, { gatewayClassName: 'rendergate' })];
    await cluster.apply({ apiVersion: 'v1', kind: 'List', items });

    await cluster.kubectl(['apply', ...SERVER_SIDE], await render(cluster));

    await cluster.kubectl(['wait', '--for=condition=Programmed', 'gateway/edge', '-n', 'shop', TIMEOUT]);
    await cluster.eventually(async () => {
      await cluster.get('configmap/rendergate-applied', 'secret/rendergate-default-tls', '-n', 'rendergate');
      await expect(cluster.apply(badIngress('bad'), '--dry-run=server')).rejects.toThrow(DENIED);
    });
  });

  step('does not drift, and can be applied again', async (cluster) => {
    const disarmedRevisions = await watchWebhooks(cluster);
    const manifests = await render(cluster);
    await expectNoDrift(cluster, manifests);

    await cluster.kubectl(['apply', ...SERVER_SIDE], manifests);

    await expectNoDrift(cluster, manifests);
    expect(await disarmedRevisions()).toEqual([]);
  });

  step('applies a change of resources', async (cluster) => {
    const manifests = await render(cluster, '--set=server.resources.requests.cpu=123m');
    await expect(expectNoDrift(cluster, manifests)).rejects.toThrow('kubectl failed');

    await cluster.kubectl(['apply', ...SERVER_SIDE], manifests);

    const { spec } = await cluster.get<V1Deployment>('deployment', 'rendergate', '-n', 'rendergate');
    expect(spec?.template.spec?.containers[0]?.resources?.requests?.['cpu']).toBe('123m');
    await expectNoDrift(cluster, manifests);
  });

  step('with a cluster, has a hook that deletes each object that is created at run time', async (cluster) => {
    for (const names of [[], ['operators'], ['production', 'operators', 'reduced']]) {
      const values = names.map((name) => join(PROJECT_ROOT, 'test/install/values', `${name}.yaml`));
      const { options } = resolveInstall({ namespace: 'rendergate', values, existingNamespace: true });

      const rendered = await hooks(cluster, 'post-delete', ...values.map((file) => `--values=${file}`));

      expect(rendered).toEqual(runtimeObjects(options).map(idOf).sort());
    }
  });

  step('has its hooks for an installer who can read only the namespace of the release', async (cluster) => {
    const create = ['create', '-n', 'rendergate'];
    await cluster.kubectl([...create, 'role', 'installer', '--verb=get,list', '--resource=secrets,configmaps']);
    await cluster.kubectl([...create, 'rolebinding', 'installer', '--role=installer', '--user=installer']);

    // Such an installer cannot create an IngressClass.
    const rendered = await hooks(cluster, 'test', '--kube-as-user=installer', '--set=ingressClass.create=false');

    expect(rendered).toEqual(['Pod/rendergate-config-test']);
  });

  step('checks a first install only if it has settings and an image', async (cluster) => {
    const check = (...flags: string[]): Promise<string[]> =>
      hooks(cluster, 'pre-install,pre-upgrade', '--namespace=other', ...flags);
    const setting = '--set=extraContext.routeMetrics=true';
    const image = '--set=image.tag=e2e';
    expect(await check(setting, image)).toEqual([
      'ConfigMap/rendergate-upgrade-check',
      'Pod/rendergate-upgrade-check',
      'ServiceAccount/rendergate-upgrade-check',
    ]);
    expect(await check(setting)).toEqual([]);
    expect(await check(image)).toEqual([]);
    expect(await check(setting, image, '--set=upgradeCheck=false')).toEqual([]);
  });

  step('has an upgrade check only for an installed ConfigMap that does not skip checks', async (cluster) => {
    const check = (...flags: string[]): Promise<string[]> => hooks(cluster, 'pre-upgrade', ...flags);
    expect(await check()).toEqual([
      'ConfigMap/rendergate-upgrade-check',
      'NetworkPolicy/rendergate-upgrade-check',
      'Pod/rendergate-upgrade-check',
      'Pod/rendergate-upgrade-objects',
    ]);
    expect(await check('--set=renderConfig=haproxy')).toEqual([]);
    expect(await check('--namespace=other')).toEqual([]);

    const annotation = 'rendergate.dev/skip-check=true';
    await cluster.kubectl(['annotate', 'configmap', 'rendergate-config', '-n', 'rendergate', annotation]);

    expect(await check()).toEqual([]);
  });
});
