/** @import { Problem, ServiceMetadata } from './gateway-types.js' */
/** @import { GatewayInstance } from './types.js' */
import { sha256 } from 'rendergate';
import { quote } from './fields.js';
import { GATEWAY_GROUP } from './gateway-conditions.js';
import { gatewaySettings } from './gateway-settings.js';
import { objectKey, warn } from './instance.js';

const KEY = /^([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?\/)?[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?$/;
const LABEL_VALUE = /^([A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?)?$/;
const RESERVED_KEY = /^((gateway\.)?rendergate\.dev\/|gateway\.networking\.k8s\.io\/|app\.kubernetes\.io\/managed-by$)/;

/**
 * At most 63 characters. The hash is long enough that a tenant cannot find a name with another Gateway's Service.
 * @param {Pick<GatewayInstance, 'renderSubject'>} instance
 */
export function serviceName(instance) {
  const key = objectKey(instance);
  return `gateway-${key.replace(/[^a-z0-9]/g, '-').slice(0, 38)}-${sha256(key).slice(0, 16)}`;
}

/**
 * The Gateway's Service as the cluster has it.
 * @param {GatewayInstance} instance
 */
export function serviceOf(instance) {
  return instance.controller.gatewayServices.get(serviceName(instance))[0];
}

/**
 * The labels and annotations of the Service. A label that cannot be copied from spec.infrastructure is left out. An
 * annotation rejects the Gateway instead, because it may be the one that keeps the load balancer private.
 * @param {GatewayInstance} instance
 * @returns {{ metadata: ServiceMetadata, problem: Problem | undefined }}
 */
export function readInfrastructure(instance) {
  const { namespace, name } = instance.renderSubject;
  const [labels, annotations] = [merge(instance, 'labels'), merge(instance, 'annotations')];
  for (const message of labels.refused) warn(instance, 'LabelIgnored', message);
  labels.merged['gateway.rendergate.dev/namespace'] = namespace;
  labels.merged[`${GATEWAY_GROUP}/gateway-name`] = LABEL_VALUE.test(name) ? name : serviceName(instance);
  const message = instance.item.spec.infrastructure?.parametersRef
    ? 'spec.infrastructure.parametersRef is not supported; remove it'
    : annotations.refused[0];
  return {
    metadata: { labels: labels.merged, annotations: annotations.merged },
    problem: message ? { reason: 'InvalidParameters', message } : undefined,
  };
}

/**
 * @param {GatewayInstance} instance
 * @param {keyof ServiceMetadata} field
 */
function merge({ item, extraContext }, field) {
  const { service, infrastructureKeys } = gatewaySettings(extraContext);
  const merged = new Map(Object.entries(service[field]).map(([key, value]) => [key, String(value)]));
  const refused = [];
  for (const [key, value] of Object.entries(item.spec.infrastructure?.[field] ?? {})) {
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

/**
 * @param {string} pattern
 * @param {string} key
 */
function matchesKey(pattern, key) {
  return pattern.endsWith('*') ? key.startsWith(pattern.slice(0, -1)) : key === pattern;
}
