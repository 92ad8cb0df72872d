import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { V1Ingress, V1Service } from '@kubernetes/client-node';
import { PROJECT_ROOT } from '../support/project.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { gateway, httpRoute } from '../controller/gateway-objects.js';
import { gatewayCrd } from './gateway-crds.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';
import { DENIED, watchWebhooks } from './setup/webhook-events.js';
import { badIngress, ingress } from './shop.js';

const RENDERGATE = [
  'rendergate',
  join(PROJECT_ROOT, 'deploy/chart'),
  '-n',
  'rendergate',
  '--set=image.repository=registry.example/rendergate,image.tag=e2e',
];
const WEB = [
  'web',
  './web',
  '-n',
  'shop',
  '--set=image.repository=registry.example/web,image.tag=e2e,ingress.enabled=true',
];
/** The Pods of this image are the ones that the uninstall waits for. */
const NEXT_IMAGE = '--set=image.tag=next,server.drainSeconds=3,haproxy.drainSeconds=1';
const BAD_SETTING = '--set=extraContext.defaults.timeout server=5 parsecs';
const SHARED_GATEWAY = '--set=sharedGateway.create=true';
const NO_CHECK = '--set=upgradeCheck=false';
const SETTING = 'extraContext.defaults["timeout server"]';
/** The host in the values of `helm create`. */
const WEB_URL = 'http://chart-example.local/';
const BAD_INGRESS = { ...badIngress('bad'), spec: ingress('bad', { spec: { ingressClassName: undefined } })['spec'] };

/** Names every object that is cluster-scoped or in the release's namespace, except records that Kubernetes keeps. */
async function inventory(cluster: TestCluster): Promise<string[]> {
  const resources = (await cluster.kubectl(['api-resources', '--verbs=list,delete', '-o', 'name'])).trim().split('\n');
  const listed = resources.filter((name) => !/^(events|ipaddresses|apiservices)\b/.test(name));
  return (await cluster.kubectl(['get', listed.join(), '-n', 'rendergate', '-o', 'name'])).trim().split('\n');
}

