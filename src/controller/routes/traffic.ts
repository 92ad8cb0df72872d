// Declares the matches and faults of a route, for traffic impacts and `explain --url`.
import type { TrafficFailure, TrafficRoute } from 'rendergate';
import { describeProblem, type RouteProblem } from '../common/problems.js';
import { causeAndFix, declareFault, gatewayEntryPoint } from '../common/traffic.js';
import { isChallengePath } from '../common/url-paths.js';
import { declaredReach } from '../features/host-ownership/reservations.js';
import type { BackendRoute } from '../policy/protection.js';
import { INVALID_AUTH_SECRET } from './access.js';
import { backendsPlanOf, routePlanOf } from './cells.js';
import { backendNameFor } from './copies.js';
import { candidatesOf, pathPrecedenceOf, routeOrder } from './matches.js';
import type {
  NameValue,
  RouteFindings,
  RouteInstance,
  RouteMatch,
  RouteParent,
  RoutePlan,
  RouteRule,
} from './types.js';

const MAX_CAUSE_LENGTH = 200;

/** A match that another route wins is declared too, and its rank decides. */
export function declareRoute(
  instance: RouteInstance,
  parents: RouteParent[],
  plan: RoutePlan,
  findings: RouteFindings,
): void {
  const places = new Map(
    parents.flatMap(({ gateway: { namespace, name }, listeners }) =>
      listeners.map(
        ({ id, port }) => [id, { namespace, entryPoint: gatewayEntryPoint(namespace, name, port) }] as const,
      ),
    ),
  );
  // Then every backend declares a 403, which comes before its 500.
  const refusesAll = findings.unresolved.some(({ reason }) => reason === INVALID_AUTH_SECRET);
  const backendsOf = (rule: RouteRule) =>
    rule.targets.flatMap(({ backend, weight }) => {
      if (weight === 0) return [];
      const { name = '', service, filters } = plan.backends[backend] ?? {};
      const answers = service ?? filters?.redirect ?? filters?.blocked;
      if (answers || refusesAll) return { name, weight };
      return { name, weight, failure: failureOf(rule, findings) };
    });
  const backends = new Map(plan.rules.map((rule) => [rule, backendsOf(rule)]));
  const order = routeOrder(plan);
  for (const { site, rule, match, position } of candidatesOf(plan)) {
    const { entryPoint = '', namespace } = places.get(site.listener) ?? {};
    instance.traffic.route({
      entryPoint,
      table: site.listener,
      host: site.hostname,
      ...declaredReach(instance, { host: site.hostname, path: match.path }, namespace),
      precedenceHost: site.routeHostname,
      ...declaredMatch(match),
      rank: `${order} ${String(position).padStart(7, '0')}`,
      field: rule.field,
      backends: (backends.get(rule) ?? []).map((one) => ({ ...one, name: backendNameFor(one.name, site) })),
      isExpected: isChallengePath(match.path) || undefined,
    });
  }
}

/** Leaves out the listeners that require a client certificate. */
export function backendRoutesOf(instance: RouteInstance): BackendRoute[] {
  const plan = routePlanOf(instance);
  const { backends = [] } = backendsPlanOf(instance) ?? {};
  return (plan ? candidatesOf(plan) : []).flatMap(({ site, rule, match }) => {
    const targets = site.verifiesClients ? [] : rule.targets.filter(({ weight }) => weight > 0);
    return targets.map(({ backend }) => ({
      backend: backendNameFor(backends[backend]?.name ?? '', site),
      host: site.hostname,
      path: match.regex?.prefix ?? (match.exact ? `${match.path}/` : match.path),
      named: { host: site.routeHostname ?? site.hostname, field: 'spec.hostnames' },
      awaitsService: backends[backend]?.missing !== undefined,
    }));
  });
}

type DeclaredMatch = Pick<TrafficRoute, 'path' | 'pathType' | 'regex' | 'method' | 'headers' | 'query'>;

function declaredMatch(match: RouteMatch): DeclaredMatch {
  const { path, exact, regex, method, headers, query } = match;
  const condition = ({ name, value, regex }: NameValue) => ({ name, value, isRegex: regex && true });
  // The engine does not count the final slash of a prefix, but gives "/" the length 1.
  const length = Math.max(pathPrecedenceOf(match) - 1, 1.5);
  return {
    path,
    pathType: regex ? 'regex' : exact ? 'exact' : 'prefix',
    regex: regex && { source: regex.source, prefix: regex.prefix, isWhole: true, length },
    method,
    headers: headers?.map(condition),
    query: query?.map(condition),
  };
}

function failureOf({ field }: RouteRule, { invalid, rejection, unresolved }: RouteFindings): TrafficFailure {
  const isOfRule = (problem: RouteProblem): boolean => ruleOf(problem) === field;
  const problem = invalid.find(isOfRule) ?? rejection[0] ?? unresolved.find(isOfRule);
  const cause = problem
    ? withoutStatus(describeProblem(problem))
    : `${field}.backendRefs: no backend has a weight above 0`;
  return { status: 500, ...causeAndFix(cause.slice(0, MAX_CAUSE_LENGTH)) };
}

/** The problems that no other object can repair. */
export function declareRouteFaults(
  { traffic }: RouteInstance,
  { invalid, rejection, unresolved, isHeld }: RouteFindings,
): void {
  const isWithdrawn = rejection.length > 0 && !isHeld;
  for (const problem of new Set([...invalid, ...rejection, ...unresolved.filter(({ isOwn }) => isOwn)])) {
    const { field, message } = problem;
    const scope =
      isWithdrawn || (rejection.includes(problem) && !invalid.includes(problem)) ? undefined : ruleOf(problem);
    declareFault(traffic, withoutStatus(message), {
      field,
      scope,
      omitsRoutes: isWithdrawn || field.includes('.matches['),
    });
  }
}

function ruleOf({ field }: RouteProblem): string | undefined {
  return /^spec\.rules\[\d+\]/.exec(field)?.[0];
}

function withoutStatus(message: string): string {
  return message.replace(' (HTTP 500)', '');
}
