// Translates a route into the backend model: one backend for each combination of Service port and filters.
import { accessPolicyOf } from '../policy/from-features.js';
import { formatterOf, messageRulesOf } from '../policy/message-rules.js';
import { backendCopies } from '../backend-tls/identities.js';
import { routeUpstream } from '../backend-tls/upstream.js';
import { withRouteCase } from '../features/fixed-responses/denials.js';
import type { Backend, Cors, NameList, Policy, Rewrite } from '../backend/model.js';
import { serverBudget } from '../backend/server-budget.js';
import { serversOf } from '../backend/servers.js';
import { protocolOf } from '../backend/upstream.js';
import type { Instance } from '../common/instance.js';
import { routeSettings } from './access.js';
import { withFilterBackends } from './filter-backends.js';
import { forwardingPolicy } from './forwarding.js';
import type { CorsFilter, Filters } from '../features/filter.js';
import { isGrpcRoute, routeProtocol } from './grpc.js';
import { routePlanOf } from '../common/route-kinds.js';

export function routeBackends(instance: Instance): Backend[] {
  const plan = routePlanOf(instance);
  if (!plan) return [];
  const settings = plan.blocked ? undefined : routeSettings(instance);
  const ignoresCase = plan.rules.some(({ matches }) => matches.some(({ regex }) => regex?.source.includes('(?i)')));
  const access = settings && {
    ...accessPolicyOf(instance, settings),
    fixedResponses: withRouteCase(
      messageRulesOf(settings, formatterOf(instance.renderSubject)).fixedResponses,
      ignoresCase,
    ),
  };
  const budget = serverBudget(instance);
  const backends = backendCopies(plan).map(({ name, service, filters = {}, identity }): Backend => {
    const policy = { ...routePolicy(filters), ...access };
    if (!service && !policy.blocked && isGrpcRoute(instance.renderSubject)) policy.isGrpc = true;
    if (!service || filters.redirect) return { name, policy };
    const target = { namespace: service.namespace, service: service.name, port: service.port };
    const protocol = routeProtocol(instance.renderSubject, protocolOf(instance, target));
    const upstream = routeUpstream(instance, service, serversOf(budget.reader(), target), protocol, identity);
    budget.add(upstream);
    return { name, policy: { ...policy, ...forwardingPolicy(instance, name, filters) }, upstream };
  });
  const all = withFilterBackends(instance, backends, backendCopies(plan), budget);
  budget.finish();
  return all;
}

function routePolicy({ blocked, cors, responseHeaders, path, redirect }: Filters): Policy {
  const rewrite: Rewrite | undefined = path && { type: path.isPrefix ? 'prefix' : 'full', value: path.value };
  const policy: Policy = { blocked, cors: cors && corsPolicy(cors), responseHeaders };
  if (redirect) {
    const { code, ...change } = redirect;
    policy.redirects = [{ code, change: { ...change, path: rewrite } }];
  } else if (rewrite) {
    policy.rewrites = [rewrite];
  }
  return policy;
}

/**
 * Browsers take "*" literally in a request with credentials, and never apply it to Authorization. So a wildcard is
 * answered with the names that the request or the response has.
 */
function corsPolicy({ origins, credentials, expose, methods, headers, maxAge }: CorsFilter): Cors {
  const listOf = (names: string[]): NameList | undefined => {
    if (names.includes('*')) return { reflects: true };
    return names.length > 0 ? { value: names.join(', ') } : undefined;
  };
  return {
    origins,
    wildcard: 'labels',
    reflectsOrigin: credentials,
    credentials,
    expose: expose.includes('*') && !credentials ? { value: '*' } : listOf(expose),
    methods: listOf(methods),
    headers: listOf(headers),
    maxAge,
    isExclusive: true,
  };
}
