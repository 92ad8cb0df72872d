import { createHash, X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { V1ConfigMap, V1Lease, V1PodList, V1Secret, V1Service } from '@kubernetes/client-node';
import { CONFIG_SOURCE, parseConfigSource } from '../../src/app/accepted/config-source.js';
import type { StoredQuarantine } from '../../src/render/protocol/objects.js';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import { rule } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { gatewayCrd } from './gateway-crds.js';
import { imageOf } from './setup/images.js';
import { buildRelease } from './setup/released.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';
import { checkingThroughout, createApplications, EXEMPT, expectServingAndDenying, unzip } from './setup/upgrades.js';
import { watchWebhooks } from './setup/webhook-events.js';
import { ingress } from './shop.js';

const NAMESPACE = '--namespace=rendergate';
const VALUES = [
  '--set=ingressClass.compatibility=ingress-nginx,server.drainSeconds=5,haproxy.drainSeconds=5',
  '--set=extraContext.defaults.timeout server=77s',
];
const UPGRADE = ['upgrade', 'rendergate', join(PROJECT_ROOT, 'deploy/chart'), '--reuse-values', '--set=image.tag=new'];

async function secretData(cluster: TestCluster, name: string, namespace = NAMESPACE): Promise<Record<string, string>> {
  return (await cluster.get<V1Secret>('secret', name, namespace)).data ?? {};
}

async function record(cluster: TestCluster, name: string, namespace = NAMESPACE): Promise<unknown> {
  return JSON.parse(unzip((await secretData(cluster, name, namespace))['record.json.gz']));
}

function acceptedConfig(cluster: TestCluster): Promise<unknown> {
  return record(cluster, 'rendergate-published-accepted-config', `${NAMESPACE}-published`);
}

async function storedState(cluster: TestCluster): Promise<object> {
  const { entries } = (await record(cluster, 'rendergate-quarantine')) as StoredQuarantine;
  return {
    webhookCertificate: await secretData(cluster, 'rendergate-tls'),
    defaultCertificate: await secretData(cluster, 'rendergate-default-tls'),
    quarantine: entries.map(({ name, accepted, refused, verdict }) => ({
      name,
      accepted,
      refused,
      hasVerdict: (verdict?.evidence.length ?? 0) > 0,
    })),
  };
}

function reports(cluster: TestCluster): Promise<string> {
  return cluster.kubectl(['get', 'routereports', '-n', 'shop', '-o', 'name']);
}

/** The value of curl's `--pinnedpubkey` for the generated default certificate. */
async function defaultKeyPin(cluster: TestCluster): Promise<string> {
  const { 'tls.crt': encoded = '' } = await secretData(cluster, 'rendergate-default-tls');
  const key = new X509Certificate(Buffer.from(encoded, 'base64')).publicKey.export({ type: 'spki', format: 'der' });
  return `sha256//${createHash('sha256').update(key).digest('base64')}`;
}

export function describeHelmUpgrade(from: string): void {
  scenario(`helm upgrade from ${from}, and helm rollback`, (step) => {
    let address: string;
    let pin: string;
    let stateBefore: object;

    async function expectWorking(cluster: TestCluster): Promise<void> {
      await expectServingAndDenying(cluster, address);
      const withDefaultKey = ['--insecure', '--pinnedpubkey', pin];
      expect(await cluster.curl(address, 'https://plain.example.com/', ...withDefaultKey)).toMatch(/^web-/);
    }

    /** Waits until only Pods of this image run, and one of them leads and has published a change. */
    async function untilServedBy(cluster: TestCluster, tag: string): Promise<void> {
      await cluster.eventually(async () => {
        const { items } = await cluster.get<V1PodList>('pods', NAMESPACE);
        const { spec } = await cluster.get<V1Lease>('lease', 'rendergate', NAMESPACE);
        expect(items.map((pod) => pod.spec?.containers[0]?.image)).toEqual(Array(4).fill(`rendergate:${tag}`));
        expect(spec?.holderIdentity).toMatch(new RegExp(items.map((pod) => pod.metadata?.name).join('|')));
      });
      const origin = `https://${tag}.example.com`;
      const annotation = `rendergate.dev/cors-allow-origin=${origin}`;
      await cluster.kubectl(['annotate', '--overwrite', 'ingress', 'plain', '-n', 'shop', annotation]);
      await cluster.eventually(async () => {
        expect(await cluster.curl(address, 'http://plain.example.com/', '--head')).toContain(origin);
      });
    }

    async function expectSeamless(cluster: TestCluster, command: readonly string[], tag: string): Promise<void> {
      const disarmedRevisions = await watchWebhooks(cluster);

      await checkingThroughout(
        () => expectWorking(cluster),
        async () => {
          await cluster.helm([...command, NAMESPACE, '--wait', TIMEOUT]);
          await untilServedBy(cluster, tag);
        },
      );

      expect(await disarmedRevisions()).toEqual([]);
      expect(cluster.containerFailures()).toBe('');
      expect(await storedState(cluster)).toEqual(stateBefore);
    }

    /** An Ingress with a path on the host of shop/plain. */
    async function joinHost(cluster: TestCluster, namespace: string, ...flags: string[]): Promise<void> {
      await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
      const rules = [rule('plain.example.com', ['Prefix', `/${namespace}`, 'web'])];
      await cluster.apply(ingress('guest', { metadata: { namespace }, spec: { rules } }), ...flags);
    }

    /** The guests have no Service, so a path that is theirs gets a 503. */
    async function expectSharedWith(cluster: TestCluster, guests: string[]): Promise<void> {
      await cluster.eventually(async () => {
        const { data } = await cluster.get<V1ConfigMap>('configmap', 'adopted-hosts', NAMESPACE);
        expect(data).toEqual({ 'plain.example.com': [...guests, 'shop'].join(' ') });
      });
      for (const guest of guests)
        expect(await cluster.curl(address, `http://plain.example.com/${guest}`, '--head', '--no-fail')).toContain(
          '503',
        );
      await expect(joinHost(cluster, 'late', '--dry-run=server')).rejects.toThrow('belongs to the namespaces');
    }

    step('the release serves Ingresses, one of them from quarantine', async (cluster) => {
      const release = buildRelease(from);
      cluster.pushImage('rendergate:old', imageOf(release));
      cluster.pushImage('rendergate:new', imageOf(PROJECT_ROOT));
      await createApplications(cluster);
      const install = ['install', 'rendergate', join(release, 'deploy/chart'), NAMESPACE, '--create-namespace'];
      await cluster.helm([...install, ...VALUES, '--set=image.tag=old', '--wait', TIMEOUT]);
      await cluster.eventually(async () => {
        const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', NAMESPACE);
        address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
        pin = await defaultKeyPin(cluster);
        await expectWorking(cluster);
      });

      const annotation = 'rendergate.dev/timeout-server=5 parsecs';
      await cluster.kubectl(['annotate', 'ingress', 'quarantined', '-n', EXEMPT, annotation]);

      await cluster.eventually(async () => {
        stateBefore = await storedState(cluster);
        expect(stateBefore).toMatchObject({ quarantine: [{ name: 'quarantined', hasVerdict: true }] });
      });
    });

    step('this version opens the configuration that the release has accepted', async (cluster) => {
      const config = parseConfigSource(CONFIG_SOURCE.parse(await acceptedConfig(cluster)));

      expect(config.extraContext).toMatchObject({ defaults: { 'timeout server': '77s' } });
    });

    step('the release admits a Gateway and a route', async (cluster) => {
      for (const kind of ['GatewayClass', 'Gateway', 'HTTPRoute']) await cluster.apply(gatewayCrd(kind));
      await cluster.kubectl(['wait', '--for=condition=Established', 'crds', '--all', TIMEOUT]);
      const route = httpRoute('shop', 'web', { rules: [prefixRule('/', 'web')] });
      for (const object of [gatewayClass, gateway('shop', 'edge'), route]) await cluster.apply(object);
      await joinHost(cluster, 'blog');
    });

    step('the upgrade fails no request, admits no bad Ingress and keeps the stored state', async (cluster) => {
      await expectSeamless(cluster, UPGRADE, 'new');
      await cluster.eventually(async () => expect(await reports(cluster)).toContain('rendergate.0'));
    });

    step('a shared host stays shared, also under another leader', async (cluster) => {
      await expectSharedWith(cluster, ['blog']);
      const { spec } = await cluster.get<V1Lease>('lease', 'rendergate', NAMESPACE);
      const { items } = await cluster.get<V1PodList>('pods', NAMESPACE);
      const leader = items.find(({ metadata }) => spec?.holderIdentity?.includes(metadata?.name ?? ''));
      await cluster.kubectl(['delete', 'pod', leader?.metadata?.name ?? '', NAMESPACE]);
      await cluster.kubectl(['annotate', 'ingress', 'plain', '-n', 'shop', 'rendergate.dev/cors-allow-origin-']);
      await cluster.eventually(async () => {
        expect(await cluster.curl(address, 'http://plain.example.com/', '--head')).not.toContain('new.example.com');
      });
      await cluster.kubectl(['rollout', 'status', 'deployment/rendergate', NAMESPACE, TIMEOUT]);
      await expectSharedWith(cluster, ['blog']);
    });

    step('the rollback is as seamless', async (cluster) => {
      await expectSeamless(cluster, ['rollback', 'rendergate', '1'], 'old');
      await cluster.eventually(async () => expect(await reports(cluster)).toContain('rendergate.0'));
    });

    step('the next upgrade also adopts what was shared in between', async (cluster) => {
      await joinHost(cluster, 'login');
      await expectSeamless(cluster, UPGRADE, 'new');
      await expectSharedWith(cluster, ['blog', 'login']);
    });
  });
}
