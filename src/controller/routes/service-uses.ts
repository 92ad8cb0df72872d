// Tells which Services a route serves only behind access rules (backend/private-services.ts).
import { defaultRulesOfRoute } from '../annotations/default-rules.js';
import { publishRouteService } from '../backend/private-services.js';
import { namedService } from '../backend/service-refs.js';
import { publishUses, type UsedService } from '../backend/sharing.js';
import { listOf } from '../common/fields.js';
import { keepsPrivate } from '../policy/privacy.js';
import { routeSettings } from './access.js';
import type { RouteInstance, RouteParent, RoutePlan } from './types.js';

/** With those of its filters. */
export function servicesOfRoute({ backends }: Pick<RoutePlan, 'backends'>): UsedService[] {
  return backends
    .flatMap(({ service, filters: { auth = [], mirrors = [] } = {} }) => [{ service }, ...auth, ...mirrors])
    .flatMap(({ service }) => service ?? []);
}

export function publishServiceUses(instance: RouteInstance, parents: RouteParent[], plan: RoutePlan): void {
  publishUses(instance, servicesOfRoute(plan));
  if (plan.blocked) return publishRefusedServices(instance);
  const { item, extraContext } = instance;
  const mayHaveRules = Object.keys(item.metadata.annotations ?? {}).length > 0 || extraContext.externalAuth?.global;
  const isPrivateByDefault =
    plan.sites.some(({ hasDefaults }) => hasDefaults) &&
    keepsPrivate(instance, routeSettings(instance, defaultRulesOfRoute(instance, plan.defaultsOf)));
  const isPrivate =
    (Boolean(mayHaveRules) && keepsPrivate(instance, routeSettings(instance))) ||
    plan.sites.every(
      ({ listener, restrictedBy, hasDefaults }) =>
        restrictedBy ?? ((hasDefaults && isPrivateByDefault) || verifiesClients(instance, parents, listener)),
    );
  for (const { service, filters } of plan.backends)
    if (service) publishRouteService(instance, service, isPrivate || Boolean(filters?.auth?.length));
}

/** The plan of a route that refuses all requests has no Services. They stay private while its rule is broken. */
export function publishRefusedServices(instance: RouteInstance): void {
  const { item, renderSubject } = instance;
  for (const ref of listOf(item.spec?.rules).flatMap((rule) => listOf(rule?.backendRefs))) {
    const service = ref && namedService(renderSubject, ref);
    if (service?.namespace === renderSubject.namespace) publishRouteService(instance, service, true);
  }
}

function verifiesClients({ shared }: RouteInstance, parents: RouteParent[], id: string): boolean {
  const listener = parents.flatMap(({ listeners }) => listeners).find((one) => one.id === id);
  return listener?.protocol === 'HTTPS' && shared.select('gateways', 'verifying-socket', listener.socket) !== undefined;
}
