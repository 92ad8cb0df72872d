// Translates a route into the backend model: one backend for each combination of Service port and filters.
import { type SafeText, text } from 'rendergate';
import { isExemptSolver } from '../annotations/defaults.js';
import { backendCopies } from '../backend-tls/identities.js';
import { routeUpstream, targetOf } from '../backend-tls/upstream.js';
import type { Backend, Policy, ServiceRef } from '../backend/model.js';
import type { ServerBudget } from '../backend/server-budget.js';
import { protocolOf } from '../backend/upstream.js';
import { backendWriter, type Printer } from '../backend/writer.js';
import { type Instance, silenced } from '../common/instance.js';
import { withRouteCase } from '../features/fixed-responses/denials.js';
import { idleTimeout } from '../features/timeouts/annotations.js';
import { withHttp1WebSockets } from '../features/upstream/feature.js';
import { addToPolicy, filterPolicyOf, objectPolicyOf } from '../policy/from-features.js';
import { formatterOf, messageRulesOf } from '../policy/message-rules.js';
import { routeSettings } from './access.js';
import { resolveBackendRef } from './backend-refs.js';
import { routePlanOf } from './cells.js';
import { withFilterBackends } from './filter-backends.js';
import { forwardingPolicy } from './forwarding.js';
import { isGrpcRoute, routeProtocol } from './grpc.js';
import { denyIfTooLarge, hasMissingService, type Translate, writeFittingCopies } from './oversize.js';
import type { RouteBackend, RoutePlan } from './types.js';

export function writeRouteBackends(instance: Instance, printer: Printer<Backend>): SafeText {
  const plan = routePlanOf(instance);
  if (!plan) return text``;
  const access = accessOf(instance, plan);
  const { budget, tryWrite } = backendWriter(instance, printer);
  const backends = backendsOf(instance, backendCopies(plan), access, budget);
  const written = tryWrite(() => backends);
  if (written && !hasMissingService(instance, plan)) return written;

  const translate: Translate = (planned, { isResolved, omitsAnnotations } = {}) => {
    const writer = backendWriter(silenced(instance), printer);
    const made = backendsOf(
      silenced(instance),
      planned,
      omitsAnnotations ? undefined : access,
      writer.budget,
      isResolved,
    );
    return { writer, make: () => made };
  };
  denyIfTooLarge(instance, plan, translate);
  return written ?? writeFittingCopies(instance, plan, translate);
}

function accessOf(instance: Instance, plan: RoutePlan): Policy | undefined {
  if (plan.blocked) return undefined;
  if (isExemptSolver(instance)) return { https: { acmeOnly: true } };
  const settings = routeSettings(instance);
  const ignoresCase = plan.rules.some(({ matches }) => matches.some(({ regex }) => regex?.source.includes('(?i)')));
  const { fixedResponses } = messageRulesOf(settings, formatterOf(instance.renderSubject));
  const idle = idleTimeout(settings);
  return {
    ...objectPolicyOf(instance, settings),
    fixedResponses: withRouteCase(fixedResponses, ignoresCase),
    timeouts: { server: settings.timeoutServer ?? idle, tunnel: idle },
  };
}

function backendsOf(
  instance: Instance,
  copies: RouteBackend[],
  ofAnnotations: Policy | undefined,
  budget: ServerBudget,
  isResolved = false,
): Backend[] {
  const { timeouts, ...access } = ofAnnotations ?? {};
  const backends = copies.map(({ name, service, filters = {}, identity }): Backend => {
    const policy = addToPolicy(filterPolicyOf(filters), access);
    if (!service && !policy.blocked && isGrpcRoute(instance.renderSubject)) policy.isGrpc = true;
    if (!service || filters.redirect) return { name, policy };
    const protocol = routeProtocol(instance.renderSubject, protocolOf(instance, targetOf(service)));
    const upstream = routeUpstream(instance, service, budget, protocol, identity);
    const forwarding = forwardingPolicy(instance, name, filters);
    forwarding.timeouts = { ...timeouts, ...forwarding.timeouts };
    const isHttp2OverTls = protocol === 'h2-tls' || (protocol === 'h2' && service.tls !== undefined);
    const backend = { name, policy: addToPolicy(policy, forwarding), upstream };
    if (!isHttp2OverTls || isGrpcRoute(instance.renderSubject)) return backend;
    return { name, policy: { ...backend.policy, closesUpgrades: true }, upstream: withHttp1WebSockets(upstream) };
  });
  const resolve = (named: ServiceRef): ServiceRef | undefined =>
    resolveBackendRef(instance, named, '', []) ?? (isResolved ? named : undefined);
  return withFilterBackends(instance, backends, copies, budget, resolve);
}
