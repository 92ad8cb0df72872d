// The rules of an Ingress's backends that other objects add: canaries, and lists of hosts that depend on certificates.
// They share `separateLimit` with the servers. The lengths here are upper bounds of what the snippets write.
import { rejectAccessRule, warn } from '../common/instance.js';
import { usesCaptures } from '../features/rewrites/policy.js';
import { isRedirectTarget } from '../features/rewrites/rewrite-target.js';
import type { BackendDraft } from './backend-draft.js';
import type { IngressInstance, IngressPlan } from './types.js';

/** Leaves room for at least one server in each backend. */
const MAX_RULES_LENGTH = 620000;

/** Reduces the rules of the drafts until they fit, and returns their length. */
export function fitRules(instance: IngressInstance, plan: IngressPlan, drafts: BackendDraft[]): number {
  const length = () => sum(drafts, (one) => redirectLength(one) + clientAuthLength(one) + canaryLength(one));
  const needed = length();
  if (needed <= MAX_RULES_LENGTH) return needed;
  drafts.forEach((draft, index) => dropUnreachableHosts(plan, draft, index));

  let left = MAX_RULES_LENGTH - sum(drafts, clientAuthLength);
  if (left < 0) {
    const fix = 'move some hosts to another Ingress';
    rejectAccessRule(instance, 'spec.rules', 'the rules for client certificates are too large', { fix });
    for (const draft of drafts) if (!draft.solver) block(draft);
    left = MAX_RULES_LENGTH;
  }
  if (sum(drafts, redirectLength) > left) {
    warn(
      instance,
      'LimitExceeded',
      'too many hosts to list, so those without a certificate are redirected to HTTPS too',
    );
    for (const draft of drafts) if (redirectLength(draft) > 0) draft.toHttps = true;
  }
  left -= sum(drafts, redirectLength);
  for (const draft of drafts) {
    if (canaryLength(draft) > left) {
      warn(
        instance,
        'LimitExceeded',
        `too many paths lead to ${draft.upstream.target.service}, so their canaries get no requests`,
      );
      draft.canaries = [];
      if (!usesCaptures(draft.settings)) draft.routes = [];
    }
    left -= canaryLength(draft);
  }
  return length();
}

/** Otherwise every backend lists all hosts, so that moving a path between backends needs no reload. */
function dropUnreachableHosts({ fallback, hosts }: IngressPlan, draft: BackendDraft, index: number): void {
  if (fallback === index) return;
  const unreachable = new Set(
    hosts.filter(({ routes }) => !routes.some(({ backend }) => backend === index)).map(({ host }) => host),
  );
  if (draft.toHttps !== true) draft.toHttps = draft.toHttps.filter((host) => !unreachable.has(host));
  draft.clientAuth = draft.clientAuth
    .filter(({ site }) => site === undefined || !unreachable.has(site))
    .map((rule) => ({ ...rule, hosts: rule.hosts.filter((host) => host.startsWith('*') || !unreachable.has(host)) }));
}

function block(draft: BackendDraft): void {
  draft.settings = { ...draft.settings, blocked: true };
  draft.upstream.servers = [];
  Object.assign(draft, { canaries: [], clientAuth: [], routes: [], toHttps: [] });
}

function redirectLength({ toHttps }: BackendDraft): number {
  return toHttps === true ? 0 : sum(toHttps, (host) => host.length + 50);
}

function clientAuthLength({ clientAuth }: BackendDraft): number {
  return sum(clientAuth, ({ hosts, excluded, site, errorPage, subject }) => {
    const values = (site?.length ?? 0) + 2 * (errorPage?.length ?? 0) + (subject?.length ?? 0);
    return 2200 + values + sum([...hosts, ...excluded], (host) => host.length + (host.startsWith('*') ? 80 : 60));
  });
}

/** With a canary, the paths and rewrites count too. */
function canaryLength({ canaries, routes, settings }: BackendDraft): number {
  if (canaries.length === 0) return 0;
  const { rewriteTarget = '', forwardedPrefix = '' } = settings;
  // In a redirect, each variable and group becomes a sample expression.
  const samples = isRedirectTarget(rewriteTarget) ? 40 * rewriteTarget.split('$').length : 0;
  const targets = rewriteTarget.length + forwardedPrefix.length + samples;
  const perRoute = sum(routes, ({ host, pattern }) => {
    const rewrite = usesCaptures(settings) ? 1320 + 5 * pattern.length + 2 * targets : 0;
    return 200 + host.length + pattern.length + rewrite;
  });
  const perCanary = sum(canaries, ({ header, value, pattern, cookie, upstream }) => {
    return 1600 + 2 * [header, value, pattern, cookie].join('').length + String(upstream.options).length;
  });
  return perRoute + perCanary;
}

function sum<T>(list: readonly T[], lengthOf: (entry: T) => number): number {
  return list.reduce((total, entry) => total + lengthOf(entry), 0);
}
