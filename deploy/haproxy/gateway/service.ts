import { sha256, unique } from 'rendergate';
import { isPort, listOf, quote } from '../common/fields.js';
import { objectKey, warn } from '../common/instance.js';
import { bitsOf } from '../common/ip-address.js';
import type { Service } from '../common/kubernetes.js';
import { GATEWAY_GROUP } from './conditions.js';
import { gatewaySettings } from './settings.js';
import type { GatewayInstance, Problem, ServiceMetadata } from './types.js';

/** A targetPort that names no port of the HAProxy Pods, so the Service has no endpoints. */
const NO_POD_PORT = 'unserved';
const KEY = /^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?\/)?[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/;
const LABEL_VALUE = /^([A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?)?$/;
const RESERVED_KEY = /^((gateway\.)?rendergate\.dev\/|gateway\.networking\.k8s\.io\/|app\.kubernetes\.io\/managed-by$)/;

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
  const ports = numbers.map((port) => ({ port, podPort: NO_POD_PORT }));
  const addresses = requestedAddresses(service);
  instance.shared.publish('service', objectKey(instance), {
    name: serviceName(instance),
    ...metadata,
    ports,
    addresses,
  });
}

/**
 * A quarantined Gateway makes no claims, but its Service still has its addresses. Only a Gateway whose own Service lacks
 * an address reads the other Services.
 */
export function withoutTakenAddresses(
  instance: GatewayInstance,
  { granted, unusable }: { granted: string[]; unusable: Problem[] },
): { granted: string[]; unusable: Problem[] } {
  const own = serviceOf(instance);
  const has = (service: Service | undefined, address: string): boolean =>
    [...requestedAddresses(service), ...listOf(service?.status?.loadBalancer?.ingress).map((one) => one?.ip)].some(
      (other) => typeof other === 'string' && bitsOf(other) === bitsOf(address),
    );
  const taken = granted.filter(
    (address) => !has(own, address) && instance.controller.gatewayServices.list().some((one) => has(one, address)),
  );
  const problems = taken.map((address) => ({
    reason: 'AddressNotUsable',
    message: `spec.addresses: ${quote(address)} belongs to the Service of another Gateway; change or remove it`,
  }));
  return { granted: granted.filter((address) => !taken.includes(address)), unusable: [...unusable, ...problems] };
}

function requestedAddresses(service: Service | undefined): string[] {
  const { loadBalancerIP, externalIPs } = service?.spec ?? {};
  return loadBalancerIP ? [loadBalancerIP] : listOf(externalIPs).filter((ip) => typeof ip === 'string');
}

/**
 * The labels and annotations of the Service. A label that cannot be copied from spec.infrastructure is left out. An
 * annotation rejects the Gateway instead, because it may be the one that keeps the load balancer private.
 */
export function readInfrastructure(instance: GatewayInstance): {
  metadata: ServiceMetadata;
  problem: Problem | undefined;
} {
  const { namespace, name } = instance.renderSubject;
  const [labels, annotations] = [merge(instance, 'labels'), merge(instance, 'annotations')];
  for (const message of labels.refused) warn(instance, 'LabelIgnored', message);
  labels.merged['gateway.rendergate.dev/namespace'] = namespace;
  labels.merged[`${GATEWAY_GROUP}/gateway-name`] = LABEL_VALUE.test(name) ? name : serviceName(instance);
  const hasParameters = Boolean(instance.item.spec?.infrastructure?.parametersRef);
  const field = `spec.infrastructure.${hasParameters ? 'parametersRef' : 'annotations'}`;
  const message = hasParameters ? `${field} is not supported; remove it` : annotations.refused[0];
  return {
    metadata: { labels: labels.merged, annotations: annotations.merged },
    problem: message ? { reason: 'InvalidParameters', message, field } : undefined,
  };
}

function merge(
  { item, extraContext }: GatewayInstance,
  field: keyof ServiceMetadata,
): { merged: Record<string, string>; refused: string[] } {
  const { service, infrastructureKeys } = gatewaySettings(extraContext);
  const merged = new Map(Object.entries(service[field]).map(([key, value]) => [key, String(value)]));
  const refused = [];
  for (const [key, value] of Object.entries(item.spec?.infrastructure?.[field] ?? {})) {
    if (merged.get(key) === value) continue;
    const subject = `spec.infrastructure.${field}: ${quote(key)}`;
    if (!KEY.test(key) || typeof value !== 'string' || (field === 'labels' && !LABEL_VALUE.test(value))) {
      refused.push(`${subject} has an invalid key or value; correct it`);
    } else if (merged.has(key) || RESERVED_KEY.test(key)) {
      refused.push(`${subject} is reserved for the operator; remove it`);
    } else if (key.includes('/') && !infrastructureKeys.some((pattern) => matchesKey(pattern, key))) {
      refused.push(
        `${subject} is not in extraContext.gateway.infrastructureKeys; remove it, or ask the operator to add it`,
      );
    } else {
      merged.set(key, value);
    }
  }
  return { merged: Object.fromEntries(merged), refused };
}

function matchesKey(pattern: string, key: string): boolean {
  return pattern.endsWith('*') ? key.startsWith(pattern.slice(0, -1)) : key === pattern;
}
