/** @import { RouteBackend, RouteFindings, RouteMatch, RoutePlan, RouteProblem } from './httproute-types.js' */
/** @import { Instance } from './types.js' */
import { sortBy } from 'rendergate';
import { listOf, parseList, parseMapping, quote } from './fields.js';
import { namedService, parseWeight, resolveBackendRef, routeBackend } from './httproute-backend-refs.js';
import { MAX_TARGETS } from './httproute-map.js';
import { readMatch } from './httproute-match-fields.js';
import { readPolicy } from './httproute-policy.js';
import { attempt } from './httproute-problems.js';
import { warn } from './instance.js';

/** @typedef {{ backend: RouteBackend, weight: number, ifResolved?: RouteBackend }} Share */
/** @typedef {Pick<RoutePlan, 'rules' | 'backends'>} Rules */
/** @typedef {{ field: string, label: string, matches: RouteMatch[], shares: Share[], problems: RouteProblem[] }} Rule */

// The limits of the CRD.
const MAX_RULES = 16;
const MAX_MATCHES = 64;
// Filters that may restrict access.
export const ACCESS_FILTERS = ['ExtensionRef', 'ExternalAuth'];

/**
 * Validates spec.rules. The supported matches of an invalid rule answer 500, so that their requests do not reach a
 * backend through a broader rule that lacks its filters.
 * @param {Instance} instance
 * @param {RouteFindings} findings
 * @param {boolean} blocked Whether all matches answer 403.
 * @returns {Rules & { ifResolved?: Rules }} `ifResolved` is the result once every missing Service and grant exists.
 */
export function readRules(instance, findings, blocked = false) {
  const given = orDefault(instance.item.spec.rules);
  const rules = parseList(given, 'spec.rules', MAX_RULES, (rule, field) => readRule(instance, rule, field, findings));
  warnAboutRepeatedNames(instance, listOf(given));
  const invalid = rules.filter(({ problems }) => problems.length > 0);
  findings.dropped = invalid.map(({ label }) => label);
  findings.invalid = invalid.flatMap(({ problems }) => problems);
  if (invalid.length === rules.length) findings.rejection.push(...findings.invalid);

  const refused = [
    { backend: routeBackend(instance.renderSubject, undefined, blocked ? { blocked } : undefined), weight: 1 },
  ];
  for (const rule of blocked || findings.rejection.length > 0 ? rules : invalid) rule.shares = refused;
  const served = rules.filter(({ matches }) => matches.length > 0);
  if (!served.some(({ shares }) => shares.some(({ ifResolved }) => ifResolved))) return indexBackends(served);
  const resolved = served.map((rule) => ({
    ...rule,
    shares: rule.shares.map(({ backend, weight, ifResolved }) => ({ backend: ifResolved ?? backend, weight })),
  }));
  return { ...indexBackends(served), ifResolved: indexBackends(resolved) };
}

/**
 * A route without rules, like a rule without matches, has one entry with all defaults.
 * @param {unknown} list
 */
function orDefault(list) {
  return Array.isArray(list) && list.length === 0 ? [{}] : (list ?? [{}]);
}

/**
 * @param {Instance} instance
 * @param {unknown} given
 * @param {string} field
 * @param {RouteFindings} findings
 * @returns {Rule}
 */
function readRule(instance, given, field, { rejection, unresolved }) {
  const rule = parseMapping(given, field);
  /** @type {RouteProblem[]} */
  const problems = [];
  const matches = parseList(orDefault(rule.matches), `${field}.matches`, MAX_MATCHES, (match, matchField) =>
    attempt(problems, () => readMatch(match, matchField, problems)),
  );
  warnAboutPathParameters(instance, listOf(rule.matches), field);
  const filterTypes = [rule, ...listOf(rule.backendRefs)]
    .flatMap((one) => listOf(one?.filters))
    .map((one) => one?.type);
  if (matches.includes(undefined) && filterTypes.some((type) => ACCESS_FILTERS.includes(type))) {
    const message = 'may restrict access but cannot be matched, so all rules answer 500; correct its matches';
    rejection.push({ field, reason: 'UnsupportedValue', message });
  }
  if (filterTypes.includes('ExtensionRef')) {
    unresolved.push({
      field,
      reason: 'InvalidKind',
      message: 'no kind of extensionRef is supported; remove the filter',
    });
  }
  return {
    field,
    label: typeof rule.name === 'string' ? quote(rule.name) : field,
    matches: matches.filter((match) => match !== undefined),
    shares: attempt(problems, () => readShares(instance, rule, field, problems, unresolved)) ?? [],
    problems,
  };
}

