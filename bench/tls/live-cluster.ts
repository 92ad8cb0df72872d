import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import type { Assets } from '../../test/e2e/setup/assets.js';
import { startControlPlane } from '../../test/e2e/setup/control-plane.js';
import { type HaproxyMaster, startHaproxyMaster } from '../../test/support/haproxy-master.js';
import { until } from '../../test/support/until.js';
import { type Manifest, placeOf, refusedIngress } from '../data.js';
import { KubeStore } from '../kube-store.js';
import { configWith, fastestFullCheckMs, serve, type Server, temporaryDirectory } from './server.js';
import { HTTP_PORT, HTTPS_PORT, startPods } from './traffic.js';

export interface LiveCluster {
  readonly store: KubeStore;
  readonly server: Server;
  readonly haproxy: HaproxyMaster;
  readonly masterSocket: string;
  /** One bare `haproxy -c` of the first output. */
  readonly fullCheckMs: number;
}

interface LiveOptions {
  /** A directory of CustomResourceDefinitions to install first. */
  readonly crds?: string;
  readonly extraContext?: object;
  /** For the server's process. */
  readonly nodeArgs?: readonly string[];
}

/** Runs an API server with these objects, rendergate as its webhook, and HAProxy. Needs a network namespace of its own. */
export async function withLiveCluster<T>(
  assets: Assets,
  objects: readonly Manifest[],
  measure: (cluster: LiveCluster) => Promise<T>,
  { crds, extraContext, nodeArgs = [] }: LiveOptions = {},
): Promise<T> {
  const plane = await startControlPlane(assets, [
    '--service-cluster-ip-range=127.96.0.0/16',
    '--advertise-address=10.255.0.1',
  ]);
  let haproxy: HaproxyMaster | undefined;
  try {
    if (crds !== undefined) {
      plane.mustKubectl(['apply', '--server-side', '-f', crds]);
      plane.mustKubectl(['wait', '--for=condition=Established', 'crd', '--all']);
    }
    plane.mustKubectl(['create', 'namespace', 'rendergate']);
    const store = new KubeStore(new ApiClient({ kubeconfig: plane.kubeconfig }));
    await store.create(objects);
    await startPods();
    const { path } = temporaryDirectory();
    const socket = join(path, 'master.sock');
    const server = await serve({
      config: trafficConfig(extraContext),
      nodeArgs,
      args: ['--kubeconfig', plane.kubeconfig, '--reload-socket', socket],
    });
    const fullCheckMs = fastestFullCheckMs(server.current);
    haproxy = await startHaproxyMaster(server.current, socket);
    await until(() => server.log.lines.some(({ msg }) => msg === 'HAProxy reloaded'), 120_000, 'the first reload');
    plane.mustKubectl(['create', '-f', '-'], JSON.stringify(webhookFor(server)));
    const bad = JSON.stringify(refusedIngress({ ...placeOf(0), name: 'probe' }));
    await until(
      () => plane.kubectl(['create', '--dry-run=server', '-f', '-'], bad).text.includes('denied'),
      30_000,
      'a denial',
    );
    return await measure({ store, server, haproxy, masterSocket: socket, fullCheckMs });
  } finally {
    await haproxy?.stop();
    await plane.stop();
  }
}

/** The shipped configuration, with the Pods' port left free. */
export function trafficConfig(extraContext: object = {}): string {
  return configWith({
    extraContext: { ...extraContext, bind: { http: [`*:${HTTP_PORT}`], https: [`*:${HTTPS_PORT}`] } },
  });
}

function webhookFor({ port, ca }: Server): Manifest {
  const rule = {
    apiGroups: ['', 'networking.k8s.io'],
    apiVersions: ['v1'],
    operations: ['CREATE', 'UPDATE'],
    resources: ['ingresses', 'secrets'],
  };
  const gatewayRule = {
    apiGroups: ['gateway.networking.k8s.io'],
    apiVersions: ['v1'],
    operations: ['CREATE', 'UPDATE', 'DELETE'],
    resources: ['gateways', 'httproutes'],
  };
  const clientConfig = { url: `https://127.0.0.1:${port}/validate`, caBundle: readFileSync(ca, 'base64') };
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'rendergate' },
    webhooks: [
      {
        name: 'bench.rendergate.dev',
        admissionReviewVersions: ['v1'],
        sideEffects: 'NoneOnDryRun',
        clientConfig,
        rules: [rule, gatewayRule],
      },
    ],
  };
}
