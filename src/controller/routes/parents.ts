import { toJson } from 'rendergate';
import { listOf, quote } from '../common/fields.js';
import { intersectHostnames } from '../common/hostnames.js';
import { warn } from '../common/instance.js';
import { describeProblem, reportProblem } from '../common/problems.js';
import { routeKindOf } from '../common/route-kinds.js';
import { sharedContextOf } from '../features/shared-gateway/settings.js';
import { GATEWAY_GROUP } from '../gateway/status/conditions.js';
import { type ParentNamespaces, routeHostProblems } from '../gateway/hosts/ownership.js';
import { listenersForRoute } from '../gateway/index/lookup.js';
import { plannedSource } from '../gateway/index/sources.js';
import {
  allowsNamespace,
  keyOf,
  parentOfRoute,
  warnIfGatewayMissing,
  warnIfMisspelled,
  warnIfSetMissing,
} from '../gateway/parent-gateway.js';
import type { ObjectName, ParentPlan } from '../gateway/types.js';
import type { Attachment, RouteInstance, RouteParent, ServedParent } from './types.js';

/** The parentRefs that name a Gateway of this controller, or a ListenerSet of one. */
export function servedParents(instance: RouteInstance): ServedParent[] {
  const parents = new Map<string, ServedParent>();
  listOf(instance.item.spec?.parentRefs).forEach((ref, index) => {
    const parent = parentOfRoute(ref, instance.renderSubject.namespace);
    const field = `spec.parentRefs[${index}]`;
    if (!parent) return warnIfMisspelled(instance, field, ref, ['Gateway', 'ListenerSet']);
    const kind = parent.alias === 'gateways' ? 'Gateway' : 'ListenerSet';
    const plan = kind === 'Gateway' ? gatewayPlan(instance, field, parent) : setPlan(instance, field, parent);
    const parentRef = { ...ref, group: GATEWAY_GROUP, kind };
    if (plan) parents.set(toJson(parentRef), { field, parentRef, source: plannedSource(instance, parent), ...plan });
  });
  return [...parents.values()];
}

function gatewayPlan(instance: RouteInstance, field: string, gateway: ObjectName): ParentPlan | undefined {
  const plan = instance.shared.select('gateways', 'plan', keyOf(gateway));
  if (!plan) warnIfGatewayMissing(instance, field, gateway);
  return plan;
}

function setPlan(instance: RouteInstance, field: string, set: ObjectName): ParentPlan | undefined {
  const plan = instance.shared.select('listener-sets', 'plan', keyOf(set));
  if (!plan) warnIfSetMissing(instance, field, set);
  return plan;
}

/** @param hostnames `*` is any host. */
export function withListeners(instance: RouteInstance, parents: ServedParent[], hostnames: string[]): RouteParent[] {
  return parents.map((parent) => ({
    ...parent,
    listeners: listenersForRoute(instance, parent.source, parent.parentRef, hostnames),
  }));
}

/**
 * Finds the listeners of a parent that accept the route.
 * @param hostnames `*` is any host.
 */
export function attach(
  instance: RouteInstance,
  { field, parentRef, source, gateway, listeners, refusal, access }: RouteParent,
  hostnames: string[],
): Attachment {
  const { namespace, name } = source.parent;
  const { sectionName = null, port = null } = parentRef;
  const { kind } = routeKindOf(instance.renderSubject);
  const parent = `${parentRef.kind} ${namespace}/${name}`;
  const refuse = (reason: string, message: string): Attachment => ({
    parentRef,
    listeners: [],
    refusal: { field, reason, message },
  });

  if (refusal) return refuse('NoMatchingParent', `${parent} is not accepted (${refusal}); see its status`);
  if (listeners.length === 0) {
    const wanted =
      (sectionName === null ? '' : ` ${quote(sectionName)}`) + (port === null ? '' : ` on port ${quote(port)}`);
    return refuse('NoMatchingParent', `${parent} has no listener${wanted}; check sectionName and port`);
  }
  const forKind = listeners.filter((one) => one.kinds.includes(kind));
  if (forKind.length === 0) {
    return refuse('NotAllowedByListeners', `${parent} takes no ${kind}s here; check its protocol and allowedRoutes`);
  }
  const allowing = forKind.filter((one) => allowsNamespace(instance, one.namespaces, namespace));
  if (allowing.length === 0) {
    return refuse('NotAllowedByListeners', `${parent} does not allow this namespace; check its allowedRoutes`);
  }
  const sharedContext = sharedContextOf(instance.extraContext, gateway);
  const attached = allowing
    .map(({ id, programmed, hostname = '*' }) => ({
      id,
      programmed,
      hostnames: intersectHostnames(hostname, hostnames),
      ...(access && { access }),
      ...(sharedContext && { sharedWith: { extraClass: sharedContext.extraClass } }),
    }))
    .filter((one) => one.hostnames.length > 0);
  if (attached.length === 0) {
    return refuse('NoMatchingListenerHostname', `no listener hostname of ${parent} matches; check spec.hostnames`);
  }
  if (!attached.some((one) => one.programmed)) {
    warn(instance, 'ListenerNotProgrammed', `${field}: the listener is not served; see the status of ${parent}`);
  }
  return withOwnHostnames(
    instance,
    { parent: namespace, gateway: gateway.namespace },
    { parentRef, listeners: attached },
  );
}

/** Leaves out the hostnames that belong to other namespaces. */
function withOwnHostnames(instance: RouteInstance, place: ParentNamespaces, attachment: Attachment): Attachment {
  const requested = attachment.listeners.flatMap(({ hostnames }) => hostnames);
  const problems = routeHostProblems(instance, place, requested);
  const [first, ...others] = problems.values();
  if (!first) return attachment;
  const listeners = attachment.listeners
    .map((one) => ({ ...one, hostnames: one.hostnames.filter((hostname) => !problems.has(hostname)) }))
    .filter(({ hostnames }) => hostnames.length > 0);
  // The caller reports a refusal.
  for (const problem of listeners.length > 0 ? [first, ...others] : others) reportProblem(instance, problem);
  return {
    ...attachment,
    listeners,
    ...(listeners.length > 0 ? { omission: describeProblem(first) } : { refusal: first }),
  };
}
