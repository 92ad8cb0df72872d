import { sortBy } from 'rendergate';
import { listOf, parseList } from '../common/fields.js';
import { parseHost } from '../common/hostnames.js';
import { warn } from '../common/instance.js';
import type { Optional } from '../common/kubernetes.js';
import { countThatFit, type Metered } from '../common/metering.js';
import { attempt, describeProblem, reportProblem, type RouteProblem, withAnswer } from '../common/problems.js';
import { routeId, routeRank } from '../common/route-kinds.js';
import { claimUserlist } from '../features/basic-auth/userlists.js';
import { announceLoginRedirect } from '../features/https/login.js';
import { publishServices } from '../features/zones/feature.js';
import { hasAccessFilter } from '../policy/filter-table.js';
import { checkRouteAccess, INVALID_AUTH_SECRET } from './access.js';
import { attachPolicies } from './backend-tls.js';
import { copiesOf } from './copies.js';
import { publishForwarding } from './forwarding.js';
import { failureAnswer } from './grpc.js';
import { withPrecedence } from './hostname-precedence.js';
import { checkAdmissionLimits, checkPlanLength, fittingSites } from './limits.js';
import { inListedOrder } from './listener-order.js';
import { mayNeedLoginRedirects, withLoginRedirects } from './login-redirects.js';
import { claimMarkers } from './map.js';
import { claimMatches } from './matches.js';
import { reportDefaultRules } from './new-defaults.js';
import { attach, withListeners } from './parents.js';
import { readRouteRules } from './rules.js';
import { publishServiceUses } from './service-uses.js';
import { warnOfShadowedHostnames } from './shadowed-hostnames.js';
import { isExemptFromParents, sharedDefaultsOf, sitesOf, sitesWithinCopies, withVerification } from './sites.js';
import { declareRoute, declareRouteFaults } from './traffic.js';
import type {
  Attachment,
  BackendsPlan,
  RouteFindings,
  RouteInstance,
  RouteParent,
  RoutePlan,
  RouteSite,
  ServedParent,
} from './types.js';

const MAX_HOSTNAMES = 16;

/**
 * Validates a route, publishes what the other components need, and warns about everything that its status reports.
 * A route that cannot be served has no matches, unless it restricts access: another route could then take its requests.
 */
export function publishRoute(
  instance: RouteInstance & Metered,
  servedParents: ServedParent[],
): { attachments: Attachment[]; findings: RouteFindings } {
  const findings: RouteFindings = {
    rejection: [],
    dropped: [],
    invalid: [],
    ignored: [],
    unresolved: [],
  };
  const hostnames = readHostnames(instance.item.spec?.hostnames, findings.rejection);
  const parents = withListeners(instance, servedParents, hostnames ?? ['*']);
  const attachments = parents.map((parent) => attach(instance, parent, hostnames ?? ['*']));
  const sharedRules = sharedDefaultsOf(instance, attachments, findings.unresolved);
  const offered = sharedRules?.rules;
  const isExemptSolver = isExemptFromParents(instance, parents, offered !== undefined) || undefined;
  const defaults = isExemptSolver ? undefined : offered;
  const access = checkRouteAccess(instance, defaults);
  const { blocked, restriction, unresolved, users } = access;
  if (unresolved) findings.unresolved.push(unresolved);
  attachPolicies(instance, parents, attachments, findings.unresolved);
  // If not all listeners fit, those that the route names come first.
  const namedFirst = sortBy(attachments, ({ parentRef }) => (parentRef.sectionName ? 0 : 1));
  const listeners = new Map(namedFirst.flatMap((one) => one.listeners).map((one) => [one.id, one]));
  const ownSites = sitesOf(instance, [...listeners.values()], {
    isExempt: isExemptSolver,
    defaults: defaults && sharedRules,
  });
  const ranked = hostnames ? withPrecedence(withVerification(instance, parents, ownSites), parents, hostnames) : [];
  const hasFilter = listOf(instance.item.spec?.rules).some(hasAccessFilter);
  const needsRedirects =
    !blocked && !isExemptSolver && mayNeedLoginRedirects(instance, parents, hasFilter || access.hasLogin === true);
  const { sites, loginRedirects } = needsRedirects ? withLoginRedirects(instance, parents, ranked) : { sites: ranked };
  warnOfShadowedHostnames(instance, parents, sites);
  const isRestricted = access.restricts || hasFilter;
  const excess: RouteProblem[] = [];
  const publishAttached = (): void => {
    for (const id of listeners.keys()) instance.shared.publish(`attached ${id}`, routeId(instance), true);
  };
  const countPublishable = (plan: RoutePlan, wanted: RouteSite[]): number => {
    const addSites = (part: RouteSite[]): void => {
      publishSites(instance, parents, { ...plan, sites: part }, findings);
      instance.shared.publish('plan', routeId(instance), { rank: plan.rank, sites: part, rules: [], backends: [] });
    };
    return countThatFit(instance, wanted, addSites, () => {
      publishPlan(instance, parents, { ...plan, sites: [] }, findings);
      publishAttached();
      declareRouteFaults(instance, findings);
    });
  };
  const tryToServe = (): true | undefined => {
    const { ifResolved, ...rules } = readRouteRules(instance, findings, access);
    const optional = {
      ...(users && { users }),
      ...(sharedRules?.extraClass && { defaultsOf: sharedRules.extraClass }),
      ...(blocked && { blocked }),
      ...(isExemptSolver && { isExemptSolver }),
      ...(loginRedirects && { loginRedirects }),
    };
    const plan = { rank: routeRank(instance), sites, ...rules, ...optional };
    if (rules.rules.length === 0) return true;
    const largest = { ...plan, ...ifResolved };
    attempt(excess, () => checkAdmissionLimits(largest));
    if (findings.rejection.length > 0 && !isRestricted) return true;
    if (excess.length > 0) checkPlanLength(plan);
    const variants = ifResolved ? [largest, plan] : [plan];
    const fit = (wanted: RouteSite[]): RouteSite[] =>
      fittingSites(instance, parents, { ...largest, sites: wanted }, (part) =>
        Math.min(...variants.map((one) => countPublishable(one, part))),
      );
    const fitting = fit(sites);
    const usable = sitesWithinCopies(fitting, largest, findings.unresolved);
    // A site that has lost its client certificate can have longer backend names.
    const served = usable === fitting ? fitting : fit(usable);
    if (served.length > 0) {
      findings.isHeld = findings.rejection.length > 0 || restriction !== undefined;
      publishPlan(instance, parents, { ...plan, sites: served }, findings);
      reportDefaultRules(instance, parents, { ...plan, sites: served }, offered);
    }
    if (served.length === sites.length) return true;
    if (served.length === 0 && excess.length > 0) return void findings.rejection.push(...excess);
    reportOmitted(instance, parents, attachments, served);
    return true;
  };
  // After a rejection, the plan has no filters and one backend, so it may fit now.
  if (!attempt(findings.rejection, tryToServe) && isRestricted) attempt([], tryToServe);
  if (findings.isHeld || (findings.rejection.length === 0 && !restriction)) publishAttached();

  declareRouteFaults(instance, findings);
  const isWithdrawn = findings.rejection.length > 0 && !findings.isHeld;
  const answer = isWithdrawn || blocked ? undefined : failureAnswer(instance.renderSubject);
  for (const list of ['rejection', 'invalid', 'unresolved'] as const) {
    findings[list] = findings[list].map((problem) => withAnswer(problem, answer));
  }
  const refusals = attachments.flatMap(({ refusal }) => refusal ?? []);
  const problems = [
    ...refusals,
    ...excess,
    ...findings.rejection,
    ...findings.invalid,
    ...findings.unresolved,
    ...findings.ignored,
  ];
  for (const problem of new Map(problems.map((one) => [describeProblem(one), one])).values()) {
    // checkRouteAccess has recorded its own Events.
    if (problem.reason !== INVALID_AUTH_SECRET) reportProblem(instance, problem);
  }
  if (restriction) findings.rejection.unshift(restriction);
  return { attachments, findings: { ...findings, isBlocked: blocked === true } };
}

