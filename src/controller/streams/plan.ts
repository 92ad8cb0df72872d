import { unique } from 'rendergate';
import { publishRouteService } from '../backend/private-services.js';
import { publishUses } from '../backend/sharing.js';
import type { Instance } from '../common/instance.js';
import { includesInternet } from '../common/ip-address.js';
import type { Metered } from '../common/metering.js';
import { attempt, reportProblem, type RouteProblem, withAnswer } from '../common/problems.js';
import { routeId, routeRank } from '../common/route-kinds.js';
import { publishServices } from '../features/zones/feature.js';
import { withListeners } from '../routes/parents.js';
import { publishRefusedServices } from '../routes/service-uses.js';
import { declareRouteFaults } from '../routes/traffic.js';
import type { Attachment, RouteFindings, RouteInstance, RouteParent, ServedParent } from '../routes/types.js';
import { checkStreamAccess, type StreamAccess, streamPolicyOf } from './access.js';
import { fittingPlan } from './limits.js';
import { attachStreamRoute, readHostnames, reportOmitted } from './listeners.js';
import { hostKey } from './map.js';
import { closedSplit, readRule, splitOf } from './splits.js';
import { declareStreamRoute } from './traffic.js';
import type { StreamPlan } from './types.js';

export function streamPlanOf(instance: Pick<Instance, 'renderSubject' | 'shared'>): StreamPlan | undefined {
  return instance.shared.select('routes', 'stream-plan', routeId(instance));
}

/**
 * Validates a route, and publishes its plan, its claims and what its status reports. An invalid route has no hostnames,
 * unless it restricts access: another route could then take its connections.
 */
export function publishStreamRoute(instance: RouteInstance & Metered, servedParents: ServedParent[]): void {
  const access = checkStreamAccess(instance);
  const { restricts, restriction, isBlocked } = access;
  const findings: RouteFindings = { rejection: [], dropped: [], invalid: [], ignored: [], unresolved: [], isBlocked };
  const hostnames = readHostnames(instance, findings.rejection);
  const refs = attempt(findings.rejection, () => readRule(instance, findings)) ?? [];
  const parents = withListeners(instance, servedParents, hostnames ?? ['*']);
  const attached = attachStreamRoute(instance, parents, hostnames ?? ['*'], findings.unresolved);
  const { transports } = attached;
  // The references of a route without listeners are checked too.
  if (transports.size === 0) splitOf(instance, refs, { isPassthrough: true }, findings.unresolved);
  const problem = restriction ?? findings.rejection[0];
  const splits = [...transports.values()].map((transport) => {
    const split = splitOf(instance, refs, transport, findings.unresolved);
    return problem ? closedSplit(instance, transport, problem) : split;
  });

  // It changes no argument, because it also runs for plans that are only measured.
  const publish = (plan?: StreamPlan): void => {
    const attachments = attached.attachments.map((attachment) => ({ ...attachment }));
    const outcome = { ...findings };
    if (plan) {
      reportOmitted(instance, parents, { ...attached, attachments }, plan.listeners);
      outcome.isHeld = problem !== undefined && plan.listeners.length > 0;
      if (plan.listeners.length > 0) publishPlan(instance, parents, plan, access);
    }
    if (!problem || outcome.isHeld) {
      const accepted = attachments.flatMap(({ listeners, refusal }) => (refusal ? [] : listeners.map(({ id }) => id)));
      for (const id of unique(accepted)) instance.shared.publish(`attached ${id}`, routeId(instance), true);
    }
    declareRouteFaults(instance, outcome);
    publishReport(instance, attachments, outcome, restriction);
  };
  if (!hostnames || (problem && !restricts)) return publish();
  publish(fittingPlan(instance, { rank: routeRank(instance), listeners: attached.listeners, splits }, publish));
}

function publishPlan(instance: RouteInstance, parents: RouteParent[], plan: StreamPlan, access: StreamAccess): void {
  const { rank, listeners } = plan;
  declareStreamRoute(instance, parents, plan);
  for (const { id, hostnames } of listeners) {
    for (const hostname of hostnames) {
      const title = hostname === '*' ? 'the connections of a listener' : `host ${hostname}`;
      instance.shared.publish('stream-host', hostKey(id, hostname), rank, { rank, title });
    }
  }
  const services = plan.splits.flatMap(({ backends }) => backends.map(({ service }) => service));
  publishServices(instance, () => services);
  publishUses(instance, services);
  instance.shared.publish('stream-plan', routeId(instance), plan);
  publishServiceUses(instance, plan, access);
}

function publishServiceUses(
  instance: RouteInstance,
  { splits }: StreamPlan,
  { isBlocked, restricts }: StreamAccess,
): void {
  if (isBlocked) return publishRefusedServices(instance);
  const allow = restricts ? streamPolicyOf(instance).sourceRanges?.allow : undefined;
  const isPrivate = allow !== undefined && !includesInternet(allow);
  for (const { backends, restrictedBy } of splits)
    for (const { service } of backends) publishRouteService(instance, service, isPrivate || restrictedBy !== undefined);
}

/** Also warns about the problems. The Event of `restriction` is recorded already. */
function publishReport(
  instance: RouteInstance,
  attachments: Attachment[],
  findings: RouteFindings,
  restriction: RouteProblem | undefined,
): void {
  const { rejection, invalid } = findings;
  const unresolved = findings.unresolved.map((problem) => withAnswer(problem, 'connections are rejected'));
  const refusals = attachments.flatMap(({ refusal }) => refusal ?? []);
  for (const problem of [...refusals, ...rejection, ...invalid, ...unresolved]) reportProblem(instance, problem);
  // A denial holds the rejected value, which can be of any size.
  const withoutDenial = ({ field, reason, message }: RouteProblem): RouteProblem => ({ field, reason, message });
  instance.shared.publish('stream-report', routeId(instance), {
    attachments: attachments.map((attachment) => ({ ...attachment, listeners: [] })),
    findings: {
      ...findings,
      rejection: [...(restriction ? [restriction] : []), ...rejection].map(withoutDenial),
      invalid: invalid.map(withoutDenial),
      unresolved,
    },
  });
}
