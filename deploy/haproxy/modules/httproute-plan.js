/** @import { Attachment, RouteFindings, RouteParent, RoutePlan, RouteProblem, RouteSite } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { sortBy } from 'rendergate';
import { rankOf } from './claims.js';
import { parseList } from './fields.js';
import { checkAnnotations } from './gateway-annotations.js';
import { parseHost } from './hostnames.js';
import { checkAdmissionLimits, checkPlanLength, fittingSites } from './httproute-limits.js';
import { claimMatches } from './httproute-matches.js';
import { attach } from './httproute-parents.js';
import { attempt, describeProblem, reportProblem } from './httproute-problems.js';
import { readRules } from './httproute-rules.js';
import { objectKey, warn } from './instance.js';

const MAX_HOSTNAMES = 16;

/**
 * Validates a route, publishes what the other components need, and warns about everything that its status reports.
 * @param {Instance} instance
 * @param {RouteParent[]} parents
 */
export function publishRoute(instance, parents) {
  /** @type {RouteFindings} */
  const findings = { rejection: [], dropped: [], invalid: [], unresolved: [] };
  const restriction = checkAnnotations(instance, 'HTTPRoute', 'requests get a 403');
  const hostnames = attempt(findings.rejection, () => readHostnames(instance.item.spec.hostnames));
  const attachments = parents.map((parent) => attach(instance, parent, hostnames ?? ['*']));
  // If not all listeners fit, those that the route names come first.
  const namedFirst = sortBy(attachments, ({ parentRef }) => (parentRef.sectionName ? 0 : 1));
  const listeners = new Map(namedFirst.flatMap((one) => one.listeners).map((one) => [one.id, one]));
  const sites = hostnames ? sitesOf([...listeners.values()]) : [];
  /** @type {RouteProblem[]} */
  const excess = [];
  attempt(findings.rejection, () => {
    const { ifResolved, ...rules } = readRules(instance, findings, Boolean(restriction));
    const plan = { rank: rankOf(instance), sites, ...rules };
    if (rules.rules.length === 0) return;
    const largest = { ...plan, ...ifResolved };
    attempt(excess, () => checkAdmissionLimits(largest));
    if (excess.length > 0) checkPlanLength(plan);
    const served = fittingSites(largest);
    if (served.length > 0) publishPlan(instance, { ...plan, sites: served });
    if (served.length === sites.length) return;
    if (served.length === 0 && excess.length > 0) findings.rejection.push(...excess);
    else reportOmitted(instance, parents, attachments, served);
  });
  if (findings.rejection.length === 0 && !restriction) {
    for (const id of listeners.keys()) instance.shared.publish(`attached ${id}`, objectKey(instance), true);
  }

  const refusals = attachments.flatMap(({ refusal }) => refusal ?? []);
  const problems = [...refusals, ...excess, ...findings.rejection, ...findings.invalid, ...findings.unresolved];
  for (const problem of new Map(problems.map((one) => [describeProblem(one), one])).values()) {
    reportProblem(instance, problem);
  }
  // checkAnnotations has recorded its own Events.
  if (restriction) findings.rejection.unshift({ ...restriction, reason: 'UnsupportedValue' });
  return { attachments, findings };
}

/** @param {unknown} given */
function readHostnames(given) {
  const hostnames = parseList(given, 'spec.hostnames', MAX_HOSTNAMES, parseHost);
  return hostnames.length > 0 ? hostnames : ['*'];
}

/** @param {Attachment['listeners']} listeners */
function sitesOf(listeners) {
  return listeners
    .filter(({ programmed }) => programmed)
    .flatMap(({ id, hostnames }) => hostnames.map((hostname) => ({ listener: id, hostname })));
}

/**
 * @param {Instance} instance
 * @param {RoutePlan} plan
 */
function publishPlan(instance, plan) {
  claimMatches(instance, plan);
  instance.shared.publish('plan', objectKey(instance), plan);
}

/**
 * Tells the author on which listeners the route is not served.
 * @param {Instance} instance
 * @param {RouteParent[]} parents
 * @param {Attachment[]} attachments One for each parent.
 * @param {RouteSite[]} served
 */
function reportOmitted(instance, parents, attachments, served) {
  const keys = new Set(served.map(({ listener, hostname }) => `${listener} ${hostname}`));
  attachments.forEach((attachment, index) => {
    const { field, listeners } = /** @type {RouteParent} */ (parents[index]);
    const sites = sitesOf(attachment.listeners);
    const omitted = sites.filter(({ listener, hostname }) => !keys.has(`${listener} ${hostname}`));
    if (omitted.length === 0) return;
    const ids = new Set(omitted.map(({ listener }) => listener));
    const [first, ...more] = listeners.filter(({ id }) => ids.has(id)).map(({ name }) => name);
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
