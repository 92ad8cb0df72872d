import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { REVIEW_TIMEOUT_SECONDS } from '../../src/install/webhook.js';
import type { Assets } from '../../test/e2e/setup/assets.js';
import { type ControlPlane, startControlPlane } from '../../test/e2e/setup/control-plane.js';
import { type Haproxy, startHaproxy } from '../../test/support/haproxy.js';
import { CLI } from '../../test/support/project.js';
import { until } from '../../test/support/until.js';
import { type Manifest, placeOf, refusedIngress, withoutClusterIp } from '../data.js';
import { KubeStore } from '../kube-store.js';
import { configWith, serve, type Server, temporaryDirectory } from './server.js';
import { HTTP_PORT, HTTPS_PORT, startPods } from './traffic.js';

const IN_CONTROL = ['HAProxy reloaded', 'resumed updates of the running HAProxy'];

export interface ApiServer {
  readonly plane: ControlPlane;
  readonly store: KubeStore;
}

export interface Rendergate {
  readonly server: Server;
  readonly haproxy: Haproxy;
  readonly masterSocket: string;
}

export type LiveCluster = ApiServer & Rendergate;

interface LiveOptions {
  /** A directory of CustomResourceDefinitions to install first. */
  readonly crds?: string;
  readonly extraContext?: object;
  /** The built program. */
  readonly cli?: string;
  /** For the server's process. */
  readonly nodeArgs?: readonly string[];
}

/** Runs an API server, and a server that answers for all Pods. Needs a network namespace of its own. */
export async function withApiServer<T>(assets: Assets, measure: (api: ApiServer) => Promise<T>): Promise<T> {
  const plane = await startControlPlane(assets, [
    '--service-cluster-ip-range=127.96.0.0/16',
    '--advertise-address=10.255.0.1',
  ]);
  try {
    plane.mustKubectl(['create', 'namespace', 'rendergate']);
    await startPods();
    return await measure({ plane, store: new KubeStore(new ApiClient({ kubeconfig: plane.kubeconfig })) });
  } finally {
    await plane.stop();
  }
}

/** Runs an API server with these objects, rendergate as its webhook, and HAProxy. */
export function withLiveCluster<T>(
  assets: Assets,
  objects: readonly Manifest[],
  measure: (cluster: LiveCluster) => Promise<T>,
  options: LiveOptions = {},
): Promise<T> {
  return withApiServer(assets, async (api) => {
    if (options.crds !== undefined) {
      api.plane.mustKubectl(['apply', '--server-side', '-f', options.crds]);
      api.plane.mustKubectl(['wait', '--for=condition=Established', 'crd', '--all']);
    }
    await api.store.create(objects.map(withoutClusterIp));
    const running = await startRendergate(api, options);
    try {
      await enableWebhook(api, running.server);
      return await measure({ ...api, ...running });
    } finally {
      await running.haproxy.stop();
    }
  });
}

/** Starts the server, and then HAProxy on its first output. */
export async function startRendergate(
  { plane }: ApiServer,
  { extraContext, cli = CLI, nodeArgs = [] }: LiveOptions = {},
): Promise<Rendergate> {
  const masterSocket = join(temporaryDirectory().path, 'master.sock');
  const server = await serve({
    config: trafficConfig(extraContext),
    cli,
    nodeArgs,
    args: ['--kubeconfig', plane.kubeconfig, '--reload-socket', masterSocket],
  });
  return { server, masterSocket, haproxy: await startHaproxy(server.current, { socket: masterSocket }) };
}

/** Waits until the server is in control of HAProxy and denies a bad Ingress. Returns a function that removes the webhook. */
export async function enableWebhook({ plane }: ApiServer, server: Server): Promise<() => void> {
  await server.log.wait(({ msg }) => IN_CONTROL.includes(String(msg)), 0, 300_000);
  const webhook = JSON.stringify(webhookFor(server));
  plane.mustKubectl(['create', '-f', '-'], webhook);
  const bad = JSON.stringify(refusedIngress({ ...placeOf(0), name: 'probe' }));
  await until(
    () => plane.kubectl(['create', '--dry-run=server', '-f', '-'], bad).text.includes('denied'),
    30_000,
    'a denial',
  );
  return () => void plane.mustKubectl(['delete', '-f', '-'], webhook);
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
        timeoutSeconds: REVIEW_TIMEOUT_SECONDS,
        rules: [rule, gatewayRule],
      },
    ],
  };
}
