// Stands in for the kubelet and the EndpointSlice controller, for rendergate's own Pods.
import { setTimeout as delay } from 'node:timers/promises';
import type { ApiClient } from '../../src/cluster/client/api-client.js';
import { selectorOf } from '../../src/install/manifest.js';
import { type ApiObject, apply, endpointSlice } from './api.js';
import { httpGet } from './http-get.js';
import { FOLLOWERS, NAMESPACE, type Pod, PORTS } from './pods.js';

const PERIOD_MS = 1_000;
const TIMEOUT_MS = 3_000;
/** It never runs, but must meet the namespace's Pod Security Standard. */
const CONTAINER = {
  name: 'main',
  image: 'rendergate',
  securityContext: {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  },
};

/** Creates the Pod objects, and keeps their readiness current until the process ends. */
export async function registerPods(client: ApiClient, pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) {
    await apply(client, { ...objectOf(pod), spec: { containers: [CONTAINER] } });
  }
  void keepProbing(client, pods);
}

async function keepProbing(client: ApiClient, pods: readonly Pod[]): Promise<never> {
  for (let stored = ''; ; await delay(PERIOD_MS)) {
    const results = await Promise.all(pods.map(isReady));
    if (results.join() === stored) continue;
    try {
      await store(client, pods, new Set(pods.filter((_, at) => results[at])));
      stored = results.join();
    } catch {
      // The control plane is down, so the next round writes again.
      stored = '';
    }
  }
}

async function isReady({ component, network }: Pod): Promise<boolean> {
  const target = component === 'server' ? `${PORTS.health}/readyz` : `${PORTS.haproxyStatus}/healthz`;
  return (await httpGet(`http://${network.ip}:${target}`, TIMEOUT_MS)).status === 200;
}

async function store(client: ApiClient, pods: readonly Pod[], ready: ReadonlySet<Pod>): Promise<void> {
  for (const pod of pods) {
    const conditions = [{ type: 'Ready', status: ready.has(pod) ? 'True' : 'False' }];
    await apply(
      client,
      { ...objectOf(pod), status: { phase: 'Running', podIP: pod.network.ip, conditions } },
      '/status',
    );
  }
  const endpoints = pods
    .filter(({ component }) => component === 'haproxy')
    .map((pod) => ({
      addresses: [pod.network.ip],
      conditions: { ready: ready.has(pod) },
      targetRef: { kind: 'Pod', namespace: NAMESPACE, name: pod.name },
    }));
  await apply(client, endpointSlice(NAMESPACE, FOLLOWERS, { name: 'follow', port: PORTS.health }, endpoints));
}

function objectOf({ name, component }: Pod): ApiObject {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: NAMESPACE, name, labels: selectorOf(component) } };
}
