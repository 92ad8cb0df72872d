// The name of a backend can be shortened, so the log looks up its owner in a map. A rule in the backend would give each
// object a profile of its own, and a new profile needs a reload.
import { identifier } from 'rendergate';
import type { Instance } from '../common/instance.js';
import { routeKindOf } from '../common/route-kinds.js';
import { canaryServices } from '../ingress/canary/backends.js';
import { hasCanary } from '../ingress/canary/canary.js';
import { ingressPlanOf } from '../ingress/claims.js';
import { hostRedirects } from '../ingress/hosts/aliases.js';
import { NO_SERVICE } from '../ingress/backends/implicit-default.js';
import { unroutedBackend } from '../ingress/snippets/server-snippets.js';
import { backendsPlanOf } from '../routes/cells.js';
import { backendCopies } from '../routes/copies.js';
import { streamPlanOf } from '../streams/plan.js';

interface Named {
  name: string;
  service?: ServiceName | undefined;
  /** The Services that a route names, but cannot use. */
  missing?: ServiceName[];
  /** What ingress-nginx calls the upstream of a canary. */
  canary?: string | undefined;
}

type ServiceName = { namespace: string; name: string };

/** Follows a backend's name in the key of the reason for which it has no servers. */
export const CAUSE_SUFFIX = '/cause';

/** The entries of log-names.map for one object: BACKEND and NAMESPACE/KIND/NAME/SERVICE NAMESPACE/SERVICE. */
export function logNames(instance: Instance): Map<string, string> {
  const { renderSubject: subject, resources, extraContext } = instance;
  const isIngress = subject.alias === 'ingresses';
  const kind = isIngress ? 'Ingress' : routeKindOf(subject).kind;
  const entries = new Map<string, string>();
  for (const { name, service, missing = [], canary } of isIngress ? ofIngress(instance) : ofRoute(instance)) {
    const parts = [subject.namespace, kind, subject.name, ...(service ? [service.namespace, service.name] : [])];
    // This changes no valid name, and keeps any other from breaking the JSON.
    entries.set(name, parts.map((part) => identifier(part).slice(0, 253)).join('/'));
    if (canary && extraContext.ingressNginxMetrics) entries.set(`${name}/canary`, identifier(canary));
    const named = service ? [service] : missing;
    if (extraContext.jsonAccessLog && named.some((one) => !resources.services.find(one.namespace, one.name)))
      entries.set(name + CAUSE_SUFFIX, 'service-missing');
  }
  return entries;
}

function ofIngress(instance: Instance): Named[] {
  const plan = ingressPlanOf(instance);
  if (!plan) return [];
  const { namespace } = instance.renderSubject;
  const withCanary = hasCanary(instance, plan);
  const backends = plan.backends.flatMap((main, index) => [
    { ...main, isCanary: false },
    ...(withCanary ? canaryServices(instance, plan, index) : []).map((canary) => ({ ...canary, isCanary: true })),
  ]);
  return [
    ...backends.map(({ name, service, port, isCanary }) => ({
      name,
      canary: isCanary ? `${namespace}-${service}-${port}` : undefined,
      service: service === NO_SERVICE ? undefined : { namespace, name: service },
    })),
    ...hostRedirects(instance, plan).map(({ backend }) => ({ name: backend })),
    ...(plan.nginx ? [{ name: unroutedBackend(plan.rank) }] : []),
  ];
}

function ofRoute(instance: Instance): Named[] {
  if (routeKindOf(instance.renderSubject).isStream) {
    return streamPlanOf(instance)?.splits.flatMap(({ backends }) => backends) ?? [];
  }
  const plan = backendsPlanOf(instance);
  return plan ? backendCopies(plan) : [];
}
