import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { V1ConfigMap, V1Ingress, V1Lease, V1PodList, V1Secret, V1Service } from '@kubernetes/client-node';
import { parseDocument } from 'yaml';
import { PROJECT_ROOT } from '../support/project.js';
import { HAPROXY_IMAGE, imageOf } from './setup/images.js';
import { watchContainerFailures } from './setup/missed-stop.js';
import { acceptedRevisions, buildRelease, OLDER_RELEASES, PROGRAM, ROLLBACK_RELEASES } from './setup/released.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';
import { checkingThroughout, createApplications, EXEMPT, expectServingAndDenying, unzip } from './setup/upgrades.js';
import { watchWebhooks } from './setup/webhook-events.js';

/** older-helm.test.ts covers ROLLBACK_RELEASES. */
const INSTALLS = [
  ...OLDER_RELEASES.filter((release) => !ROLLBACK_RELEASES.includes(release)).map((from) => ({
    title: 'the default install',
    from,
    namespace: 'rendergate',
    hasOwnConfig: false,
    upgradeFlags: [],
  })),
  {
    title: 'an install with its own namespace and configuration',
    from: OLDER_RELEASES[0],
    namespace: 'edge',
    hasOwnConfig: true,
    upgradeFlags: ['--fullname=rendergate'],
  },
];

