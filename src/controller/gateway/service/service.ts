import { sha256, unique } from 'rendergate';
import { classContexts } from '../../common/extra-classes.js';
import { serviceAddresses } from '../../common/addresses.js';
import { isPort, listOf, quote } from '../../common/fields.js';
import { objectKey } from '../../common/instance.js';
import { bitsOf } from '../../common/ip-address.js';
import type { Service } from '../../common/kubernetes.js';
import { servesHttp3 } from '../../features/http3/settings.js';
import { requestedByAnnotation } from './address-annotations.js';
import { isClusterOnly } from './routability.js';
import { gatewaySettings } from '../settings.js';
import type { GatewayInstance, GatewayService, Problem, ServiceMetadata } from '../types.js';

/** A targetPort that names no port of the HAProxy Pods, so the Service has no endpoints. */
const NO_POD_PORT = 'unserved';

/** At most 63 characters. The hash is long enough that a tenant cannot find a name with another Gateway's Service. */
export function serviceName(instance: Pick<GatewayInstance, 'renderSubject'>): string {
  const key = objectKey(instance);
  return `gateway-${key.replace(/[^a-z0-9]/g, '-').slice(0, 38)}-${sha256(key).slice(0, 16)}`;
}

/** The Gateway's Service as the cluster has it. */
export function serviceOf(instance: GatewayInstance): Service | undefined {
  return instance.controller.gatewayServices.get(serviceName(instance))[0];
}

/**
 * Renders the existing Service of a Gateway that has no Pod port. It keeps its address and sends traffic nowhere, because
 * its former Pod ports can go to other Gateways.
 */
export function keepService(instance: GatewayInstance, metadata: ServiceMetadata): void {
  const service = serviceOf(instance);
  if (!service || !gatewaySettings(instance.extraContext).hasServices) return;
  const numbers = unique(listOf(service.spec?.ports).map((one) => one?.port)).filter(isPort);
  if (numbers.length === 0) return;
  const hasUdp = (port: number): boolean =>
    servesHttp3(instance.extraContext) &&
    listOf(service.spec?.ports).some((one) => one?.port === port && one.protocol === 'UDP');
  const ports = numbers.map((port) => ({ port, podPort: NO_POD_PORT, ...(hasUdp(port) && { hasUdp: true as const }) }));
  const annotated = requestedByAnnotation(instance).map(({ value }) => value);
  const addresses = [
    ...requestedAddresses(service),
    ...annotated.filter((one) => includes(givenAddresses(service), one)),
  ];
  publishService(instance, { ...metadata, ports, addresses });
}

export function publishService(
  instance: GatewayInstance,
  service: Omit<GatewayService, 'name' | 'isClusterOnly'>,
): void {
  const isInternal = isClusterOnly(instance);
  instance.shared.publish('service', objectKey(instance), {
    name: serviceName(instance),
    ...service,
    // They would become external IPs.
    addresses: isInternal ? [] : service.addresses,
    isClusterOnly: isInternal,
  });
}

/** A Gateway that becomes cluster-only is closed until its Service has changed, which can fail. */
export function exposureProblem(instance: GatewayInstance): Problem | undefined {
  const { type = 'ClusterIP', externalIPs } = serviceOf(instance)?.spec ?? {};
  if (!isClusterOnly(instance) || (type === 'ClusterIP' && listOf(externalIPs).length === 0)) return undefined;
  const message = `waiting for Service ${serviceName(instance)} in rendergate's namespace to have only a cluster IP`;
  return { reason: 'AddressNotAssigned', message };
}

/**
 * Neither the Ingresses nor a quarantined Gateway make claims, but their Services have addresses. Only a Gateway whose
 * own Service lacks an address reads the other Services.
 */
export function withoutTakenAddresses(
  instance: GatewayInstance,
  { granted, unusable }: { granted: string[]; unusable: Problem[] },
): { granted: string[]; unusable: Problem[] } {
  const own = serviceOf(instance);
  const has = (service: Service | undefined, address: string): boolean =>
    includes([...requestedAddresses(service), ...givenAddresses(service)], address);
  const ownerOf = (address: string): string | undefined => {
    if (includes(givenAddresses(own), address)) return undefined;
    if (includes(ingressAddresses(instance), address)) return 'is the address of the Ingresses';
    const isTaken = !has(own, address) && instance.controller.gatewayServices.list().some((one) => has(one, address));
    return isTaken ? 'belongs to the Service of another Gateway' : undefined;
  };
  const taken = granted.flatMap((address) => {
    const cause = ownerOf(address);
    return cause ? [{ address, problem: unusableAddress(instance, address, cause) }] : [];
  });
  return {
    granted: granted.filter((address) => !taken.some((one) => one.address === address)),
    unusable: [...unusable, ...taken.map(({ problem }) => problem)],
  };
}

/** @param isOwnFault No other object can make the address usable. */
export function unusableAddress(
  instance: GatewayInstance,
  address: string,
  cause: string,
  isOwnFault = false,
): Problem {
  const isListed = listOf(instance.item.spec?.addresses).some((one) => one?.value === address);
  const field = isListed ? 'spec.addresses' : 'spec.infrastructure.annotations';
  const message = `${field}: ${quote(address)} ${cause}; change or remove it`;
  return { reason: 'AddressNotUsable', ...(isOwnFault && { field }), message };
}

/** None while Gateways share the addresses of HAProxy. */
function ingressAddresses({ extraContext, controller }: GatewayInstance): unknown[] {
  const { hasServices, useListenerPorts } = gatewaySettings(extraContext);
  if (useListenerPorts && !hasServices) return [];
  const contexts = classContexts(extraContext);
  const services = contexts.flatMap(({ publishService }) =>
    publishService ? controller.services.get(publishService) : [],
  );
  const fixed = contexts.flatMap(({ publishedAddresses }) => listOf(publishedAddresses));
  const published = [...fixed, ...services.flatMap(serviceAddresses)];
  return [...published.map(({ ip }) => ip), ...services.flatMap(requestedAddresses)];
}

function includes(addresses: unknown[], address: string): boolean {
  return addresses.some((other) => bitsOf(other) !== '' && bitsOf(other) === bitsOf(address));
}

function givenAddresses(service: Service | undefined): unknown[] {
  return listOf(service?.status?.loadBalancer?.ingress).map((one) => one?.ip);
}

function requestedAddresses(service: Service | undefined): string[] {
  const { loadBalancerIP, externalIPs } = service?.spec ?? {};
  return loadBalancerIP ? [loadBalancerIP] : listOf(externalIPs).filter((ip) => typeof ip === 'string');
}
