// Declares the connections that a route takes, for traffic impacts and `explain --url`.
import { includesHost, intersectHostnames } from '../common/hostnames.js';
import { causeAndFix, gatewayEntryPoint } from '../common/traffic.js';
import { declaredReach, EXACT_HOST_SCORE, hostScore } from '../features/host-ownership/reservations.js';
import type { BackendRoute } from '../policy/protection.js';
import type { RouteInstance, RouteParent } from '../routes/types.js';
import { RULE_FIELD } from './splits.js';
import type { Split, StreamPlan } from './types.js';

/** A hostname that another route wins is declared too, and its rank decides. */
export function declareStreamRoute(instance: RouteInstance, parents: RouteParent[], plan: StreamPlan): void {
  const backends = new Map(plan.splits.map((split) => [split.name, backendsOf(split)]));
  for (const { id, hostnames, split, parents: indexes } of plan.listeners) {
    const parent = parents[indexes[0] ?? 0];
    const listener = parent?.listeners.find((one) => one.id === id);
    if (!parent || !listener) continue;
    const { port, hostname: limit = '*' } = listener;
    const entryPoint = gatewayEntryPoint(parent.gateway.namespace, parent.gateway.name, port);
    for (const hostname of hostnames) {
      // Hostnames that include the listener's all become that one, and the most specific of them wins.
      const match = { host: includesHost(limit, hostname) ? hostname : limit, path: '/' };
      instance.traffic.route({
        // A connection to a TCP listener has no host.
        ...(listener.protocol !== 'TCP' && declaredReach(instance, match, parent.gateway.namespace)),
        entryPoint,
        table: id,
        ...match,
        pathType: 'prefix',
        field: RULE_FIELD,
        backends: backends.get(split) ?? [],
        rank: `${String(EXACT_HOST_SCORE - hostScore(hostname)).padStart(3, '0')} ${plan.rank}`,
      });
    }
  }
}

export function streamRoutesOf(plan: StreamPlan | undefined): BackendRoute[] {
  const backends = new Map(plan?.splits.map((split) => [split.name, backendsOf(split)]));
  return (plan?.listeners ?? []).flatMap(({ hostname: limit, hostnames, split }) =>
    (limit === undefined ? [] : hostnames).flatMap((hostname) =>
      (backends.get(split) ?? []).map(({ name }) => ({
        backend: name,
        host: intersectHostnames(limit ?? '*', [hostname])[0] ?? hostname,
        path: '/',
        named: { host: hostname, field: 'spec.hostnames' },
      })),
    ),
  );
}

function backendsOf(split: Split): { name: string; weight: number; failure?: { cause: string } }[] {
  const served = split.backends.filter(({ weight }) => weight > 0).map(({ name, weight }) => ({ name, weight }));
  const { name, rejected } = split;
  return rejected ? [...served, { name, weight: rejected.weight, failure: causeAndFix(rejected.cause) }] : served;
}
