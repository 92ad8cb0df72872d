// Translates a route into the backend model: one backend for each combination of Service port and filters.
import { type SafeText, text } from 'rendergate';
import { defaultRulesOfRoute } from '../annotations/default-rules.js';
import { isExemptSolver } from '../annotations/defaults.js';
import type { Settings } from '../annotations/table.js';
import { routeUpstream, targetOf } from '../backend-tls/upstream.js';
import type { Backend, LogFormat, Policy, ServiceRef, Target } from '../backend/model.js';
import type { ServerBudget } from '../backend/server-budget.js';
import { isH2cPort, protocolOf } from '../backend/upstream.js';
import { backendWriter, type Printer } from '../backend/writer.js';
import { type Instance, silenced } from '../common/instance.js';
import type { Filters } from '../features/filter.js';
import { withRouteCase } from '../features/fixed-responses/denials.js';
import { reportLoginRedirect } from '../features/https/login.js';
import { PROXY_HEADERS } from '../features/proxy-headers/feature.js';
import { idleTimeout } from '../features/timeouts/annotations.js';
import { withHttp1WebSockets } from '../features/upstream/feature.js';
import { addToPolicy, backendPolicyOf, filterPolicyOf, objectPolicyOf } from '../policy/from-features.js';
import { formatterOf, headerChanges, messageRulesOf } from '../policy/message-rules.js';
import { formatVariables } from '../values/variables.js';
import { routeSettings } from './access.js';
import { resolveBackendRef } from './backend-refs.js';
import { backendsPlanOf } from './cells.js';
import { backendCopies, type Copy } from './copies.js';
import { withFilterBackends } from './filter-backends.js';
import { forwardingPolicy } from './forwarding.js';
import { isGrpcRoute, routeProtocol } from './grpc.js';
import { withLoginRedirect } from './login-redirects.js';
import { denyIfTooLarge, hasMissingService, type Translate, writeFittingCopies } from './oversize.js';
import { warnAboutCredentials, withParentRules } from './parent-rules.js';
import type { BackendsPlan, RouteBackend } from './types.js';

/** What the annotations of a route mean for its backends. */
interface Annotated {
  settings: Settings;
  /** The same for all backends. */
  policy: Policy;
}

const UNANNOTATED: Annotated = { settings: {}, policy: {} };

export function writeRouteBackends(instance: Instance, printer: Printer<Backend>): SafeText {
  const plan = backendsPlanOf(instance);
  if (!plan) return text``;
  const variants = new Map<Copy['hasDefaults'], Annotated>();
  const annotated = ({ hasDefaults }: Copy): Annotated =>
    variants.getOrInsertComputed(hasDefaults, () => annotatedOf(instance, plan, hasDefaults));
  const { budget, tryWrite } = backendWriter(instance, printer);
  const backends = backendsOf(instance, plan, backendCopies(plan), annotated, budget);
  if (backends.some(({ policy }) => policy.loginRedirects))
    reportLoginRedirect(instance, isGrpcRoute(instance.renderSubject));
  warnAboutCredentials(instance, backends);
  const written = tryWrite(() => backends);
  if (written && !hasMissingService(instance, plan)) return written;

  const translate: Translate = (planned, { isResolved, omitsAnnotations } = {}) => {
    const writer = backendWriter(silenced(instance), printer);
    const made = backendsOf(
      silenced(instance),
      plan,
      planned,
      omitsAnnotations ? () => UNANNOTATED : annotated,
      writer.budget,
      isResolved,
    );
    return { writer, make: () => made };
  };
  denyIfTooLarge(instance, plan, translate);
  return written ?? writeFittingCopies(instance, plan, translate);
}

function annotatedOf(instance: Instance, plan: BackendsPlan, hasDefaults = false): Annotated {
  if (plan.blocked) return UNANNOTATED;
  if (plan.isExemptSolver ?? isExemptSolver(instance)) return { settings: {}, policy: { https: { acmeOnly: true } } };
  const settings = routeSettings(instance, hasDefaults ? defaultRulesOfRoute(instance, plan.defaultsOf) : undefined);
  const { fixedResponses } = messageRulesOf(settings, formatterOf(instance.renderSubject));
  return {
    settings,
    policy: {
      ...objectPolicyOf(instance, settings),
      fixedResponses: withRouteCase(fixedResponses, plan.ignoresCase === true),
    },
  };
}

/** The annotations' part of a backend that forwards requests. The filters' headers and timeouts take precedence. */
function forwardingOf(instance: Instance, name: string, target: Target, settings: Settings, filters: Filters): Policy {
  const format = (parts: string[]): LogFormat => formatVariables(parts, instance.renderSubject, target);
  const policy = backendPolicyOf(settings, { instance, name, format, routes: [], paths: () => [] });
  const formatter = formatterOf(instance.renderSubject, target);
  const requestHeaders = settings.requestHeaders && headerChanges(settings.requestHeaders, formatter);
  addToPolicy(policy, { balance: settings.loadBalance?.directive, requestHeaders });

  const ofFilters = forwardingPolicy(instance, name, filters);
  const idle = idleTimeout(settings);
  const timeouts = { server: settings.timeoutServer ?? idle, tunnel: idle, connect: settings.timeoutConnect };
  return addToPolicy(policy, { ...ofFilters, timeouts: { ...timeouts, ...ofFilters.timeouts } });
}

function backendsOf(
  instance: Instance,
  plan: BackendsPlan,
  copies: RouteBackend[],
  annotated: (copy: Copy) => Annotated,
  budget: ServerBudget,
  isResolved = false,
): Backend[] {
  const backends = copies.map((copy): Backend => {
    const { name, service, filters = {}, identity } = copy;
    const { settings, policy: shared } = annotated(copy);
    const format = formatterOf(instance.renderSubject, service && targetOf(service));
    const responseHeaders = settings.responseHeaders && headerChanges(settings.responseHeaders, format);
    const policy = addToPolicy(responseHeaders ? { responseHeaders } : {}, filterPolicyOf(filters));
    addToPolicy(policy, shared);
    if (!service && !policy.blocked && isGrpcRoute(instance.renderSubject)) policy.isGrpc = true;
    // An authentication service gets the request's headers even if no Service does.
    if (!service || filters.redirect)
      return { name, policy: addToPolicy(policy, PROXY_HEADERS.backendPolicy(settings)) };
    const protocol = routeProtocol(instance.renderSubject, protocolOf(instance, targetOf(service)));
    const upstream = routeUpstream(instance, service, budget, protocol, identity, settings);
    const forwarding = forwardingOf(instance, name, targetOf(service), settings, filters);
    const isHttp2OverTls = protocol === 'h2-tls' || (protocol === 'h2' && service.tls !== undefined);
    if ((isHttp2OverTls || isH2cPort(instance, targetOf(service))) && !isGrpcRoute(instance.renderSubject))
      withHttp1WebSockets(upstream);
    return { name, policy: addToPolicy(policy, forwarding), upstream };
  });
  const resolve = (named: ServiceRef): ServiceRef | undefined =>
    resolveBackendRef(instance, named, '', []) ?? (isResolved ? named : undefined);
  // The backends of filters come last, and belong to no copy.
  return withFilterBackends(instance, backends, copies, budget, resolve).map((backend, index) => {
    const copy = copies[index];
    return copy ? withLoginRedirect(instance, plan, withParentRules(instance, backend, copy), copy) : backend;
  });
}