for (const { title, from, namespace, hasOwnConfig, upgradeFlags } of INSTALLS) {
  scenario(`upgrading ${title} from ${from}`, (step) => {
    const flags = [`--namespace=${namespace}`, ...(hasOwnConfig ? ['--config=config'] : [])];
    let address: string;
    let stateBefore: object;

    async function install(cluster: TestCluster, checkout: string, image: string, ...more: string[]): Promise<void> {
      const args = [join(checkout, PROGRAM), 'manifests', `--image=${image}`, ...flags, ...more];
      const printed = execFileSync(process.execPath, args, { cwd: cluster.directory, encoding: 'utf8' });
      await cluster.kubectl(['apply', '--server-side', '--force-conflicts', '-f', '-'], printed);
    }

    const rollOut = (cluster: TestCluster): Promise<string> =>
      cluster.kubectl(['rollout', 'status', 'deployment', '-n', namespace, TIMEOUT]);

    async function quarantine(cluster: TestCluster): Promise<string> {
      return unzip(
        (await cluster.get<V1Secret>('secret', 'rendergate-quarantine', '-n', namespace)).data?.['record.json.gz'],
      );
    }

    async function applied(cluster: TestCluster): Promise<string> {
      return unzip(
        (await cluster.get<V1ConfigMap>('configmap', 'rendergate-applied', '-n', namespace)).binaryData?.[
          'owned.json.gz'
        ],
      );
    }

    async function storedState(cluster: TestCluster): Promise<object> {
      const uids = (...args: string[]): Promise<string> =>
        cluster.kubectl(['get', ...args, '-o', 'custom-columns=NAME:.metadata.name,UID:.metadata.uid']);
      return {
        tls: (await cluster.get<V1Secret>('secret', 'rendergate-tls', '-n', namespace)).data,
        quarantine: acceptedRevisions(await quarantine(cluster)),
        published: await uids('secret', 'rendergate-published', '-n', `${namespace}-published`),
        webhooks: await uids('validatingwebhookconfigurations'),
        ...(hasOwnConfig && {
          applied: ownedObjects(await applied(cluster)),
          rendered: await uids('configmaps', '-n', 'shop'),
        }),
      };
    }

    step('the release serves Ingresses, one of them from quarantine', async (cluster) => {
      const release = buildRelease(from);
      if (hasOwnConfig) writeOwnConfig(release, join(cluster.directory, 'config'));
      cluster.pushImage('rendergate:old', imageOf(release));
      cluster.pushImage('haproxy:2.6-bookworm', HAPROXY_IMAGE);
      await createApplications(cluster);
      await install(cluster, release, 'rendergate:old');
      await rollOut(cluster);
      const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', '-n', namespace);
      address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
      await cluster.eventually(() => expectServingAndDenying(cluster, address));

      await cluster.kubectl([
        'annotate',
        'ingress',
        'quarantined',
        '-n',
        EXEMPT,
        'rendergate.dev/timeout-server=5 parsecs',
      ]);

      await cluster.eventually(async () => {
        expect(JSON.stringify(acceptedRevisions(await quarantine(cluster)))).toContain('quarantined.example.com');
        if (hasOwnConfig) expect(await applied(cluster)).toMatch(/plain":"[\da-f-]{36}"/);
      });
      stateBefore = await storedState(cluster);
    });

    step('every request is served and every bad Ingress denied during the rollout', async (cluster) => {
      const disarmedRevisions = await watchWebhooks(cluster);
      const containerFailures = watchContainerFailures(cluster, from);

      await checkingThroughout(
        () => expectServingAndDenying(cluster, address),
        async () => {
          await install(cluster, PROJECT_ROOT, 'rendergate:new', ...upgradeFlags);
          // Until the image is pulled, the old replicas run alone with the new objects.
          await expectServingAndDenying(cluster, address);
          cluster.pushImage('rendergate:new', imageOf(PROJECT_ROOT));
          await rollOut(cluster);
          await cluster.eventually(async () => {
            const { items } = await cluster.get<V1PodList>(
              'pods',
              '-n',
              namespace,
              '-l',
              'app.kubernetes.io/component=server',
            );
            const { spec } = await cluster.get<V1Lease>('lease', 'rendergate', '-n', namespace);
            expect(items.map((pod) => pod.spec?.containers[0]?.image)).toEqual(['rendergate:new', 'rendergate:new']);
            expect(spec?.holderIdentity).toMatch(new RegExp(items.map((pod) => pod.metadata?.name).join('|')));
          });
          // Serving a change shows that the new leader has rendered and published.
          await cluster.kubectl([
            'annotate',
            'ingress',
            'plain',
            '-n',
            'shop',
            'rendergate.dev/cors-allow-origin=https://new.example.com',
          ]);
          await cluster.eventually(async () => {
            expect(await cluster.curl(address, 'http://plain.example.com/', '--head')).toContain(
              'https://new.example.com',
            );
          });
        },
      );

      expect(await disarmedRevisions()).toEqual([]);
      expect(containerFailures()).toBe('');
    });

    step('the stored state is intact', async (cluster) => {
      expect(await storedState(cluster)).toEqual(stateBefore);
    });

    step('a corrected Ingress leaves the quarantine that the release put it in', async (cluster) => {
      await cluster.kubectl(['annotate', 'ingress', 'quarantined', '-n', EXEMPT, 'rendergate.dev/timeout-server-']);

      await cluster.eventually(async () => expect(acceptedRevisions(await quarantine(cluster))).toEqual([]));
    });

    if (hasOwnConfig) {
      step('an object that the release applied is pruned with its Ingress', async (cluster) => {
        await cluster.kubectl(['delete', 'ingress', 'plain', '-n', 'shop']);

        await cluster.eventually(() =>
          expect(cluster.get('configmap', 'plain', '-n', 'shop')).rejects.toThrow('NotFound'),
        );
      });
    } else {
      step('existing Ingresses get the address of the load balancer in their status', async (cluster) => {
        await cluster.eventually(async () => {
          const { status } = await cluster.get<V1Ingress>('ingress', 'secure', '-n', 'shop');
          expect(status?.loadBalancer?.ingress).toEqual([{ ip: address }]);
        });
      });
    }
  });
}

/** The record without the sources, which a later release adds. */
function ownedObjects(record: string): object {
  const { format, objects } = JSON.parse(record) as { format: string; objects: object };
  return { format, objects };
}

/** Copies the release's configuration, as its users had to, and has it apply a ConfigMap for each Ingress. */
function writeOwnConfig(release: string, directory: string): void {
  cpSync(join(release, 'deploy/haproxy'), directory, { recursive: true });
  const file = join(directory, 'rendergate.yaml');
  const config = parseDocument(readFileSync(file, 'utf8'));
  const template =
    '---\napiVersion: v1\nkind: ConfigMap\nmetadata: { name: <%= item.metadata.name %>, namespace: shop }\n';
  config.setIn(['spec', 'components', 'map'], { source: 'ingresses', group: 'maps', kind: 'resources', template });
  config.setIn(['spec', 'outputs', 'maps.yaml'], { kind: 'resources', template: "<%~ group('maps') %>\n" });
  config.setIn(['spec', 'apply'], {
    kinds: [{ apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' }],
    namespaces: ['shop'],
  });
  writeFileSync(file, config.toString());
}