scenario('helm install with only the image set', (step) => {
  let beforeInstall: readonly string[];
  let address: string;

  step('names the missing CRDs of a shared Gateway', async (cluster) => {
    await cluster.kubectl(['create', 'namespace', 'shop']);
    beforeInstall = await inventory(cluster);
    const install = cluster.helm(['install', ...RENDERGATE, SHARED_GATEWAY, '--create-namespace']);

    await expect(install).rejects.toThrow('sharedGateway.create needs the Gateway API CRDs');
  });

  step('blocks no writes while its image cannot be pulled', async (cluster) => {
    await cluster.helm(['install', ...RENDERGATE, '--create-namespace']);
    await cluster.eventually(async () => {
      expect(await cluster.kubectl(['get', 'pods', '-n', 'rendergate'])).toContain('ErrImagePull');
    });

    expect(await cluster.apply(BAD_INGRESS, '--dry-run=server')).toContain('serverside-applied');
    expect(await cluster.kubectl(['create', 'service', 'clusterip', 'early', '--tcp=80', '-n', 'shop'])).toContain(
      'created',
    );
  });

  step('becomes available and arms the webhook once the image is pushed', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    await cluster.kubectl(['rollout', 'status', 'deployment', '-n', 'rendergate', TIMEOUT]);

    await cluster.eventually(() => expect(cluster.apply(BAD_INGRESS, '--dry-run=server')).rejects.toThrow(DENIED));
  });

  step('serves the Ingress of a new chart at the address in its status', async (cluster) => {
    cluster.pushImage('registry.example/web:e2e', WEB_IMAGE);
    await cluster.helm(['create', 'web']);
    await cluster.helm(['install', ...WEB, '--wait', TIMEOUT]);
    const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', '-n', 'rendergate');
    address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';

    await cluster.eventually(async () => {
      const { status } = await cluster.get<V1Ingress>('ingress', 'web', '-n', 'shop');
      expect(status?.loadBalancer?.ingress).toEqual([{ ip: address }]);
      expect(await cluster.curl(address, WEB_URL)).toMatch(/^web-/);
    });
  });

  step('denies a bad upgrade of that chart and keeps serving it', async (cluster) => {
    const before = await cluster.get('ingress', 'web', '-n', 'shop');
    const bad = '--set=ingress.annotations.rendergate\\.dev/timeout-server=5 parsecs';

    await expect(cluster.helm(['upgrade', ...WEB, bad])).rejects.toThrow(DENIED);

    expect(await cluster.get('ingress', 'web', '-n', 'shop')).toEqual(before);
    expect(await cluster.curl(address, WEB_URL)).toMatch(/^web-/);
  });

  step('applies a changed value and stays armed during its own upgrade', async (cluster) => {
    for (const kind of ['GatewayClass', 'Gateway', 'HTTPRoute']) await cluster.apply(gatewayCrd(kind));
    await cluster.kubectl(['wait', '--for=condition=Established', 'crds', '--all', TIMEOUT]);
    const disarmedRevisions = await watchWebhooks(cluster);
    await cluster.helm([
      'upgrade',
      ...RENDERGATE,
      '--set=extraContext.publishedAddresses[0].hostname=lb.example.com',
      // Refusing a setting takes two renders, and a review that runs out of time gives no verdict.
      '--set=admission.timeoutSeconds=30,config.admission.budget=25s',
      '--wait',
      TIMEOUT,
    ]);

    await cluster.eventually(async () => {
      const { status } = await cluster.get<V1Ingress>('ingress', 'web', '-n', 'shop');
      expect(status?.loadBalancer?.ingress).toEqual([{ hostname: 'lb.example.com' }]);
    });
    expect(await disarmedRevisions()).toEqual([]);
    await expect(cluster.apply(BAD_INGRESS, '--dry-run=server')).rejects.toThrow(DENIED);
  });

  step('serves a Gateway of the class that the upgrade has created', async (cluster) => {
    await cluster.apply(gateway('shop', 'edge', undefined, { gatewayClassName: 'rendergate' }));
    await cluster.kubectl(['wait', '--for=condition=Programmed', 'gateway/edge', '-n', 'shop', TIMEOUT]);
  });

  step('denies an upgrade with a setting that HAProxy refuses, even without the upgrade check', async (cluster) => {
    const upgrade = cluster.helm(['upgrade', ...RENDERGATE, BAD_SETTING, NO_CHECK, '--wait', TIMEOUT]);

    await expect(upgrade).rejects.toThrow(/denied the request.*extraContext\.defaults\[\\?"timeout server/s);
    expect(await cluster.kubectl(['get', 'configmap', '-n', 'rendergate', '-o', 'yaml'])).not.toContain('parsecs');
  });

  step('fails the upgrade check if that setting comes with a new image, and changes nothing', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:next', imageOf(PROJECT_ROOT));
    const upgrade = cluster.helm(['upgrade', ...RENDERGATE, NEXT_IMAGE, BAD_SETTING, TIMEOUT]);

    await expect(upgrade).rejects.toThrow('pre-upgrade hooks failed');
    await expect(upgrade).rejects.toThrow("extraContext.defaults['timeout server']");
    const installed = await cluster.kubectl(['get', 'configmaps,deployments', '-n', 'rendergate', '-o', 'yaml']);
    expect(installed).not.toMatch(/parsecs|rendergate:next/);
  });

  step('falls back on the accepted configuration if that check is turned off', async (cluster) => {
    const upgrade = cluster.helm(['upgrade', ...RENDERGATE, NEXT_IMAGE, BAD_SETTING, NO_CHECK, '--wait', TIMEOUT]);

    await expect(upgrade).rejects.toThrow(/configuration refused.*timeout server[^]*post-upgrade hooks failed/);
    await cluster.eventually(async () => {
      const events = await cluster.kubectl([
        'get',
        'events',
        '-n',
        'rendergate',
        '--field-selector=reason=ConfigRejected',
      ]);
      expect(events).toContain('the last accepted configuration stays in use');
      expect(events).toContain(SETTING);
    });
    await cluster.kubectl(['rollout', 'restart', 'deployment/web', '-n', 'shop']);
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '-n', 'shop', TIMEOUT]);
    await cluster.eventually(async () => expect(await cluster.curl(address, WEB_URL)).toMatch(/^web-/));
    await expect(cluster.apply(BAD_INGRESS, '--dry-run=server')).rejects.toThrow(DENIED);
  });

  step('fails helm test until the setting is corrected', async (cluster) => {
    const test = ['test', 'rendergate', '-n', 'rendergate', TIMEOUT];
    await expect(cluster.helm(test)).rejects.toThrow();
    expect(readFileSync(join(cluster.logs, 'rendergate_rendergate-config-test_check.log'), 'utf8')).toContain(
      SETTING.replaceAll('"', "'"),
    );

    await cluster.helm(['upgrade', ...RENDERGATE, NEXT_IMAGE, SHARED_GATEWAY, '--wait', TIMEOUT]);
    expect(await cluster.helm(test)).toContain('Succeeded');
  });

  step(
    'serves a route of the Gateway that this upgrade has created on the address of the Ingresses',
    async (cluster) => {
      const parentRefs = [{ namespace: 'rendergate', name: 'rendergate' }];
      const rules = [{ backendRefs: [{ name: 'web', port: 80 }] }];
      await cluster.apply(httpRoute('shop', 'web', { parentRefs, hostnames: ['route.local'], rules }));

      await cluster.eventually(async () => {
        expect(await cluster.get('gateway', 'rendergate', '-n', 'rendergate')).toMatchObject({
          status: { addresses: [{ value: address }] },
        });
        expect(await cluster.curl(address, 'http://route.local/')).toMatch(/^web-/);
      });
      expect(await cluster.curl(address, WEB_URL)).toMatch(/^web-/);
    },
  );

  step('stops cleanly on uninstall and leaves only its namespace and the CRDs', async (cluster) => {
    await cluster.helm(['uninstall', 'rendergate', '-n', 'rendergate', TIMEOUT]);
    await cluster.kubectl(['delete', 'namespace', 'shop', TIMEOUT]);
    await cluster.kubectl(['wait', '--for=delete', 'pods', '--all', '-n', 'rendergate', TIMEOUT]);

    expect(cluster.containerFailures()).toBe('');
    await cluster.eventually(async () => {
      expect((await inventory(cluster)).filter((name) => !beforeInstall.includes(name)).sort()).toEqual([
        'configmap/kube-root-ca.crt',
        'customresourcedefinition.apiextensions.k8s.io/gatewayclasses.gateway.networking.k8s.io',
        'customresourcedefinition.apiextensions.k8s.io/gateways.gateway.networking.k8s.io',
        'customresourcedefinition.apiextensions.k8s.io/httproutes.gateway.networking.k8s.io',
        'customresourcedefinition.apiextensions.k8s.io/renderconfigs.rendergate.dev',
        'customresourcedefinition.apiextensions.k8s.io/routereports.rendergate.dev',
        'namespace/rendergate',
        'serviceaccount/default',
      ]);
    });
  });

  step('can be installed right after an uninstall', async (cluster) => {
    const install = ['install', ...RENDERGATE, '--set=image.tag=missing', SHARED_GATEWAY];
    await cluster.helm(install);
    await cluster.helm(['uninstall', 'rendergate', '-n', 'rendergate', TIMEOUT]);

    await cluster.helm(install);

    expect(await cluster.kubectl(['get', 'namespace', 'rendergate-published'])).toContain('Active');
    expect(await cluster.kubectl(['get', 'gateways', '-A', '-o', 'name'])).toMatch(/\/rendergate$/m);
  });
});
