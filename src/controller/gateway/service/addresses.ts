// A Gateway requests an address from the load balancer, which decides whether it is in a pool. Nothing checks externalIPs,
// which receive the cluster's traffic to any address, so other Service types get only what the operator has set aside.
import { serviceAddresses, statusAddresses } from '../../common/addresses.js';
import { rankOf } from '../../common/claims.js';
import { listOf } from '../../common/fields.js';
import { objectKey } from '../../common/instance.js';
import { bitsOf, isInNetwork } from '../../common/ip-address.js';
import type { Address } from '../../common/kubernetes.js';
import { isSharedGateway, sharedContextOf } from '../../features/shared-gateway/settings.js';
import { requestedByAnnotation } from './address-annotations.js';
import { CLUSTER, isClusterOnly } from './routability.js';
import { serviceOf, unusableAddress } from './service.js';
import { gatewaySettings } from '../settings.js';
import type { GatewayAddress, GatewayInstance, Problem } from '../types.js';

const MAX_STATUS_ADDRESSES = 16;
/** Unspecified, loopback, link-local and multicast. */
const NOT_UNICAST = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3', '::/8', 'fe80::/10', 'ff00::/8'];
const OWN_ADDRESS: Problem = {
  reason: 'UnsupportedAddress',
  field: 'spec.addresses',
  message: 'spec.addresses cannot be set, because this Gateway has the addresses of the Ingresses; remove it',
};

/** Reads the requested addresses and publishes the claims. The Gateway whose Service has an address wins it, and otherwise the oldest. */
export function claimAddresses(instance: GatewayInstance): {
  addresses: GatewayAddress[];
  problem: Problem | undefined;
} {
  if (isSharedGateway(instance.extraContext, instance.renderSubject)) {
    return { addresses: [], problem: listOf(instance.item.spec?.addresses).length > 0 ? OWN_ADDRESS : undefined };
  }
  const given = listOf(instance.item.spec?.addresses).map((one) => ({
    type: one?.type ?? 'IPAddress',
    value: one?.value ?? '',
  }));
  const addresses = given.filter(({ type, value }) =>
    value === '' ? type === 'IPAddress' || type === 'Hostname' : type === 'IPAddress' && bitsOf(value),
  );
  const at = given.findIndex((address) => !addresses.includes(address));
  for (const { value } of requestedByAnnotation(instance)) {
    const isNew = !bitsOf(value) || !addresses.some((other) => bitsOf(other.value) === bitsOf(value));
    if (isNew) addresses.push({ type: 'IPAddress', value });
  }
  const assigned = assignedAddresses(instance);
  const held = assigned.map(({ value }) => bitsOf(value));
  for (const [bits, value] of new Map([...assigned, ...addresses].map(({ value }) => [bitsOf(value), value]))) {
    const rank = `${held.includes(bits) ? 0 : 1} ${rankOf(instance)}`;
    if (bits)
      instance.shared.publish('gateway-address', bits, objectKey(instance), { rank, title: `address ${value}` });
  }
  const message = `spec.addresses[${at}] is not supported; use the type IPAddress with an IP address`;
  return {
    addresses,
    problem: at === -1 ? undefined : { reason: 'UnsupportedAddress', message, field: `spec.addresses[${at}]` },
  };
}

/** Splits the requested IP addresses into those that the Gateway can have, and the problems of the others. */
export function grantAddresses(
  instance: GatewayInstance,
  requested: GatewayAddress[],
): { granted: string[]; unusable: Problem[] } {
  const { service, hasServices } = gatewaySettings(instance.extraContext);
  const annotated = new Set(requestedByAnnotation(instance).map(({ value }) => bitsOf(value)));
  const needsField = (address: string) => service.type === 'LoadBalancer' && !annotated.has(bitsOf(address));
  const granted: string[] = [];
  const objection = (address: GatewayAddress): Problem | undefined => {
    const { value } = address;
    if (!hasServices && isAssigned(address, assignedAddresses(instance))) return undefined;
    const cause = whyNotAllowed(instance, value);
    if (cause) return unusableAddress(instance, value, cause, true);
    const owner = instance.shared.select('routing', 'gateway-address', bitsOf(value));
    if (owner !== objectKey(instance)) return unusableAddress(instance, value, `belongs to Gateway ${owner}`);
    return needsField(value) && granted.some(needsField)
      ? unusableAddress(instance, value, 'is not used: a load balancer takes one')
      : undefined;
  };
  const unusable: Problem[] = [];
  for (const address of requested.filter(({ value }) => value !== '')) {
    const problem = objection(address);
    if (problem) unusable.push(problem);
    else granted.push(address.value);
  }
  return { granted, unusable };
}

function whyNotAllowed({ extraContext }: GatewayInstance, address: string): string | undefined {
  const { staticAddresses, service, hasServices, useListenerPorts } = gatewaySettings(extraContext);
  const isIn = (networks: string[]) => networks.some((network) => isInNetwork(address, network));
  if (!bitsOf(address)) return 'is not an IP address';
  if (staticAddresses !== 'any')
    return isIn(staticAddresses) ? undefined : 'is not in extraContext.gateway.staticAddresses';
  if (useListenerPorts && !hasServices) return 'is not an address of HAProxy';
  if (service.type !== 'LoadBalancer')
    return `needs a load balancer, but extraContext.gateway.service.type is ${service.type}`;
  return isIn(NOT_UNICAST) ? 'cannot be the address of a load balancer' : undefined;
}

/** The addresses at which the listeners' ports reach HAProxy. */
export function assignedAddresses(instance: GatewayInstance): GatewayAddress[] {
  const scope = isClusterOnly(instance) && { routability: CLUSTER };
  return addressesOf(instance)
    .map(({ ip, hostname }) => (ip ? { type: 'IPAddress', value: ip } : { type: 'Hostname', value: hostname ?? '' }))
    .filter(({ value }) => value)
    .map((address) => ({ ...address, ...scope }))
    .slice(0, MAX_STATUS_ADDRESSES);
}

export function isAssigned({ type, value }: GatewayAddress, assigned: GatewayAddress[]): boolean {
  return assigned.some((other) => other.type === type && (value === '' || bitsOf(other.value) === bitsOf(value)));
}

function addressesOf(instance: GatewayInstance): readonly Address[] {
  const { extraContext, controller, shared, renderSubject } = instance;
  const sharedContext = sharedContextOf(extraContext, renderSubject);
  if (sharedContext) return statusAddresses(sharedContext, controller, shared);
  const { hasServices, useListenerPorts, bindAddresses } = gatewaySettings(extraContext);
  const service = serviceOf(instance);
  if (service) return serviceAddresses(service);
  if (hasServices || !useListenerPorts) return [];
  const published = listOf(extraContext.publishedAddresses);
  // "*", 0.0.0.0 and :: are not addresses that a client can use.
  return published.length > 0
    ? published
    : bindAddresses.filter((ip) => bitsOf(ip).includes('1')).map((ip) => ({ ip }));
}
