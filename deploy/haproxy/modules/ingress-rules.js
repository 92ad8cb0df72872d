/** @import { Settings } from './annotations.js' */
/** @import { IngressBackend } from './ingress-backends.js' */
/** @import { Backend, Instance, Plan, Route } from './types.js' */
import { fail } from 'rendergate';
import { isChallengePath, separateChallenges } from './acme.js';
import { ANNOTATIONS } from './annotation-table.js';
import { routeKey } from './claims.js';
import { listOf, quote } from './fields.js';
import { parseHost } from './hostnames.js';
import { addBackend } from './ingress-backends.js';
import { checkIngressSize } from './ingress-limits.js';
import { rejectAccessRule, warn } from './instance.js';
import { groupCount, literalPrefix, REGEX_SYNTAX, regexProblem } from './regex.js';
import { MAX_KEY_LENGTH, parsePath } from './url-paths.js';

/**
 * Validates spec.rules and spec.defaultBackend.
 * @param {Instance} instance
 * @param {Settings} settings `blocked` is set if a restricted path cannot be matched, or the source ranges do not fit.
 * @returns {Pick<Plan, 'backends' | 'challenges' | 'fallback' | 'hosts'>}
 */
export function readRules(instance, settings = {}) {
  const { rules, defaultBackend = null } = instance.item.spec ?? {};
  /** @type {Backend[]} */
  const backends = [];
  /** @type {Map<string, Route[]>} */
  const hosts = new Map();
  const keys = new Set();

  /** @param {string} host */
  const addHost = (host) => {
    const routes = hosts.get(host) ?? [];
    hosts.set(host, routes);
    return routes;
  };

  /**
   * @param {string} host
   * @param {{ path?: unknown, pathType?: unknown, backend?: IngressBackend }} given
   * @param {string} field
   */
  const addRoute = (host, given, field) => {
    const exact = parsePathType(given.pathType, `${field}.pathType`) === 'Exact';
    const path = parsePath(given.path, `${field}.path`);
    const backend = addBackend(instance, backends, given.backend, `${field}.backend`);
    if (backend === null) return;
    // A prefix ends in "/" so that it matches whole path elements.
    /** @type {Route} */
    const route = { backend, exact, path: exact || path.endsWith('/') ? path : `${path}/` };
    const regex = readRegex(instance, settings, String(given.path || '/'), `${field}.path`);
    if (regex !== undefined) route.regex = regex;
    const key = routeKey(host, route);
    if (key.length > MAX_KEY_LENGTH) {
      fail(`${field}.path`, `is too long: host and path have ${key.length} characters after percent-encoding`, {
        value: given.path,
        expected: `at most ${MAX_KEY_LENGTH} characters`,
        fix: 'use a shorter path with pathType Prefix',
      });
    }
    if (keys.has(key)) return warn(instance, 'PathGivenTwice', `${host}${path} is listed twice; the first is used`);
    keys.add(key);
    addHost(host).push(route);
  };

  listOf(rules).forEach((rule, i) => {
    const host = (rule?.host ?? '') === '' ? '*' : parseHost(rule.host, `spec.rules[${i}].host`);
    if (host !== '*') addHost(host);
    listOf(rule?.http?.paths).forEach((given, j) => {
      if (given !== null && typeof given === 'object') addRoute(host, given, `spec.rules[${i}].http.paths[${j}]`);
    });
  });
  const read = separateChallenges({
    backends,
    fallback: defaultBackend === null ? null : addBackend(instance, backends, defaultBackend, 'spec.defaultBackend'),
    hosts: [...hosts].map(([host, routes]) => ({ host, routes })),
  });
  if (settings.appRoot && !settings.canary) addRootRoutes(read);
  checkIngressSize(instance, settings, read);
  return read;
}

/**
 * app-root applies even if no path of the Ingress covers "/".
 * @param {Pick<Plan, 'hosts'>} rules
 */
function addRootRoutes({ hosts }) {
  for (const { routes } of hosts) {
    if (routes[0] && !routes.some(({ path }) => path === '/'))
      routes.push({ backend: routes[0].backend, exact: true, path: '/' });
  }
}

/**
 * The path as a regular expression, if it can become one. With ingress-nginx compatibility, that depends on the other
 * Ingresses of the host.
 * @param {Instance} instance
 * @param {Settings} settings
 * @param {string} path
 * @param {string} field
 */
function readRegex(instance, settings, path, field) {
  const { useRegex, rewriteTarget, nginx, canary } = settings;
  if (canary) return undefined;
  if (!useRegex && !rewriteTarget) {
    if (nginx && !regexProblem(path)) return path;
    if (looksLikePattern(path)) warnAboutLiteralPath(instance, path);
    return undefined;
  }
  const problem = regexProblem(path);
  if (problem) {
    const fix = 'correct the expression, or put a backslash before a character that is meant literally';
    const details = { value: path, expected: REGEX_SYNTAX, fix };
    const restricts = accessSettings(settings).length > 0;
    if (!restricts && !settings.blocked) fail(field, `the regular expression ${problem}`, details);
    rejectAccessRule(instance, field, `the regular expression ${problem}`, details);
    // A stored Ingress refuses all that the path may match. Empty groups keep its place in the order by length.
    settings.blocked = true;
    const prefix = literalPrefix(path);
    return prefix + '(?:)'.repeat(Math.ceil((path.length - prefix.length) / 4));
  }
  const missing = rewriteTarget?.match(/\$\d/g)?.find((group) => Number(group[1]) > groupCount(path));
  if (missing && !isChallengePath(path)) {
    warn(instance, 'GroupMissing', `${missing} in rewrite-target is empty: path ${quote(path)} has no such group`);
  }
  return path;
}

/**
 * The keys of the settings that restrict access.
 * @param {Settings} settings
 */
export function accessSettings(settings) {
  return Object.entries(ANNOTATIONS).flatMap(([key, row]) => ('access' in row && key in settings ? [key] : []));
}

/** @param {string} path */
export function looksLikePattern(path) {
  return /[*?|^]|\.\+|\$$|\[.*\]|\{.*\}|\(.*\)|\\[dws.]/.test(path);
}

/**
 * @param {Pick<Instance, 'renderSubject' | 'event'>} instance
 * @param {string} path
 */
export function warnAboutLiteralPath(instance, path) {
  warn(instance, 'PathIsLiteral', `path ${quote(path)} is matched literally, not as a regular expression`);
}

/**
 * @param {unknown} value
 * @param {string} field
 */
function parsePathType(value, field) {
  const type = value ?? 'ImplementationSpecific';
  if (type === 'Exact' || type === 'Prefix' || type === 'ImplementationSpecific') return type;
  return fail(field, 'is not a supported path type', {
    value,
    expected: 'Exact, Prefix or ImplementationSpecific',
    fix: 'use Prefix to match the path and everything below it',
  });
}
