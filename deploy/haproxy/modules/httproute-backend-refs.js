/** @import { RouteBackend, RouteProblem, ServiceRef } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { fail, identifier, sha256, toJson } from 'rendergate';
import { isName, isPort, quote } from './fields.js';
import { GATEWAY_GROUP } from './gateway-conditions.js';
import { isGranted } from './reference-grants.js';
import { findTcpPort } from './servers.js';
import { protocolFor } from './upstream.js';

const MAX_WEIGHT = 1000000;
const READABLE_NAME_LENGTH = 100;

/**
 * The Service port of a backendRef. If the route cannot use it, adds to `unresolved` and returns undefined.
 * @param {Instance} instance
 * @param {Record<string, unknown>} ref
 * @param {string} field
 * @param {RouteProblem[]} unresolved
 * @returns {ServiceRef | undefined}
 */
export function resolveBackendRef({ resources, renderSubject }, ref, field, unresolved) {
  /** @type {(reason: string, cause: string, fix: string) => undefined} */
  const invalid = (reason, cause, fix) =>
    void unresolved.push({ field, reason, message: `${cause} (HTTP 500); ${fix}` });
  const group = ref.group ?? '';
  const kind = ref.kind ?? 'Service';
  if (group !== '' || kind !== 'Service') {
    const inGroup = group === '' ? '' : ` of ${quote(group)}`;
    return invalid('InvalidKind', `kind ${quote(kind)}${inGroup} is not supported`, 'use a Service');
  }
  const named = namedService(renderSubject, ref);
  if (!named) return invalid('BackendNotFound', 'names no Service port', 'give a valid name and a port number');

  const { namespace, name, port } = named;
  const title = `Service ${namespace === renderSubject.namespace ? name : `${namespace}/${name}`}`;
  const from = { group: GATEWAY_GROUP, kind: 'HTTPRoute', namespace: renderSubject.namespace };
  if (!isGranted(resources, from, { group, kind, namespace, name })) {
    return invalid('RefNotPermitted', `${title} is not permitted`, `add a ReferenceGrant in ${namespace}`);
  }
  const service = resources.services.find(namespace, name);
  if (!service) return invalid('BackendNotFound', `${title} not found`, 'create it or correct the name');
  // Its DNS name could be that of a Service in another namespace, which would bypass ReferenceGrants.
  if (service.spec?.type === 'ExternalName') {
    return invalid('InvalidKind', `${title} is an ExternalName`, 'use a Service with endpoints');
  }
  const servicePort = findTcpPort(service, port);
  if (!servicePort) return invalid('BackendNotFound', `${title} has no TCP port ${port}`, 'use one of its ports');
  if (!protocolFor(servicePort.appProtocol)) {
    const cause = `${title} has appProtocol ${quote(servicePort.appProtocol)}`;
    return invalid('UnsupportedProtocol', cause, 'use http, https or h2c');
  }
  return named;
}

/**
 * The Service port that a backendRef names, whether or not it exists.
 * @param {Instance['renderSubject']} route
 * @param {Record<string, unknown>} ref
 * @returns {ServiceRef | undefined}
 */
export function namedService(route, ref) {
  const { name, port } = ref;
  const namespace = ref.namespace ?? route.namespace;
  return isName(namespace) && isName(name) && isPort(port) ? { namespace, name, port } : undefined;
}

/**
 * @param {unknown} value
 * @param {string} field
 */
export function parseWeight(value, field) {
  const weight = value ?? 1;
  if (typeof weight !== 'number' || !Number.isInteger(weight) || weight < 0 || weight > MAX_WEIGHT) {
    fail(field, 'is not a valid weight', { value, fix: `use a whole number from 0 to ${MAX_WEIGHT}` });
  }
  return weight;
}

/**
 * The name does not depend on rules, paths or weights, so changing those needs no reload. Identifiers never contain
 * ":", so it cannot be the name of an Ingress's backend.
 * @param {Instance['renderSubject']} route
 * @param {ServiceRef} [service]
 * @param {RouteBackend['policy']} [policy]
 * @returns {RouteBackend}
 */
export function routeBackend({ namespace, name }, service, policy) {
  const foreign = service && service.namespace !== namespace ? [service.namespace] : [];
  const full = identifier(namespace, name, ...foreign, ...(service ? [service.name, service.port] : []));
  const readable = full.slice(0, READABLE_NAME_LENGTH);
  const digest = policy || readable !== full ? `:${sha256(toJson([full, policy])).slice(0, 16)}` : '';
  return { name: `route:${readable}${digest}`, ...(service && { service }), ...(policy && { policy }) };
}
