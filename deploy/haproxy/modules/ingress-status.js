/** @import { KubernetesObject, ResourceAccessor } from 'rendergate' */
/** @import { Address, ExtraContext } from './types.js' */
import { isIp } from 'rendergate';
import { listOf } from './fields.js';

/**
 * The addresses for status.loadBalancer.ingress.
 * @param {ExtraContext} extraContext
 * @param {{ services: ResourceAccessor }} controller
 * @returns {Address[]}
 */
export function statusAddresses({ publishedAddresses, publishService }, controller) {
  const fixed = listOf(publishedAddresses);
  const useService = fixed.length === 0 && publishService;
  const addresses = useService ? controller.services.get(String(publishService)).flatMap(serviceAddresses) : fixed;
  return addresses.filter(({ ip, hostname }) => ip || hostname).map(({ ip, hostname }) => (ip ? { ip } : { hostname }));
}

/**
 * @param {KubernetesObject} service
 * @returns {Address[]}
 */
export function serviceAddresses(service) {
  const { type, externalName, externalIPs, clusterIP, clusterIPs = [clusterIP] } = service.spec ?? {};
  if (type === 'ExternalName') return [{ hostname: externalName?.replace(/\.$/, '') }];
  const external = ipAddresses(externalIPs);
  if (type !== 'LoadBalancer') return external.length > 0 ? external : ipAddresses(clusterIPs);
  // A pending load balancer does not fall back to its cluster IP, which would end up in DNS.
  const assigned = listOf(service.status?.loadBalancer?.ingress);
  return [...assigned, ...external.filter(({ ip }) => !assigned.some((address) => address.ip === ip))];
}

/** @param {unknown} list */
function ipAddresses(list) {
  return listOf(list)
    .filter(isIp)
    .map((ip) => ({ ip }));
}
