// Translates a route into the backend model: one backend for each combination of Service port and filters.
import { backendCopies } from '../backend-tls/identities.js';
import { routeUpstream } from '../backend-tls/upstream.js';
import type { Backend } from '../backend/model.js';
import { serverBudget } from '../backend/server-budget.js';
import { serversOf } from '../backend/servers.js';
import { protocolOf } from '../backend/upstream.js';
import type { Instance } from '../common/instance.js';
import { withRouteCase } from '../features/fixed-responses/denials.js';
import { addToPolicy, filterPolicyOf, objectPolicyOf } from '../policy/from-features.js';
import { formatterOf, messageRulesOf } from '../policy/message-rules.js';
import { routeSettings } from './access.js';
import { routePlanOf } from './cells.js';
import { withFilterBackends } from './filter-backends.js';
import { forwardingPolicy } from './forwarding.js';
import { isGrpcRoute, routeProtocol } from './grpc.js';

export function routeBackends(instance: Instance): Backend[] {
  const plan = routePlanOf(instance);
  if (!plan) return [];
  const settings = plan.blocked ? undefined : routeSettings(instance);
  const ignoresCase = plan.rules.some(({ matches }) => matches.some(({ regex }) => regex?.source.includes('(?i)')));
  const access = settings && {
    ...objectPolicyOf(instance, settings),
    fixedResponses: withRouteCase(
      messageRulesOf(settings, formatterOf(instance.renderSubject)).fixedResponses,
      ignoresCase,
    ),
  };
  const budget = serverBudget(instance);
  const backends = backendCopies(plan).map(({ name, service, filters = {}, identity }): Backend => {
    const policy = addToPolicy(filterPolicyOf(filters), access);
    if (!service && !policy.blocked && isGrpcRoute(instance.renderSubject)) policy.isGrpc = true;
    if (!service || filters.redirect) return { name, policy };
    const target = { namespace: service.namespace, service: service.name, port: service.port };
    const protocol = routeProtocol(instance.renderSubject, protocolOf(instance, target));
    const upstream = routeUpstream(instance, service, serversOf(budget.reader(), target), protocol, identity);
    budget.add(upstream);
    return { name, policy: addToPolicy(policy, forwardingPolicy(instance, name, filters)), upstream };
  });
  const all = withFilterBackends(instance, backends, backendCopies(plan), budget);
  budget.finish();
  return all;
}
