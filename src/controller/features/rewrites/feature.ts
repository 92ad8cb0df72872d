import { text } from 'rendergate';
import type { Policy, Rule } from '../../backend/model.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { PATH_MODIFIER, pathRewriteOf, readUrlRewrite } from './filter.js';
import { rewritesOf } from './policy.js';
import { rewriteActions } from './traffic.js';

/** The rewrites of snippets run among the fixed responses. They leave their result in a variable until access is granted. */
function snippetTarget({ fixedResponses }: Policy, relocates: boolean): Rule[] {
  if (!fixedResponses?.some(({ newPath }) => newPath?.relocates === relocates)) return [];
  const target = relocates ? text`var(txn.relocated_target)` : text`var(txn.final_target)`;
  return [{ request: text`set-pathq %[${target}] if { ${target} -m found }` }];
}

/** Finds the path by which a request came. Rewrites need it. */
export const MATCHED_PATH = {
  rules(policy) {
    const { paths } = policy;
    const rules = snippetTarget(policy, true);
    if (paths?.length) rules.push({ snippet: 'backend-paths', args: { paths } });
    return rules;
  },
  isAccessNeutral: true,
} satisfies Feature;

export const REWRITES = {
  annotations: ANNOTATIONS,
  filters: {
    URLRewrite: {
      key: 'urlRewrite',
      knownFields: { hostname: true, path: PATH_MODIFIER },
      access: false,
      read: readUrlRewrite,
    },
  },
  backendPolicy: (settings: Settings, { routes }) =>
    settings.rewriteTarget || settings.forwardedPrefix || settings.pathRewrite
      ? rewritesOf(settings, routes)
      : undefined,
  filterPolicy: ({ path, redirect }) => (path && !redirect ? { rewrites: [pathRewriteOf(path)] } : undefined),
  addedBytes: ({ path }) => path && { request: path.value.length },
  origin: 'rewrite-target, path-rewrite, URLRewrite',
  reason: 'rewrite',
  rules(policy) {
    const { rewrites = [] } = policy;
    // In NGINX, `break` skips rewrite-target.
    return [...rewrites.map((args): Rule => ({ snippet: 'backend-rewrite', args })), ...snippetTarget(policy, false)];
  },
  actions: ({ rewrites, isUnrouted }) => rewrites?.flatMap((rewrite) => rewriteActions(rewrite, isUnrouted)),
  answersAll: ({ rewrites = [], isUnrouted }) =>
    isUnrouted && rewrites.some((one) => one.type === 'captures' && one.captures.some(({ redirect }) => redirect)),
} satisfies Feature;
