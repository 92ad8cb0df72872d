// The request headers that applications believe because the proxy sets or removes them, and the rules that remove
// clients' copies. The frontends remove those of all routes, and the first rules of a backend those of its policy.
import { type SafeText, text, unique } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';
import type { HeaderChange } from './model.js';
import { join } from './words.js';

/** They describe a connection or a body, so they cannot move from one message to another. */
export const FRAMING_HEADERS = [
  'connection',
  'content-length',
  'expect',
  'host',
  'keep-alive',
  'te',
  'transfer-encoding',
  'upgrade',
];

/** Two regular expressions. `pattern` matches a whole name, and `hint` at least every list that has such a name. */
interface Names {
  pattern: string;
  hint: string;
}

/** The action of a rule, and the ACL that spares most requests its cost. */
export interface Removal {
  action: SafeText;
  acl: SafeText;
}

/** A final hyphen stands for all names that start so. */
const FORWARDED = ['x-forwarded-', 'x-real-ip', 'forwarded'];
const RESERVED = ['ssl-client-', 'x-rendergate-'];
/** It has to survive a pass through the proxy. A client that sends it only restricts its own request. */
const HOP = 'x-rendergate-hop';
/** The rule that changes one of these replaces it only after the proxy and authentication services have read it. */
export const ALWAYS_READ = [
  ...[...FRAMING_HEADERS, HOP, 'authorization', 'cookie', 'accept', 'content-type', 'user-agent', 'origin'],
  ...['access-control-request-method', 'access-control-request-headers', 'x-request-id', 'x-real-ip'],
  ...['x-forwarded-for', 'x-forwarded-host', 'x-forwarded-port', 'x-forwarded-proto'],
  ...['ssl-client-verify', 'ssl-client-subject-dn', 'ssl-client-issuer-dn'],
];
/** What NGINX drops as invalid, by `Policy.headerNames`. */
export const INVALID = {
  hyphens: { pattern: '.*[^a-z0-9-].*', hint: '[^a-z0-9,-]' },
  underscores: { pattern: '.*[^\\w-].*', hint: '[^\\w,-]' },
};
/** PCRE compiles an expression to at most 64 kB. */
const MAX_PATTERN_LENGTH = 4000;
/** HAProxy 3.4 does not cache the results of an ACL with fewer patterns. */
const MIN_CACHED_PATTERNS = 5;

/** For all routes. A trusted proxy keeps its forwarded headers, unless they have a spelling that no proxy writes. */
export function frontendRemovals(extraContext: ExtraContext, fromTrustedProxy: boolean): Removal[] {
  const own = requestIdHeader(extraContext);
  const familyOf = (name: string): Names => spellingsOf(name, name.endsWith('-'));
  const forwarded = FORWARDED.map(familyOf).map((names) =>
    fromTrustedProxy ? { ...INVALID.hyphens, pattern: `(?=${INVALID.hyphens.pattern})${names.pattern}` } : names,
  );
  return removals([...forwarded, ...RESERVED.map(familyOf), ...namesOf(own)], [HOP, ...own]);
}

/** For the operator's changes of all requests. */
export function settingRemovals(changes: HeaderChange[], extraContext: ExtraContext): Removal[] {
  return removals(replacedBy(changes), [...ALWAYS_READ, ...requestIdHeader(extraContext)]);
}

/** del-header runs its expression once for each header. The ACL tests all names in one run. */
export function removals(names: Names[], kept: string[]): Removal[] {
  const groups: Names[][] = [];
  let length = Infinity;
  // A kept name without separators has no other spelling.
  for (const one of names.filter(({ pattern }) => !kept.includes(pattern))) {
    if (length > MAX_PATTERN_LENGTH) {
      groups.push([]);
      length = 0;
    }
    groups.at(-1)?.push(one);
    length += one.pattern.length;
  }
  return groups.map((group) => {
    const pattern = `(?:${group.map((one) => one.pattern).join('|')})$`;
    const matches = new RegExp(`^${pattern}`);
    const exceptions = unique(kept.map((name) => name.toLowerCase()).filter((name) => matches.test(name)));
    const unless = exceptions.map((name) => `(?!${name.replace(/[^\w-]/g, '\\$&')}$)`).join('');
    const hints = cachedPatterns(unique(group.map(({ hint }) => hint)));
    return { action: text`del-header ${`^${unless}${pattern}`} -m reg`, acl: text`{ req.hdr_names -m reg ${hints} }` };
  });
}

/** Clients repeat their lists of header names, so the alternatives become as many patterns as HAProxy's cache needs. */
function cachedPatterns(alternatives: string[]): SafeText {
  const count = alternatives.length < MIN_CACHED_PATTERNS ? 1 : MIN_CACHED_PATTERNS;
  const patternAt = (at: number): string => alternatives.filter((_, index) => index % count === at).join('|');
  const patterns = Array.from({ length: count }, (_, at) => text`${patternAt(at)}`);
  return join(patterns, text` `);
}

/** CGI servers do not tell the separators in a name apart. HAProxy has names in lower case. */
export function spellingsOf(name: string, isPrefix = false): Names {
  const hint = name.toLowerCase().replace(/[\W_]/g, '.');
  const pattern = hint.replace(/\.+/g, ({ length }) => (length > 1 ? `[\\W_]{${length}}` : '[\\W_]'));
  return { pattern: isPrefix ? `${pattern}.*` : pattern, hint };
}

export function namesOf(names: string[]): Names[] {
  return unique(names).map((name) => spellingsOf(name));
}

/** A change that adds a value keeps those of the client. One that only removes X_Name or X_* keeps X-Name. */
export function replacedBy(changes: HeaderChange[]): Names[] {
  const written = new Set(changes.filter(({ action }) => action !== 'del').map(({ name }) => name));
  return changes.flatMap(({ action, name, isPrefix }) => {
    if (action === 'add') return [];
    const { pattern, hint } = spellingsOf(name, isPrefix);
    const keepsHyphens = /[^a-z0-9-]/i.test(name) && !written.has(name);
    return [{ pattern: keepsHyphens ? `(?=${INVALID.hyphens.pattern})${pattern}` : pattern, hint }];
  });
}

export function requestIdHeader({ requestId }: ExtraContext): string[] {
  return requestId?.enabled ? [requestId.header ?? 'x-request-id'] : [];
}

/** The headers that the log formats in any part of a policy read. A log format is an object without properties. */
export function headersIn(part: unknown): string[] {
  if (typeof part !== 'object' || part === null) return [];
  const children = Object.values(part);
  if (children.length > 0) return children.flatMap(headersIn);
  const leaf = part as SafeText;
  return (String(leaf).match(/(?<=req\.fhdr\()[\w-]+/g) ?? []).map((name) => name.toLowerCase());
}
