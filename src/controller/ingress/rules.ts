import { isExemptSolver } from '../annotations/defaults.js';
import { fail } from 'rendergate';
import { accessSettings } from '../annotations/access.js';
import type { Settings } from '../annotations/table.js';
import { listOf, quote } from '../common/fields.js';
import { parseHost } from '../common/hostnames.js';
import { type Instance, rejectAccessRule, SAME_IN_NGINX, warn } from '../common/instance.js';
import type { IngressPath } from '../common/kubernetes.js';
import { groupCount, literalPrefix, REGEX_SYNTAX, regexProblem } from '../common/regex.js';
import { isChallengePath, MAX_KEY_LENGTH, parsePath } from '../common/url-paths.js';
import { separateChallenges } from './acme.js';
import { addBackend } from './backends/refs.js';
import { routeKey } from './claims.js';
import { matchOf, parsePathType, pathMatchingOf } from './paths/path-types.js';
import type { BackendRef, IngressInstance, IngressPlan, IngressRules, PathRule } from './types.js';

/**
 * Validates spec.rules and spec.defaultBackend.
 * @param settings `blocked` is set if a restricted path cannot be matched.
 */
export function readRules(instance: IngressInstance, settings: Settings = {}): IngressRules {
  const { rules, defaultBackend = null } = instance.item.spec ?? {};
  const backends: BackendRef[] = [];
  const hosts = new Map<string, PathRule[]>();
  const keys = new Set<string>();
  const matching = pathMatchingOf(instance, settings.nginx);

  const addHost = (host: string) => hosts.getOrInsert(host, []);

  const addRoute = (host: string, given: IngressPath, field: string) => {
    const type = parsePathType(given.pathType, `${field}.pathType`);
    const path = parsePath(given.path, `${field}.path`);
    const backend = addBackend(instance, backends, given.backend, `${field}.backend`);
    if (backend === null) return declareIgnored(instance, `${field}.backend`, field);
    const route: PathRule = { backend, ...matchOf(type, path, matching) };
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
    if (keys.has(key))
      return warn(instance, 'PathGivenTwice', `${host}${path} is listed twice; the first is used`, SAME_IN_NGINX);
    keys.add(key);
    addHost(host).push(route);
  };

  listOf(rules).forEach((rule, i) => {
    const host = (rule?.host ?? '') === '' ? '*' : parseHost(rule?.host, `spec.rules[${i}].host`);
    if (host !== '*') addHost(host);
    listOf(rule?.http?.paths).forEach((given, j) => {
      if (given !== null && typeof given === 'object') addRoute(host, given, `spec.rules[${i}].http.paths[${j}]`);
    });
  });
  const fallback =
    defaultBackend === null ? null : addBackend(instance, backends, defaultBackend, 'spec.defaultBackend');
  if (defaultBackend !== null && fallback === null) declareIgnored(instance, 'spec.defaultBackend');
  const given: IngressRules = {
    backends: settings.nginx ? backends.map((backend) => ({ ...backend, nginx: true })) : backends,
    fallback,
    hosts: [...hosts].map(([host, routes]) => ({ host, routes })),
  };
  const read = separateChallenges(given, () => isExemptSolver(instance, settings.nginx));
  if (settings.appRoot && !settings.canary) addRootRoutes(read);
  return read;
}

function declareIgnored({ traffic }: IngressInstance, field: string, scope = field): void {
  const fix = 'set service.name and service.port';
  traffic.fault({ field, cause: 'names no Service port', fix, scope, omitsRoutes: true });
}

/** app-root applies even if no path of the Ingress covers "/". */
function addRootRoutes({ hosts }: Pick<IngressPlan, 'hosts'>): void {
  for (const { routes } of hosts) {
    if (routes[0] && !routes.some(({ path }) => path === '/'))
      routes.push({ backend: routes[0].backend, exact: true, path: '/' });
  }
}

/**
 * The path as a regular expression, if it can become one. With ingress-nginx compatibility, that depends on the other
 * Ingresses of the host.
 */
function readRegex(instance: IngressInstance, settings: Settings, path: string, field: string): string | undefined {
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
    warn(
      instance,
      'GroupMissing',
      `${missing} in rewrite-target is empty: path ${quote(path)} has no such group`,
      SAME_IN_NGINX,
    );
  }
  return path;
}

export function looksLikePattern(path: string): boolean {
  return /[*?|^]|\.\+|\$$|\[.*\]|\{.*\}|\(.*\)|\\[dws.]/.test(path);
}

export function warnAboutLiteralPath(instance: Pick<Instance, 'renderSubject' | 'event'>, path: string): void {
  warn(
    instance,
    'PathIsLiteral',
    `path ${quote(path)} is matched literally, not as a regular expression`,
    SAME_IN_NGINX,
  );
}
