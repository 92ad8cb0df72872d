// Validates the filters and timeouts of an HTTPRoute rule. templates/httproute-backends.eta writes the result.
/** @import { Fields, Policy, Report, Unsupported } from './httproute-policy-types.js' */
/** @import { Instance } from './types.js' */
import { fail } from 'rendergate';
import { filterSpace } from './buffers.js';
import { isMapping, listOf, parseList, parseMapping, quote } from './fields.js';
import { corsBytes, readCors } from './httproute-cors.js';
import { headerBytes, readHeaderChanges } from './httproute-headers.js';
import { checkPrefixMatches, readHostname, readPathChange, readRedirect } from './httproute-urls.js';

/** @type {Record<string, string>} The supported filters, each with the field that has its settings. */
const FILTERS = {
  CORS: 'cors',
  RequestHeaderModifier: 'requestHeaderModifier',
  RequestRedirect: 'requestRedirect',
  ResponseHeaderModifier: 'responseHeaderModifier',
  URLRewrite: 'urlRewrite',
};
const MAX_FILTERS = 16;
/** @type {Record<string, number>} */
const UNITS = { h: 3600000, m: 60000, s: 1000, ms: 1 };
// HAProxy's timers hold 2^31 milliseconds, a little over 24 days.
const MAX_TIMEOUT = 24 * 24 * 3600000;

/**
 * Fails for a value that cannot be written to the configuration. Returns neither field if there is nothing to apply.
 * @param {Pick<Instance, 'extraContext'>} instance
 * @param {Fields | undefined} rule
 * @param {string} ruleField
 * @param {Fields} [backendRef]
 * @param {string} [refField]
 * @returns {{ policy?: Policy, unsupported?: Unsupported }}
 */
export function readPolicy({ extraContext }, rule, ruleField, backendRef, refField) {
  /** @type {Unsupported[]} */
  const problems = [];
  /** @type {Report} */
  const report = (field, message, reason = 'UnsupportedValue') => void problems.push({ field, reason, message });
  const filters = [...filtersOf(rule, ruleField, report), ...filtersOf(backendRef, refField ?? ruleField, report)];

  /** @type {Policy} */
  const policy = {};
  for (const filter of filters) {
    const { type, field } = filter;
    addFilter(policy, filter, report);
    if (type === 'URLRewrite' && filters.some((other) => other.type === 'RequestRedirect')) {
      report(field, 'cannot be combined with a RequestRedirect', 'IncompatibleFilters');
    }
    if (policy.path?.isPrefix) checkPrefixMatches(listOf(rule?.matches), `${field}.path`, report);
    const [bytes, limit] = [addedBytes(policy), filterSpace(extraContext)];
    if (bytes > limit) report(field, `adds ${bytes} bytes to a message, the limit is ${limit}`);
  }
  const timeout = readTimeout(rule?.timeouts, `${ruleField}.timeouts`);
  if (timeout !== undefined) policy.timeout = timeout;
  for (const name of ['retry', 'sessionPersistence']) {
    if (rule?.[name]) report(`${ruleField}.${name}`, 'is not supported');
  }

  const [unsupported] = problems;
  if (unsupported) return { unsupported };
  return Object.keys(policy).length > 0 ? { policy } : {};
}

/**
 * @param {Fields | undefined} owner A rule or a backendRef.
 * @param {string} ownerField
 * @param {Report} report
 */
function filtersOf(owner, ownerField, report) {
  /** @type {{ type: string, settings: Fields, field: string }[]} */
  const filters = [];
  parseList(owner?.filters, `${ownerField}.filters`, MAX_FILTERS, (filter, field) => {
    const type = filter?.type ?? '';
    const key = typeof type === 'string' && Object.hasOwn(FILTERS, type) ? FILTERS[type] : undefined;
    if (!key) report(field, `has the unsupported type ${quote(type)}`);
    else if (!isMapping(filter[key])) report(field, `has no ${key}`);
    else if (filters.some((other) => other.type === type)) report(field, `repeats ${type}`, 'IncompatibleFilters');
    else filters.push({ type, settings: filter[key], field: `${field}.${key}` });
  });
  return filters;
}

/**
 * @param {Policy} policy
 * @param {{ type: string, settings: Fields, field: string }} filter
 * @param {Report} report
 */
function addFilter(policy, { type, settings, field }, report) {
  if (type === 'RequestHeaderModifier') {
    (policy.requestHeaders ??= []).push(...readHeaderChanges(settings, field, report));
  } else if (type === 'ResponseHeaderModifier') {
    (policy.responseHeaders ??= []).push(...readHeaderChanges(settings, field, report));
  } else if (type === 'CORS') {
    policy.cors = readCors(settings, field);
  } else {
    if (settings.path) policy.path = readPathChange(settings.path, `${field}.path`, report);
    if (type === 'RequestRedirect') {
      policy.redirect = readRedirect(settings, field, report);
    } else if (settings.hostname) {
      const value = readHostname(settings.hostname, `${field}.hostname`);
      (policy.requestHeaders ??= []).push({ action: 'set', name: 'Host', value });
    }
  }
}

/**
 * How much the request or the response can grow, whichever is more.
 * @param {Policy} policy
 */
function addedBytes({ cors, path, requestHeaders = [], responseHeaders = [] }) {
  return Math.max(
    headerBytes(requestHeaders) + (path?.value.length ?? 0),
    headerBytes(responseHeaders) + (cors ? corsBytes(cors) : 0),
  );
}

/**
 * A request that timed out is not retried, so both timeouts cover the same attempt and the shorter one applies.
 * @param {unknown} value
 * @param {string} field
 */
function readTimeout(value, field) {
  const timeouts = parseMapping(value, field);
  const given = ['request', 'backendRequest']
    .filter((name) => (timeouts[name] ?? null) !== null)
    .map((name) => parseDuration(timeouts[name], `${field}.${name}`) || MAX_TIMEOUT);
  return given.length > 0 ? Math.min(...given, MAX_TIMEOUT) : undefined;
}

/**
 * A Gateway API duration, in milliseconds.
 * @param {unknown} value
 * @param {string} field
 */
function parseDuration(value, field) {
  if (typeof value !== 'string' || !/^(\d{1,5}(ms|h|m|s)){1,4}$/.test(value)) {
    fail(field, 'is not a duration', {
      expected: 'whole numbers with the units h, m, s or ms',
      fix: 'use a value such as 500ms or 1m30s, or 0s for no timeout',
    });
  }
  const parts = [...value.matchAll(/(\d+)(\D+)/g)];
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNITS[unit] ?? 0), 0);
}
