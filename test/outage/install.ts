import { execFileSync } from 'node:child_process';
import { loadAll } from 'js-yaml';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import type { LeaseSpec } from '../../src/cluster/leader/lease-client.js';
import { requireAssets } from '../e2e/setup/assets.js';
import { startControlPlane } from '../e2e/setup/control-plane.js';
import { createNodeNetwork, NODE_IP, SERVICE_RANGE } from '../e2e/setup/node/network.js';
import { CLI } from '../support/project.js';
import type { Scratch } from '../support/scratch.js';
import { type ApiObject, apply } from './api.js';
import { NAMESPACE, type PodContext, type ProxyPod, type ServerPod, startProxy, startServer } from './pods.js';
import { registerPods } from './readiness.js';
import type { Times } from './times.js';

export interface Install extends PodContext {
  /** An administrator's, which uses no relay. */
  readonly client: ApiClient;
  readonly servers: readonly [ServerPod, ServerPod];
  readonly proxies: readonly [ProxyPod, ProxyPod];
}

/** Without the webhook, Ingresses can change while no server works. */
const OMITTED_KINDS = ['Deployment', 'ValidatingWebhookConfiguration', 'NetworkPolicy', 'IngressClass'];

/** Must run in new network, mount and PID namespaces. The processes end with those. */
export async function startInstall(scratch: Scratch, times: Times): Promise<Install> {
  createNodeNetwork();
  const plane = await startControlPlane(requireAssets(), [
    `--advertise-address=${NODE_IP}`,
    `--service-cluster-ip-range=${SERVICE_RANGE}`,
  ]);
  const client = new ApiClient({ kubeconfig: plane.kubeconfig });
  const manifests = execFileSync(process.execPath, [CLI, 'manifests'], { encoding: 'utf8', stdio: 'pipe' });
  for (const object of loadAll(manifests) as ApiObject[]) {
    if (!OMITTED_KINDS.includes(object.kind)) await apply(client, object);
  }
  const context = { plane, scratch, times };
  const servers = [await startServer('server-0', context), await startServer('server-1', context)] as const;
  const proxies = [
    await startProxy('proxy-0', servers, context),
    await startProxy('proxy-1', servers, context),
  ] as const;
  await registerPods(client, [...servers, ...proxies]);
  return { ...context, client, servers, proxies };
}

export async function readLease({ client }: Install): Promise<LeaseSpec> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/${NAMESPACE}/leases/rendergate`;
  return (await client.json<{ readonly spec: LeaseSpec }>({ path })).spec;
}
