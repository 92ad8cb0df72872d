// A Service receives the cluster's traffic to any address that it names. So a Gateway can request only the addresses
// that the operator has set aside, and only if no other Gateway has them.
import { serviceAddresses } from '../common/addresses.js';
import { rankOf } from '../common/claims.js';
import { listOf, quote } from '../common/fields.js';
import { objectKey } from '../common/instance.js';
import { bitsOf, isInNetwork } from '../common/ip-address.js';
import type { Address } from '../common/kubernetes.js';
import { serviceOf } from './service.js';
import { gatewaySettings } from './settings.js';
import type { GatewayAddress, GatewayInstance, Problem } from './types.js';

const MAX_STATUS_ADDRESSES = 16;
const NOT_ALLOWED = 'is not in extraContext.gateway.staticAddresses';

/** Reads spec.addresses and publishes the claims. The Gateway whose Service has an address wins it, and otherwise the oldest. */
export function claimAddresses(instance: GatewayInstance): {
  addresses: GatewayAddress[];
  problem: Problem | undefined;
} {
  const given = listOf(instance.item.spec?.addresses).map((one) => ({
    type: one?.type ?? 'IPAddress',
    value: one?.value ?? '',
  }));
  const addresses = given.filter(({ type, value }) =>
    value === '' ? type === 'IPAddress' || type === 'Hostname' : type === 'IPAddress' && bitsOf(value),
  );
  const held = assignedAddresses(instance).map(({ value }) => bitsOf(value));
  for (const bits of new Set([...held, ...addresses.map(({ value }) => bitsOf(value))])) {
    const rank = `${held.includes(bits) ? 0 : 1} ${rankOf(instance)}`;
    if (bits) instance.shared.publish('gateway-address', bits, objectKey(instance), { rank });
  }
  const at = given.findIndex((address) => !addresses.includes(address));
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
  const { staticAddresses, service, hasServices } = gatewaySettings(instance.extraContext);
  const granted: string[] = [];
  const objection = (address: GatewayAddress) => {
    if (!hasServices && isAssigned(address, assignedAddresses(instance))) return undefined;
    if (!staticAddresses.some((network) => isInNetwork(address.value, network))) {
      return NOT_ALLOWED;
    }
    const owner = instance.shared.select('routing', 'gateway-address', bitsOf(address.value));
    if (owner !== objectKey(instance)) return `belongs to Gateway ${owner}`;
    return service.type === 'LoadBalancer' && granted.length > 0 ? 'is not used: a load balancer takes one' : undefined;
  };
  const unusable: Problem[] = [];
  for (const address of requested.filter(({ value }) => value !== '')) {
    const cause = objection(address);
    if (cause)
      unusable.push({
        reason: 'AddressNotUsable',
        ...(cause === NOT_ALLOWED && { field: 'spec.addresses' }),
        message: `spec.addresses: ${quote(address.value)} ${cause}; change or remove it`,
      });
    else granted.push(address.value);
  }
  return { granted, unusable };
}

/** The addresses at which the listeners' ports reach HAProxy. */
export function assignedAddresses(instance: GatewayInstance): GatewayAddress[] {
  return addressesOf(instance)
    .map(({ ip, hostname }) => (ip ? { type: 'IPAddress', value: ip } : { type: 'Hostname', value: hostname ?? '' }))
    .filter(({ value }) => value)
    .slice(0, MAX_STATUS_ADDRESSES);
}

export function isAssigned({ type, value }: GatewayAddress, assigned: GatewayAddress[]): boolean {
  return assigned.some((other) => other.type === type && (value === '' || bitsOf(other.value) === bitsOf(value)));
}

function addressesOf(instance: GatewayInstance): readonly Address[] {
  const { hasServices, useListenerPorts, bindAddresses } = gatewaySettings(instance.extraContext);
  const service = serviceOf(instance);
  if (service) return serviceAddresses(service);
  if (hasServices || !useListenerPorts) return [];
  const published = listOf(instance.extraContext.publishedAddresses);
  // "*", 0.0.0.0 and :: are not addresses that a client can use.
  return published.length > 0
    ? published
    : bindAddresses.filter((ip) => bitsOf(ip).includes('1')).map((ip) => ({ ip }));
}
