/** @import { IngressBackend } from './ingress-backends.js' */
/** @import { Backend, Instance, Plan, Route } from './types.js' */
import { fail, pathKey } from 'rendergate';
import { routeKey } from './claims.js';
import { hasControlCharacter, listOf, quote } from './fields.js';
import { parseHost } from './hostnames.js';
import { addBackend } from './ingress-backends.js';
import { warn } from './instance.js';

// HAProxy's prefix tree counts bits in a 16-bit number: two keys that share 4,096 bytes make it lose other tenants'
// keys. It also splits a map line that exceeds its 16 kB buffer, and the second part could claim a host.
const MAX_KEY_LENGTH = 2000;

/**
 * Validates spec.rules and spec.defaultBackend.
 * @param {Instance} instance
 * @returns {Pick<Plan, 'backends' | 'fallback' | 'hosts'>}
 */
export function readRules(instance) {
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
    const path = parsePath(instance, given.path, `${field}.path`);
    const backend = addBackend(instance, backends, given.backend, `${field}.backend`);
    if (backend === null) return;
    // A prefix ends in "/" so that it matches whole path elements.
    const route = { backend, exact, path: exact || path.endsWith('/') ? path : `${path}/` };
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
  return {
    backends,
    fallback: defaultBackend === null ? null : addBackend(instance, backends, defaultBackend, 'spec.defaultBackend'),
    hosts: [...hosts].map(([host, routes]) => ({ host, routes })),
  };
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

/**
 * @param {Instance} instance
 * @param {unknown} value
 * @param {string} field
 */
function parsePath(instance, value, field) {
  if ((value ?? '') === '') return '/';
  const expected = 'an absolute URL path, such as /api';
  if (typeof value !== 'string' || !value.startsWith('/')) {
    fail(field, 'does not start with "/"', { value, expected, fix: 'add a leading "/"' });
  }
  if (hasControlCharacter(value) || !value.isWellFormed()) {
    const fix = 'remove or percent-encode the character';
    fail(field, 'contains a line break, a control character or invalid Unicode', { value, expected, fix });
  }
  if (/\.[*+]|\$$/.test(value)) {
    warn(instance, 'PathIsLiteral', `path ${quote(value)} is matched literally, not as a regular expression`);
  }
  return pathKey(value);
}
