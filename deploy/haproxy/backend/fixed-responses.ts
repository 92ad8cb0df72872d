// Requests that the proxy answers itself: denied paths, fixed texts and redirects.
import type { AccessRule, TrafficAction } from 'rendergate';
import { regexGroup } from '../common/regex.js';
import type { LogFormat } from './model.js';

/** In place of a status: closes the connection without a response. */
export const CLOSE_CONNECTION = 0;

export interface FixedResponse {
  status: number;
  body?: LogFormat | undefined;
  contentType?: string | undefined;
  location?: LogFormat | undefined;
  /** Without it, every path matches. */
  path?: PathMatch | undefined;
  except?: PathMatch[] | undefined;
  /** Without it, every host matches. */
  hosts?: string[] | undefined;
}

/** `prefix` compares text, and `elements` whole path elements. Only the value of `regex` is not percent-encoded. */
export interface PathMatch {
  type: 'exact' | 'prefix' | 'elements' | 'regex';
  value: string;
  ignoresCase?: boolean;
}

export function isRefusal({ status }: { status: number }): boolean {
  return status >= 400 || status === CLOSE_CONNECTION;
}

/** Whether the backend forwards no request. */
export function answersEverything(responses: FixedResponse[] = []): boolean {
  return responses.some(({ path, hosts }) => !path && !hosts);
}

/** For the decoded path. */
export function literalPattern({ type, value }: PathMatch): string {
  const escaped = value.replaceAll('.', '\\.').replaceAll('%', '\\x');
  if (type === 'elements') return `^${escaped.replace(/\/$/, '')}(?:/|\\z)`;
  return `^${escaped}${type === 'exact' ? '\\z' : ''}`;
}

/**
 * Matches the decoded paths in which the expression finds nothing. A client can make an expression exceed the match
 * limit, which HAProxy takes as "no match". With the test inverted, that cannot open a denied path.
 */
export function mismatchPattern({ value, ignoresCase }: PathMatch): string {
  // A leading ".*" changes no result, but would take quadratic time.
  const source = value.replace(/^\^?(?:\.\*|\(\.\*\))(?![?*+{])/, '');
  const isAnchored = source.startsWith('^') && !source.includes('|');
  return `(*LIMIT_MATCH=20000)(?s${ignoresCase ? 'i' : ''})^(?!${isAnchored ? '' : '.*?'}${regexGroup(source)})`;
}

export function pathTitle({ type, value }: PathMatch): string {
  return { exact: value, prefix: `${value}*`, elements: value, regex: `the expression ${value}` }[type];
}

export function deniedPathRules(responses: FixedResponse[] = []): AccessRule[] {
  return responses.flatMap((response) => {
    const { path, status, hosts } = response;
    if (!path || !isRefusal(response)) return [];
    return [{ type: `denial of ${pathTitle(path)}`, status: status || undefined, hosts }];
  });
}

/** `explain --url` runs `except` without a match limit, so a tenant's expression is only described. */
export function fixedResponseActions(responses: FixedResponse[] = []): TrafficAction[] {
  return responses.map(({ status, path, except = [], hosts }) => {
    const answer = status === CLOSE_CONNECTION ? 'closed connection' : `fixed ${status} response`;
    const action = { description: path ? `${answer} for ${pathTitle(path)}` : answer, hosts };
    if (path?.type === 'regex') return action;
    const skipped = path && [`(?!${targetPattern(path)})`, ...except.map(targetPattern)];
    return { ...action, status: status || 444, except: skipped && `^\\S+ (?:${skipped.join('|')})` };
  });
}

/** For the path and query of a request, in JavaScript's syntax. */
function targetPattern({ type, value }: PathMatch): string {
  const escaped = value.replaceAll('.', '[.]');
  if (type === 'elements') return `${escaped.replace(/\/$/, '')}(?:[/?]|$)`;
  return type === 'exact' ? `${escaped}(?:[?]|$)` : escaped;
}
