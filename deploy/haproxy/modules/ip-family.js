/** @import { Resources } from './types.js' */

/**
 * The cluster's primary IP family, which is that of the API server's Service.
 * @param {Pick<Resources, 'services'>} resources
 */
export function clusterIpFamily(resources) {
  return resources.services.find('default', 'kubernetes')?.spec?.ipFamilies?.[0] === 'IPv6' ? 'ipv6' : 'ipv4';
}
