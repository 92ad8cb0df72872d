// Words and patterns of HAProxy rules that are too involved to write in a template.
import { fmt, type SafeText, text } from 'rendergate';
import type { Cors, HeaderChange, LogFormat, UrlChange } from './model.js';

const DEFAULT_PORTS = { http: 80, https: 443 };
const WILDCARDS = { label: '[a-z0-9-]{1,63}', labels: '[a-z0-9_.-]+' };

// The spellings of a path element that the frontend treats as equal: it decodes the path, reads a backslash as a slash,
// and drops parameters and empty elements.
const SLASH = '(?:[/\\x5c]|%2f|%5c)';
const OTHER = '(?:[^/\\x5c%]++|%(?!2f|5c))';
const ELEMENT = `(?:${SLASH}(?:(?:;|%3b)${OTHER}*+)?)++${OTHER}++`;
/** In "//?/a/b/c", matches "//?/a/b": the recursion takes one element after the "?" for each slash before it. */
export const COUNTED_ELEMENTS = `^([?]|/(?1)${ELEMENT})`;
/** The stack of PCRE's JIT compiler limits that recursion. */
export const MAX_PREFIX_ELEMENTS = 100;
export const LEADING_SLASHES = `^!${SLASH}++`;

/** The action of a header rule. Interpolation rejects tabs and percent signs, so they are written as escapes. */
export function headerAction({ action, name, value }: HeaderChange): SafeText {
  const nameWord = join(name.split('%').map(fmt), text(['\\x25']));
  return value === undefined ? text`del-header ${nameWord}` : text`${action}-header ${nameWord} ${valueWord(value)}`;
}

function valueWord(value: string | LogFormat): LogFormat {
  if (typeof value !== 'string') return value;
  // An empty word would end the line.
  return value === '' ? text`%[str()]` : join(value.split('\t').map(fmt), text(['\\t']));
}

function join(parts: SafeText[], separator: SafeText): SafeText {
  return parts.reduce((word, part) => text`${word}${separator}${part}`);
}

/** The Location is always absolute, so a path that starts with "//" cannot name another host. */
export function redirectLocation({ scheme, hostname, port }: UrlChange, defaultScheme: 'http' | 'https'): LogFormat {
  const to = scheme ?? defaultScheme;
  const explicit = port && port !== DEFAULT_PORTS[to] ? text`:${port}` : text``;
  const suffix = scheme || port ? explicit : text`%[var(txn.redirect_port)]`;
  return text`${to}://${hostname ?? text`%[var(txn.host)]`}${suffix}%[pathq]`;
}

/** The regular expression for an origin whose host starts with "*". */
export function originPattern(origin: string, wildcard: Cors['wildcard']): string {
  return `^${origin.replace(/[.+]/g, '[$&]').replace('*', WILDCARDS[wildcard])}$`;
}

/** Matches only the cookie that HAProxy inserts, even if the application uses the same name. */
export function cookiePattern(name: string): string {
  return `${name.replaceAll('.', '[.]')}=[0-9a-f]{16}`;
}