/**
 * @param {Instance} instance
 * @param {Record<string, any>} rule
 * @param {string} ruleField
 * @param {RouteProblem[]} problems
 * @param {RouteProblem[]} unresolved
 * @returns {Share[]}
 */
function readShares(instance, rule, ruleField, problems, unresolved) {
  /** @param {ReturnType<typeof readPolicy>} result */
  const supported = ({ policy, unsupported }) => {
    if (unsupported)
      problems.push({ ...unsupported, message: `${unsupported.message} (HTTP 500); change or remove it` });
    return policy;
  };
  const rulePolicy = supported(readPolicy(instance, rule, ruleField));
  const shares = parseList(rule.backendRefs, `${ruleField}.backendRefs`, MAX_TARGETS, (given, field) => {
    const ref = parseMapping(given, field);
    const service = resolveBackendRef(instance, ref, field, unresolved);
    const policy = 'filters' in ref ? supported(readPolicy(instance, rule, ruleField, ref, field)) : rulePolicy;
    const weight = parseWeight(ref.weight, `${field}.weight`);
    const backend = routeBackend(instance.renderSubject, service, policy);
    const missing = service ? undefined : namedService(instance.renderSubject, ref);
    return { backend, weight, ...(missing && { ifResolved: routeBackend(instance.renderSubject, missing, policy) }) };
  });
  if (shares.some(({ weight }) => weight > 0)) return shares;
  if (!rulePolicy?.redirect && problems.length === 0) {
    warn(instance, 'NoBackend', `${ruleField}.backendRefs: no backend (HTTP 500); add one with a weight above 0`);
  }
  return [...shares, { backend: routeBackend(instance.renderSubject, undefined, rulePolicy), weight: 1 }];
}

/**
 * @param {Instance} instance
 * @param {({ name?: unknown } | null)[]} rules
 */
function warnAboutRepeatedNames(instance, rules) {
  const names = rules.map((rule) => rule?.name);
  names.forEach((name, index) => {
    if (!name || names.indexOf(name) === index) return;
    warn(instance, 'RuleNameRepeated', `spec.rules[${index}].name: ${quote(name)} is not unique; rename the rule`);
  });
}

/**
 * Paths are compared without their parameters, so such a match is broader than it looks.
 * @param {Instance} instance
 * @param {({ path?: { value?: unknown } } | null)[]} matches
 * @param {string} ruleField
 */
function warnAboutPathParameters(instance, matches, ruleField) {
  const index = matches.findIndex((match) => typeof match?.path?.value === 'string' && /;|%3b/i.test(match.path.value));
  if (index === -1) return;
  const field = `${ruleField}.matches[${index}].path.value`;
  warn(instance, 'PathParameterIgnored', `${field}: the text from ";" to the next "/" is ignored; remove it`);
}

/**
 * Lists each backend once. One with the weight 0 stays in the list, so that raising the weight needs no reload.
 * @param {Rule[]} rules
 */
function indexBackends(rules) {
  const byName = new Map(rules.flatMap(({ shares }) => shares).map(({ backend }) => [backend.name, backend]));
  const backends = sortBy([...byName.values()], ({ name }) => name);
  /** @param {Share[]} shares */
  const targetsOf = (shares) =>
    backends.flatMap(({ name }, backend) => {
      const weight = shares.reduce((sum, share) => sum + (share.backend.name === name ? share.weight : 0), 0);
      return weight > 0 ? [{ backend, weight }] : [];
    });
  return {
    backends,
    rules: rules.map(({ field, matches, shares }) => ({ field, matches, targets: targetsOf(shares) })),
  };
}
