import { writeFileSync } from 'node:fs';
import type { V1EndpointSlice } from '@kubernetes/client-node';

/** Each container's /etc/hosts. It stands in for the DNS records of headless Services. */
export const HOSTS_FILE = '/run/hosts';

export function writeHostsFile(slices: readonly Partial<V1EndpointSlice>[]): void {
  const lines = slices.flatMap(({ metadata: { namespace, labels = {} } = {}, endpoints }) => {
    if (!('service.kubernetes.io/headless' in labels)) return [];
    const ready = endpoints?.filter(({ conditions }) => conditions?.ready !== false) ?? [];
    return ready.map(({ addresses }) => `${addresses[0]} ${labels['kubernetes.io/service-name']}.${namespace}.svc\n`);
  });
  writeFileSync(HOSTS_FILE, `127.0.0.1 localhost\n${lines.join('')}`);
}
