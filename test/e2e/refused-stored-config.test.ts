// An install whose accepted configuration this release refuses (docs/guides/upgrade.md#the-configuration-in-use).
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect } from '@jest/globals';
import type { V1Secret, V1Service } from '@kubernetes/client-node';
import { RECORD_FIELD } from '../../src/cluster/leader/shared-record.js';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';
import { ingress, rule } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const CHART = join(PROJECT_ROOT, 'deploy/chart');
const OWN = ['-n', 'rendergate'];
const ACCEPTED = ['secret/rendergate-published-accepted-config', '-n', 'rendergate-published'] as const;
const SERVERS = ['-l', 'app.kubernetes.io/component=server', ...OWN];
const VALUES = {
  image: { tag: 'e2e' },
  server: { replicas: 1, drainSeconds: 1 },
  haproxy: { replicas: 1, drainSeconds: 1 },
};
const OLD_SPEC = { extends: 'shipped-0.1' };
const OLD_TEXT = JSON.stringify({ apiVersion: API_VERSION, kind: KIND, metadata: { name: 'haproxy' }, spec: OLD_SPEC });
const OLD_SOURCE = { kind: 'files', file: '/etc/rendergate/rendergate.yaml', text: OLD_TEXT, files: [] };
const OLD_RECORD = gzipSync(JSON.stringify(OLD_SOURCE)).toString('base64');

function upgrade(cluster: TestCluster, values: object, ...flags: string[]): Promise<string> {
  const file = join(cluster.directory, 'values.json');
  writeFileSync(file, JSON.stringify({ ...VALUES, ...values }));
  return cluster.helm(['upgrade', '--install', 'rendergate', CHART, ...OWN, '-f', file, TIMEOUT, ...flags]);
}

async function record(cluster: TestCluster): Promise<string | undefined> {
  return (await cluster.get<V1Secret>(...ACCEPTED)).data?.[RECORD_FIELD];
}

scenario('a stored configuration that needs the templates of 0.1', (step) => {
  let address: string;
  const expectServed = async (cluster: TestCluster): Promise<void> =>
    expect(await cluster.curl(address, 'http://shop.test/')).toMatch(/^web-/);
  const generations = (cluster: TestCluster): Promise<string> =>
    cluster.kubectl(['get', 'deployments', ...OWN, '-o=jsonpath={.items[*].metadata.generation}']);

  step('belongs to an install that serves an Ingress', async (cluster) => {
    cluster.pushImage('rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('web', WEB_IMAGE);
    for (const name of ['rendergate', 'shop']) await cluster.kubectl(['create', 'namespace', name]);
    await cluster.kubectl(['create', 'deployment', 'web', '--image=web', '-n', 'shop']);
    await cluster.kubectl(['expose', 'deployment', 'web', '--port=80', '-n', 'shop']);
    const rules = [rule('shop.test', ['Prefix', '/', 'web'])];
    await cluster.apply(ingress('shop', 'web', { ingressClassName: 'rendergate', rules }));
    await upgrade(cluster, {}, '--wait');
    const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', ...OWN);
    address = service.status?.loadBalancer?.ingress?.[0]?.ip ?? '';
    await cluster.eventually(() => expectServed(cluster));
    await cluster.eventually(() => record(cluster));

    // A running leader would put its own record back.
    await cluster.kubectl(['scale', 'deployment/rendergate', '--replicas=0', ...OWN]);
    await cluster.eventually(async () =>
      expect(await cluster.kubectl(['get', 'pods', ...SERVERS, '-o=name'])).toBe(''),
    );
    const patch = JSON.stringify({ data: { [RECORD_FIELD]: OLD_RECORD } });
    await cluster.kubectl(['patch', ...ACCEPTED, '--type=merge', '-p', patch]);
  });

  step('stops helm upgrade before anything changes, with the upgrade step', async (cluster) => {
    const before = await generations(cluster);

    await expect(upgrade(cluster, {})).rejects.toThrow(
      /refuses the configuration in use[^]*on release 0.7.0, set extends: shipped-current[^]*pre-upgrade hooks failed/,
    );

    expect(await generations(cluster)).toBe(before);
    await expectServed(cluster);
  });

  step('keeps a new server from starting without the check, while the proxies serve', async (cluster) => {
    await upgrade(cluster, { upgradeCheck: false, config: OLD_SPEC }, '--force-conflicts');

    await cluster.eventually(async () =>
      expect(await cluster.kubectl(['logs', ...SERVERS, '--all-containers', '--tail=-1'])).toContain(
        'the last accepted RenderConfig cannot be loaded',
      ),
    );

    await expectServed(cluster);
    expect(await record(cluster)).toBe(OLD_RECORD);
  });

  step('is replaced by a corrected one', async (cluster) => {
    await upgrade(cluster, { upgradeCheck: false }, '--force-conflicts', '--wait');

    await cluster.eventually(async () => expect(await record(cluster)).not.toBe(OLD_RECORD));
    await expectServed(cluster);
  });
});
