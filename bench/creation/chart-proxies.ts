import type { V1PodList } from '@kubernetes/client-node';
import type { KubeStore } from '../kube-store.js';
import type { ProxyAddress } from './applications.js';

export async function proxyPods(store: KubeStore): Promise<ProxyAddress[]> {
  const { items } = await store.client.json<V1PodList>({ path: '/api/v1/namespaces/rendergate/pods' });
  const proxies = items.flatMap(({ spec, status }) => {
    const ports = spec?.containers.find(({ name }) => name === 'haproxy')?.ports;
    const port = (wanted: string): number => ports?.find(({ name }) => name === wanted)?.containerPort ?? 0;
    return ports === undefined ? [] : [{ host: status?.podIP ?? '', http: port('http'), https: port('https') }];
  });
  if (proxies.length === 0) throw new Error('the install has no HAProxy Pod');
  return proxies;
}
