import { once } from 'node:events';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { V1Deployment, V1Ingress, V1Service } from '@kubernetes/client-node';
import { PROJECT_ROOT } from '../support/project.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { NODE_IP } from './setup/node/network.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const OWN = ['-n', 'rendergate'];
const HAPROXY = 'deployment/rendergate-haproxy';
const AUTOSCALED = 'haproxy.autoscaling.enabled=true';
const DAEMON_SET = 'haproxy.kind=DaemonSet';
/** The host in the values of `helm create`. */
const WEB_URL = 'http://chart-example.local/';

function upgrade(cluster: TestCluster, ...values: string[]): Promise<string> {
  const image = 'image.repository=registry.example/rendergate,image.tag=e2e';
  const all = [image, 'server.replicas=1,server.drainSeconds=1,haproxy.drainSeconds=1', ...values].map(
    (value) => `--set=${value}`,
  );
  const chart = join(PROJECT_ROOT, 'deploy/chart');
  return cluster.helm(['upgrade', '--install', 'rendergate', chart, ...OWN, '--create-namespace', ...all]);
}

async function replicas(cluster: TestCluster): Promise<number | undefined> {
  return (await cluster.get<V1Deployment>(HAPROXY, ...OWN)).spec?.replicas;
}

function expectServedAt(cluster: TestCluster, ip: string): Promise<void> {
  return cluster.eventually(async () => {
    const { status } = await cluster.get<V1Ingress>('ingress', 'web', '-n', 'shop');
    expect(status?.loadBalancer?.ingress).toEqual([{ ip }]);
    expect(await cluster.curl(ip, WEB_URL)).toMatch(/^web-/);
  });
}

scenario('the forms of the HAProxy workload', (step) => {
  step('keeps its replicas when autoscaling is turned on', async (cluster) => {
    cluster.pushImage('registry.example/rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('registry.example/web:e2e', WEB_IMAGE);
    await cluster.helm(['create', 'web']);
    const web = '--set=image.repository=registry.example/web,image.tag=e2e,ingress.enabled=true';
    await cluster.helm(['install', 'web', './web', '-n', 'shop', '--create-namespace', web]);
    await upgrade(cluster);
    await cluster.kubectl(['rollout', 'status', 'deployment', ...OWN, TIMEOUT]);

    await upgrade(cluster, AUTOSCALED);

    expect(await replicas(cluster)).toBe(2);
  });

  step('is scaled by the autoscaler, and keeps that size and its traffic in an upgrade', async (cluster) => {
    await upgrade(cluster, AUTOSCALED, 'haproxy.autoscaling.minReplicas=3');
    await cluster.eventually(async () => expect(await replicas(cluster)).toBe(3));

    await upgrade(cluster, AUTOSCALED);

    expect(await replicas(cluster)).toBe(3);
    expect(await cluster.helm(['get', 'manifest', 'rendergate', ...OWN])).not.toMatch(/^ {2}replicas: [23]$/m);
    const service = await cluster.get<V1Service>('service', 'rendergate-haproxy', ...OWN);
    await expectServedAt(cluster, service.status?.loadBalancer?.ingress?.[0]?.ip ?? '');
  });

  step("serves port 80 of the node as a DaemonSet, and publishes the node's address", async (cluster) => {
    await upgrade(cluster, DAEMON_SET, 'haproxy.hostPort.enabled=true');

    await expectServedAt(cluster, NODE_IP);
  });

  step("replaces that Pod with one in the node's network", async (cluster) => {
    // This setting belongs to the network namespace of the test cluster.
    const allowLowPorts = cluster.spawn('sh', ['-c', 'echo 80 > /proc/sys/net/ipv4/ip_unprivileged_port_start']);
    expect(await once(allowLowPorts, 'exit')).toEqual([0, null]);
    const bind = `extraContext.bind.http={${NODE_IP}:80},extraContext.bind.https={${NODE_IP}:443}`;

    await upgrade(cluster, DAEMON_SET, 'haproxy.hostNetwork=true', bind);
    await cluster.kubectl(['rollout', 'status', 'daemonset/rendergate-haproxy', ...OWN, TIMEOUT]);

    const pods = ['get', 'pods', ...OWN, '-l', 'app.kubernetes.io/component=haproxy'];
    expect(await cluster.kubectl([...pods, '-o', 'jsonpath={.items[*].status.podIP}'])).toBe(NODE_IP);
    await expectServedAt(cluster, NODE_IP);
  });
});
