/** @import { Attachment, RouteFindings, RouteParent, RoutePlan } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { fail, toJson } from 'rendergate';
import { rankOf } from './claims.js';
import { parseList } from './fields.js';
import { checkAnnotations } from './gateway-annotations.js';
import { parseHost } from './hostnames.js';
import { checkMapEntries } from './httproute-map.js';
import { claimMatches } from './httproute-matches.js';
import { attach } from './httproute-parents.js';
import { attempt, describeProblem, reportProblem } from './httproute-problems.js';
import { readRules } from './httproute-rules.js';
import { objectKey } from './instance.js';

const MAX_HOSTNAMES = 16;
// These keep a route within the size limit of an instance and the render time of a review.
const MAX_COMBINATIONS = 1024;
const MAX_PLAN_LENGTH = 200000;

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
  const listeners = new Map(attachments.flatMap((one) => one.listeners).map((one) => [one.id, one]));
  const sites = hostnames ? sitesOf([...listeners.values()]) : [];
  attempt(findings.rejection, () => {
    publishPlan(instance, { rank: rankOf(instance), sites, ...readRules(instance, findings, Boolean(restriction)) });
  });
  if (findings.rejection.length === 0 && !restriction) {
    for (const id of listeners.keys()) instance.shared.publish(`attached ${id}`, objectKey(instance), true);
  }

  const refusals = attachments.flatMap(({ refusal }) => refusal ?? []);
  const problems = [...refusals, ...findings.rejection, ...findings.invalid, ...findings.unresolved];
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
  const combinations = plan.sites.length * plan.rules.reduce((sum, { matches }) => sum + matches.length, 0);
  if (combinations === 0) return;
  if (combinations > MAX_COMBINATIONS) {
    fail('spec', `has ${combinations} combinations of listener, hostname and match`, {
      expected: `at most ${MAX_COMBINATIONS}`,
      fix: 'split the route, or set sectionName in parentRefs',
    });
  }
  if (toJson(plan).length > MAX_PLAN_LENGTH) {
    fail('spec.rules', 'the matches and filters are too large', {
      expected: `at most ${MAX_PLAN_LENGTH} characters, counting the filters of a rule once for each backend`,
      fix: 'split the route',
    });
  }
  checkMapEntries(plan);
  claimMatches(instance, plan);
  instance.shared.publish('plan', objectKey(instance), plan);
}
