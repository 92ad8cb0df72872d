import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { PATH_MODIFIER, pathRewriteOf, readUrlRewrite } from './filter.js';
import { rewritesOf } from './policy.js';
import { rewriteActions } from './traffic.js';

/** Finds the path by which a request came. Rewrites and canaries need it. */
export const MATCHED_PATH = {
  rules: ({ paths, canaries }) =>
    paths?.length ? [{ snippet: 'backend-paths', args: { paths }, isSeparate: Boolean(canaries?.length) }] : undefined,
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
  rules: ({ rewrites, canaries }) =>
    rewrites?.map((args) => ({ snippet: 'backend-rewrite', args, isSeparate: Boolean(canaries?.length) })),
  actions: ({ rewrites }) => rewrites?.flatMap(rewriteActions),
} satisfies Feature;
