import { toJson, unique } from 'rendergate';
import { isName, listOf, quote } from '../common/fields.js';
import { includesHost } from '../common/hostnames.js';
import { warn } from '../common/instance.js';
import { matchesSelector } from '../common/label-selector.js';
import { GATEWAY_GROUP } from '../gateway/conditions.js';
import type { Listener } from '../gateway/types.js';
import { routeKindOf } from './kinds.js';
import type { Attachment, RouteInstance, RouteParent } from './types.js';

/** The parentRefs that name a Gateway of this controller. */
export function servedParents(instance: RouteInstance): RouteParent[] {
  const parents = new Map<string, RouteParent>();
  listOf(instance.item.spec?.parentRefs).forEach((ref, index) => {
    if ((ref?.group ?? GATEWAY_GROUP) !== GATEWAY_GROUP || (ref?.kind ?? 'Gateway') !== 'Gateway') return;
    const namespace = ref?.namespace ?? instance.renderSubject.namespace;
    if (!isName(namespace) || !isName(ref?.name)) return;
    const field = `spec.parentRefs[${index}]`;
    const plan = instance.shared.select('gateways', 'plan', `${namespace}/${ref.name}`);
    if (!plan) return warnIfMissing(instance, field, namespace, ref.name);
    const parentRef = { ...ref, group: GATEWAY_GROUP, kind: 'Gateway' };
    parents.set(toJson(parentRef), { field, parentRef, namespace, listeners: plan.listeners });
  });
  return [...parents.values()];
}

/** No controller writes a status for such a parent, so the warning is all that the author gets. */
function warnIfMissing(instance: RouteInstance, field: string, namespace: string, name: string): void {
  const { gateways, gatewayclasses } = instance.resources;
  const gateway = gateways.find(namespace, name);
  const className = gateway?.spec?.gatewayClassName;
  const subject = `${field}: Gateway ${namespace}/${name}`;
  if (isName(className) && !gatewayclasses.find('', className)) {
    warn(instance, 'ClassMissing', `${subject} is not served; create its GatewayClass`);
  }
  if (!gateway && gatewayclasses.list().some(({ spec }) => spec?.controllerName === instance.extraContext.controller)) {
    warn(instance, 'GatewayMissing', `${subject} not found; create it or correct the reference`);
  }
}

/**
 * Finds the listeners of a parent that accept the route.
 * @param hostnames `*` is any host.
 */
export function attach(
  instance: RouteInstance,
  { field, parentRef, namespace, listeners }: RouteParent,
  hostnames: string[],
): Attachment {
  const { name, sectionName = null, port = null } = parentRef;
  const { kind } = routeKindOf(instance.renderSubject);
  const gateway = `Gateway ${namespace}/${name}`;
  const refuse = (reason: string, message: string): Attachment => ({
    parentRef,
    listeners: [],
    refusal: { field, reason, message },
  });

  const selected = listeners.filter((one) => one.name === (sectionName ?? one.name) && one.port === (port ?? one.port));
  if (selected.length === 0) {
    const wanted =
      (sectionName === null ? '' : ` ${quote(sectionName)}`) + (port === null ? '' : ` on port ${quote(port)}`);
    return refuse('NoMatchingParent', `${gateway} has no listener${wanted}; check sectionName and port`);
  }
  const forKind = selected.filter((one) => one.kinds.includes(kind));
  if (forKind.length === 0) {
    return refuse('NotAllowedByListeners', `${gateway} takes no ${kind}s here; check its protocol and allowedRoutes`);
  }
  const allowing = forKind.filter((one) => allowsNamespace(instance, one, namespace));
  if (allowing.length === 0) {
    return refuse('NotAllowedByListeners', `${gateway} does not allow this namespace; check its allowedRoutes`);
  }
  const attached = allowing
    .map(({ id, programmed, hostname = '*' }) => ({ id, programmed, hostnames: intersect(hostname, hostnames) }))
    .filter((one) => one.hostnames.length > 0);
  if (attached.length === 0) {
    return refuse('NoMatchingListenerHostname', `no listener hostname of ${gateway} matches; check spec.hostnames`);
  }
  if (!attached.some((one) => one.programmed)) {
    warn(instance, 'ListenerNotProgrammed', `${field}: the listener is not served; see the status of ${gateway}`);
  }
  return { parentRef, listeners: attached };
}

function allowsNamespace(
  { resources, renderSubject: { namespace } }: RouteInstance,
  { namespaces }: Listener,
  gatewayNamespace: string,
): boolean {
  if (namespaces.from === 'Same') return namespace === gatewayNamespace;
  if (namespaces.from !== 'Selector') return namespaces.from === 'All';
  const object = resources.namespaces.find('', namespace);
  // Files need not include the Namespace, and its watch can lag. Only its name is known then, so no label counts as absent.
  const nameLabel = 'kubernetes.io/metadata.name';
  if (!object && listOf(namespaces.selector?.matchExpressions).some((one) => one?.key !== nameLabel)) return false;
  return matchesSelector(namespaces.selector, { ...object?.metadata.labels, [nameLabel]: namespace });
}

/** The more specific name of each pair that overlaps. */
function intersect(listener: string, hostnames: string[]): string[] {
  const overlapping = hostnames.filter((one) => includesHost(listener, one) || includesHost(one, listener));
  return unique(overlapping.map((one) => (includesHost(listener, one) ? one : listener)));
}
