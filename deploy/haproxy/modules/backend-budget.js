// The rules of an Ingress's backends that other objects add: canaries, and lists of hosts that depend on certificates.
// They share `separateLimit` with the servers. The lengths here are upper bounds of what the snippets write.
/** @import { BackendEntry } from './backends.js' */
/** @import { Instance, Plan } from './types.js' */
import { rejectAccessRule, warn } from './instance.js';

/** Leaves room for at least one server in each backend. */
const MAX_RULES_LENGTH = 620000;

/**
 * Reduces the rules of the entries until they fit, and returns their length.
 * @param {Instance} instance
 * @param {Plan} plan
 * @param {BackendEntry[]} entries
 */
export function fitRules(instance, plan, entries) {
  const length = () => sum(entries, (one) => redirectLength(one) + clientAuthLength(one) + canaryLength(one));
  const needed = length();
  if (needed <= MAX_RULES_LENGTH) return needed;
  entries.forEach((entry, index) => dropUnreachableHosts(plan, entry, index));

  let left = MAX_RULES_LENGTH - sum(entries, clientAuthLength);
  if (left < 0) {
    const fix = 'move some hosts to another Ingress';
    rejectAccessRule(instance, 'spec.rules', 'the rules for client certificates are too large', { fix });
    for (const entry of entries) if (!entry.solver) block(entry);
    left = MAX_RULES_LENGTH;
  }
  if (sum(entries, redirectLength) > left) {
    warn(
      instance,
      'LimitExceeded',
      'too many hosts to list, so those without a certificate are redirected to HTTPS too',
    );
    for (const entry of entries) if (redirectLength(entry) > 0) entry.toHttps = true;
  }
  left -= sum(entries, redirectLength);
  for (const entry of entries) {
    if (canaryLength(entry) > left) {
      warn(
        instance,
        'LimitExceeded',
        `too many paths lead to ${entry.target.service}, so their canaries get no requests`,
      );
      entry.canaries = [];
      if (!rewrites(entry.settings)) entry.routes = [];
    }
    left -= canaryLength(entry);
  }
  return length();
}

/**
 * Whether a backend has rules for each of its routes even without a canary.
 * @param {BackendEntry['settings']} settings
 */
export function rewrites({ rewriteTarget, forwardedPrefix }) {
  return Boolean(rewriteTarget || forwardedPrefix?.includes('$'));
}

/**
 * Otherwise every backend lists all hosts, so that moving a path between backends needs no reload.
 * @param {Plan} plan
 * @param {BackendEntry} entry
 * @param {number} index
 */
function dropUnreachableHosts({ fallback, hosts }, entry, index) {
  if (fallback === index) return;
  const unreachable = new Set(
    hosts.filter(({ routes }) => !routes.some(({ backend }) => backend === index)).map(({ host }) => host),
  );
  if (entry.toHttps !== true) entry.toHttps = entry.toHttps.filter((host) => !unreachable.has(host));
  entry.clientAuth = entry.clientAuth
    .filter(({ site }) => site === undefined || !unreachable.has(site))
    .map((rule) => ({ ...rule, hosts: rule.hosts.filter((host) => host.startsWith('*') || !unreachable.has(host)) }));
}

/** @param {BackendEntry} entry */
function block(entry) {
  Object.assign(entry, { settings: { ...entry.settings, blocked: true }, servers: [] });
  Object.assign(entry, { canaries: [], clientAuth: [], routes: [], toHttps: [] });
}

/** @param {BackendEntry} entry */
function redirectLength({ toHttps }) {
  return toHttps === true ? 0 : sum(toHttps, (host) => host.length + 50);
}

/** @param {BackendEntry} entry */
function clientAuthLength({ clientAuth, solver }) {
  return sum(solver ? [] : clientAuth, ({ hosts, excluded, site, errorPage, subject }) => {
    const values = (site?.length ?? 0) + 2 * (errorPage?.length ?? 0) + (subject?.length ?? 0);
    return 2200 + values + sum([...hosts, ...excluded], (host) => host.length + (host.startsWith('*') ? 80 : 60));
  });
}

/**
 * With a canary, the whole snippet backend-rewrite counts.
 * @param {BackendEntry} entry
 */
function canaryLength({ canaries, routes, settings }) {
  if (canaries.length === 0) return 0;
  const targets = (settings.rewriteTarget?.length ?? 0) + (settings.forwardedPrefix?.length ?? 0);
  const perRoute = sum(routes, ({ host, pattern }) => {
    const rewrite = rewrites(settings) ? 1200 + 5 * pattern.length + 2 * targets : 0;
    return 200 + host.length + pattern.length + rewrite;
  });
  const perCanary = sum(canaries, ({ header, value, pattern, cookie, protocol }) => {
    return 1600 + 2 * [header, value, pattern, cookie].join('').length + String(protocol).length;
  });
  return perRoute + perCanary;
}

/**
 * @template T
 * @param {readonly T[]} list
 * @param {(entry: T) => number} lengthOf
 */
function sum(list, lengthOf) {
  return list.reduce((total, entry) => total + lengthOf(entry), 0);
}
