import type { Resources } from './instance.js';

export type IpFamily = 'ipv4' | 'ipv6';

/** The cluster's primary IP family, which is that of the API server's Service. */
export function clusterIpFamily(resources: Pick<Resources, 'services'>): IpFamily {
  return resources.services.find('default', 'kubernetes')?.spec?.ipFamilies?.[0] === 'IPv6' ? 'ipv6' : 'ipv4';
}
