// Translates rewrite-target, x-forwarded-prefix and path-rewrite.
import type { Settings } from '../annotations/read.js';
import type { Capture, CaptureTarget, HeaderChange, Rewrite } from '../backend/model.js';
import { groupCount, MATCH_LIMIT, regexGroup } from '../common/regex.js';
import type { RoutePattern } from './route-patterns.js';

/** Whether the backend needs the groups of the path that a request has matched. */
export function usesCaptures({ rewriteTarget, forwardedPrefix }: Settings): boolean {
  return Boolean(rewriteTarget || forwardedPrefix?.includes('$'));
}

export function rewritesOf(
  settings: Settings,
  routes: Pick<RoutePattern, 'regex'>[],
): { rewrites: Rewrite[]; requestHeaders: HeaderChange[] } {
  const rewrites: Rewrite[] = [];
  const requestHeaders: HeaderChange[] = [];
  const forwardedPrefix = settings.forwardedPrefix && (settings.forwardedPrefix.replace(/\$\d/g, '') || '/');
  const captures = usesCaptures(settings)
    ? routes.flatMap(({ regex }, path) => (regex === undefined ? [] : [captureOf(settings, regex, path)]))
    : [];
  if (captures.length > 0) rewrites.push({ type: 'captures', forwardedPrefix, captures });
  else if (forwardedPrefix) requestHeaders.push({ action: 'set', name: 'X-Forwarded-Prefix', value: forwardedPrefix });
  if (settings.pathRewrite) rewrites.push({ type: 'regex', ...settings.pathRewrite });
  return { rewrites, requestHeaders };
}

function captureOf({ rewriteTarget, forwardedPrefix }: Settings, regex: string, path: number): Capture {
  return {
    path,
    pattern: `${MATCH_LIMIT}(?i)^${regexGroup(regex, true)}.*`,
    forwardedPrefix: forwardedPrefix?.includes('$') ? replacementOf(forwardedPrefix, regex) : undefined,
    target: rewriteTarget && rewriteTarget !== regex ? captureTarget(rewriteTarget, regex) : undefined,
  };
}

/** As in NGINX, a URL is a redirect, and a final "?" drops the request's query. */
function captureTarget(target: string, regex: string): CaptureTarget {
  const [, origin, path = '', query] = /^(https?:\/\/[^/]+)?([^?]*)(?:\?(.*?))?\??$/.exec(target) ?? [];
  const replacement = replacementOf(`${path.startsWith('/') ? '' : '/'}${path}${query ? `?${query}` : ''}`, regex);
  return { replacement, setsQuery: Boolean(query), dropsQuery: target.endsWith('?'), origin };
}

/** A group that the path does not have is empty. */
function replacementOf(template: string, regex: string): string {
  return template.replace(/\$(\d)/g, (_, group: string) => (+group <= groupCount(regex) ? `\\${group}` : '')) || '/';
}