/** The valid hostnames, or undefined if the route has only invalid ones. */
function readHostnames(given: Optional<readonly unknown[]>, problems: RouteProblem[]): string[] | undefined {
  const parsed = attempt(problems, () =>
    parseList(given, 'spec.hostnames', MAX_HOSTNAMES, (one, field) => attempt(problems, () => parseHost(one, field))),
  );
  if (parsed?.length === 0) return ['*'];
  const valid = parsed?.filter((hostname) => hostname !== undefined);
  return valid?.length ? valid : undefined;
}

function publishPlan(instance: RouteInstance, parents: RouteParent[], plan: RoutePlan, findings: RouteFindings): void {
  publishSites(instance, parents, plan, findings);
  publishForwarding(instance, plan);
  publishServiceUses(instance, parents, plan);
  publishServices(instance, () => plan.backends.flatMap(({ service }) => service ?? []));
  if (plan.loginRedirects) announceLoginRedirect(instance);
  if (plan.users) claimUserlist(instance, plan.users, plan.rank);
  const { rank, sites, rules, backends } = plan;
  const names = backends.map(({ name }) => ({ name }));
  instance.shared.publish('plan', routeId(instance), { rank, sites, rules, backends: names });
  instance.shared.publish('backends-plan', routeId(instance), backendsPlan(plan));
}

function backendsPlan({ sites, rules, ...rest }: RoutePlan): BackendsPlan {
  const ignoresCase = rules.some(({ matches }) => matches.some(({ regex }) => regex?.source.includes('(?i)')));
  return { ...rest, sites: copiesOf(sites), ...(ignoresCase && { ignoresCase }) };
}

function publishSites(instance: RouteInstance, parents: RouteParent[], plan: RoutePlan, findings: RouteFindings): void {
  declareRoute(instance, parents, plan, findings);
  claimMatches(instance, plan);
  claimMarkers(instance, plan);
}

/**
 * Tells the author on which listeners the route is not served.
 * @param attachments One for each parent.
 */
function reportOmitted(
  instance: RouteInstance,
  parents: RouteParent[],
  attachments: Attachment[],
  served: RouteSite[],
): void {
  const keys = new Set(served.map(({ listener, hostname }) => `${listener} ${hostname}`));
  attachments.forEach((attachment, index) => {
    const parent = parents[index] as RouteParent;
    const { field } = parent;
    const sites = sitesOf(instance, attachment.listeners);
    const omitted = sites.filter(({ listener, hostname }) => !keys.has(`${listener} ${hostname}`));
    if (omitted.length === 0) return;
    const ids = new Set(omitted.map(({ listener }) => listener));
    const [first, ...more] = inListedOrder(parent)
      .filter(({ id }) => ids.has(id))
      .map(({ name }) => name);
    const where = `listener ${first}${more.length > 0 ? ` and ${more.length} more` : ''}`;
    const message = `the route is too large to be served on ${where}; split it, or set sectionName`;
    if (omitted.length === sites.length) {
      attachment.refusal = { field, reason: 'UnsupportedValue', message };
    } else {
      attachment.omission = message;
      warn(instance, 'LimitExceeded', `${field}: ${message}`);
    }
  });
}
