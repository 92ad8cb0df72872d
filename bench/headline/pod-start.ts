import type { V1Pod } from '@kubernetes/client-node';
import { isServed } from '../creation/applications.js';
import { installedPods, NAMESPACE, portOf, proxyAddressOf } from '../creation/chart-proxies.js';
import { ageMsOf } from '../creation/process-usage.js';
import type { KubeStore } from '../kube-store.js';
import { timeUntil } from '../time-until.js';
import { containersOf } from './containers.js';

const REPLICAS = 2;
const POLL_MS = 50;

/**
 * Adds a Pod to the Deployment, and removes it again. Returns the time from the start of its first process until it
 * works: a proxy has to serve the application `last`, and a server has to pass its readiness probe.
 */
export async function timePodStart(
  store: KubeStore,
  clusterPid: number,
  deployment: string,
  last: number,
): Promise<number> {
  const oldPods = new Set((await installedPods(store)).map(({ metadata }) => metadata?.uid));
  const oldContainers = new Set(containersOf(clusterPid).map(({ pid }) => pid));
  let added: V1Pod | undefined;
  const works = async (): Promise<boolean> => {
    added ??= (await installedPods(store)).find(({ metadata }) => !oldPods.has(metadata?.uid));
    if (added === undefined) return false;
    const proxy = proxyAddressOf(added);
    return proxy === undefined ? isReady(added) : isServed(last, proxy);
  };
  await timeUntil(() => scale(store, deployment, REPLICAS + 1), works, POLL_MS);
  const newContainers = containersOf(clusterPid).filter(({ pid }) => !oldContainers.has(pid));
  const startMs = Math.max(...newContainers.map(ageMsOf));

  const isRemoved = async (): Promise<boolean> => (await installedPods(store)).length === oldPods.size;
  await timeUntil(() => scale(store, deployment, REPLICAS), isRemoved, 4 * POLL_MS);
  return startMs;
}

async function scale({ client }: KubeStore, deployment: string, replicas: number): Promise<void> {
  const path = `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/${deployment}/scale`;
  await client.json({
    method: 'PATCH',
    path,
    contentType: 'application/merge-patch+json',
    body: { spec: { replicas } },
  });
}

/** Asks the Pod itself, because its status lags by the probe's period. */
async function isReady(pod: V1Pod): Promise<boolean> {
  const probe = pod.spec?.containers.find(({ readinessProbe }) => readinessProbe?.httpGet)?.readinessProbe?.httpGet;
  if (probe === undefined) throw new Error(`${pod.metadata?.name} has no readiness probe`);
  const port = portOf(pod, String(probe.port)) ?? probe.port;
  try {
    const response = await fetch(`http://${pod.status?.podIP}:${port}${probe.path}`);
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}
