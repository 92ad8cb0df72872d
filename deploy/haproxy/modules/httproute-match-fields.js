/** @import { NameValue, RouteMatch, RouteProblem } from './httproute-types.js' */
import { fail, sortBy } from 'rendergate';
import { parseList, parseMapping, quote } from './fields.js';
import { isHeaderValue, readToken } from './httproute-headers.js';
import { parsePath } from './url-paths.js';

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH'];
const MAX_PATH_LENGTH = 1024;
// The frontend compares only the start of a long path. Every path that the CRD allows is within this limit.
const MAX_ENCODED_LENGTH = 3 * MAX_PATH_LENGTH;
const MAX_CONDITIONS = 16;

/**
 * Validates one match and applies the defaults. If it is not supported, adds to `problems` and returns undefined.
 * @param {unknown} given
 * @param {string} field
 * @param {RouteProblem[]} problems
 * @returns {RouteMatch | undefined}
 */
export function readMatch(given, field, problems) {
  const before = problems.length;
  const { path: pathMatch, method = null, headers: headerMatches, queryParams } = parseMapping(given, field);
  const { type, value } = parseMapping(pathMatch, `${field}.path`);
  requireOneOf(type, ['PathPrefix', 'Exact'], `${field}.path.type`, problems);
  requireOneOf(method, METHODS, `${field}.method`, problems);
  const headers = readConditions(headerMatches, `${field}.headers`, true, problems);
  const query = readConditions(queryParams, `${field}.queryParams`, false, problems);
  if (problems.length > before) return undefined;

  const exact = type === 'Exact';
  const path = parsePath(value, `${field}.path.value`);
  if (value?.length > MAX_PATH_LENGTH || path.length > MAX_ENCODED_LENGTH) {
    const expected = `at most ${MAX_PATH_LENGTH} characters, and ${MAX_ENCODED_LENGTH} when percent-encoded`;
    fail(`${field}.path.value`, 'is too long', { value, expected, fix: 'use a shorter PathPrefix' });
  }
  return {
    path: exact || path.endsWith('/') ? path : `${path}/`,
    exact,
    ...(method !== null && { method }),
    ...(headers.length > 0 && { headers }),
    ...(query.length > 0 && { query }),
  };
}

/**
 * @param {any} value Can be left out.
 * @param {string[]} supported
 * @param {string} field
 * @param {RouteProblem[]} problems
 */
function requireOneOf(value, supported, field, problems) {
  if ((value ?? null) === null || supported.includes(value)) return;
  const choices = supported.join(supported.length > 2 ? ', ' : ' or ');
  problems.push({ field, reason: 'UnsupportedValue', message: `${quote(value)} is not supported; use ${choices}` });
}

/**
 * Of several entries with one name, only the first counts.
 * @param {unknown} list
 * @param {string} listField
 * @param {boolean} isHeader
 * @param {RouteProblem[]} problems
 */
function readConditions(list, listField, isHeader, problems) {
  /** @type {Map<string, NameValue>} */
  const conditions = new Map();
  parseList(list, listField, MAX_CONDITIONS, (entry, field) => {
    const { type, name: given, value } = parseMapping(entry, field);
    const token = readToken(given, `${field}.name`);
    const name = isHeader ? token.toLowerCase() : token;
    if (conditions.has(name)) return;
    requireOneOf(type, ['Exact'], `${field}.type`, problems);
    conditions.set(name, { name, value: parseValue(value, `${field}.value`, isHeader) });
  });
  return sortBy([...conditions.values()], ({ name }) => name);
}

/**
 * @param {unknown} value
 * @param {string} field
 * @param {boolean} isHeader
 */
function parseValue(value, field, isHeader) {
  if (typeof value !== 'string' || value === '') {
    fail(field, 'is empty or not a string', { value, fix: 'give the value in quotes' });
  }
  if (isHeader ? !isHeaderValue(value) : !value.isWellFormed()) {
    fail(field, 'contains a line break, a control character or invalid Unicode', { value, fix: 'remove it' });
  }
  // HTTP removes the whitespace around a header value, so with it nothing would match.
  return isHeader ? value.replace(/^[ \t]+|(?<![ \t])[ \t]+$/g, '') : value;
}
