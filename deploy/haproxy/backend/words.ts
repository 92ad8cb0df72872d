// Words and patterns of HAProxy rules that are too involved to write in a template.
import { fmt, type SafeText, sha256, text } from 'rendergate';
import { readsVerifiedHeader } from './trusted-headers.js';
import type { Cors, HeaderChange, LogFormat, Policy, UrlChange } from './model.js';

const DEFAULT_PORTS = { http: 80, https: 443 };
const ESCAPES: Record<string, string> = { '\t': '\\t', '\r': '\\r', '\n': '\\n' };
const WILDCARDS = { label: '[a-z0-9-]{1,63}', labels: '[a-z0-9_.-]+' };

// The spellings of a path element that the frontend treats as equal: it decodes the path, reads a backslash as a slash,
// and drops parameters and empty elements.
const SLASH = '(?:[/\\x5c]|%2f|%5c)';
const OTHER = '(?:[^/\\x5c%]++|%(?!2f|5c))';
const ELEMENT = `(?:${SLASH}|(?:;|%3b)${OTHER}*+)++(?:[^/\\x5c%;]++|%(?!2f|5c|3b))++`;
/** In "//?/a/b/c", matches "//?/a/b": the recursion takes one element after the "?" for each slash before it. */
export const COUNTED_ELEMENTS = `^([?]|/(?1)${ELEMENT})`;
/** The stack of PCRE's JIT compiler limits that recursion. */
export const MAX_PREFIX_ELEMENTS = 100;
/** Servers disagree about where such a parameter ends, and so about the elements after it. */
export const PARAMETER_WITH_SLASH = `^!;[^/]*?(?!/)${SLASH}`;

/** The action and the condition of a header rule. */
export function headerAction(change: HeaderChange): SafeText {
  const { action, name, value, isPrefix, statuses, hosts, fixedResponses } = change;
  // Interpolation rejects percent signs.
  const nameWord = join(name.split('%').map(fmt), text(['\\x25']));
  const saved = savedVariable(change);
  const tests = [
    hosts && text`${hostsAcl(hosts)}`,
    statuses && text`{ status ${join(statuses.map(fmt), text` `)} }`,
    fixedResponses &&
      text`${fixedResponses.isExcluded ? text`!` : text``}{ var(txn.fixed) -m reg ${`^(${fixedResponses.indexes.join('|')})$`} }`,
    saved === undefined ? undefined : text`{ var(${saved}) -m len gt 0 }`,
  ].filter((test) => test !== undefined);
  const condition = tests.length > 0 ? text` if ${join(tests, text` `)}` : text``;
  if (value === undefined) return text`del-header ${nameWord}${isPrefix ? text` -m beg` : text``}${condition}`;
  return text`${action}-header ${nameWord} ${saved ? text`%[var(${saved})]` : valueWord(value)}${condition}`;
}

/** The lines that must precede the header changes and fixed responses of a policy. */
export function preparations({ requestHeaders = [], responseHeaders = [], fixedResponses = [] }: Policy): SafeText[] {
  const lines = new Map<string, SafeText[]>();
  for (const hosts of new Set([...responseHeaders, ...fixedResponses].map((rule) => rule.hosts))) {
    if (!hosts) continue;
    const name = hostsAcl(hosts);
    lines.set(
      name,
      hosts.map((host) => text`acl ${name} var(txn.site) -m str ${host}`),
    );
  }
  return [...savedValues([...requestHeaders, ...responseHeaders]), ...[...lines.values()].flat()];
}

/** The lines that compute values again once the client certificate and the check have given them their headers. */
export function verifiedValues(policy: Policy): SafeText[] {
  const { requestHeaders = [], responseHeaders = [] } = policy;
  return savedValues([...requestHeaders, ...responseHeaders].filter((change) => readsVerifiedHeader(change, policy)));
}

function savedValues(changes: HeaderChange[]): SafeText[] {
  const lines = new Map<string, SafeText>();
  for (const change of changes) {
    const saved = savedVariable(change);
    if (saved) lines.set(saved, text`http-request set-var-fmt(${saved}) ${valueWord(change.value ?? '')}`);
  }
  return [...lines.values()];
}

/** The host lists of one policy do not overlap, so the first host identifies a list. */
export function hostsAcl([first = '']: string[]): string {
  return `rendergate_hosts_${sha256(first).slice(0, 12)}`;
}

function savedVariable({ value, isSaved }: HeaderChange): string | undefined {
  return isSaved ? `txn.saved_${sha256(String(value)).slice(0, 12)}` : undefined;
}

function valueWord(value: string | LogFormat): LogFormat {
  if (typeof value !== 'string') return value;
  // An empty word would end the line.
  return value === '' ? text`%[str()]` : literalFormat(value);
}

/** Any text, as a part of one word. Interpolation rejects tabs and line breaks, so they are written as escapes. */
export function literalFormat(value: string): LogFormat {
  const parts = value.split(/([\t\r\n])/).filter((part) => part !== '');
  const escaped = parts.map((part) => (Object.hasOwn(ESCAPES, part) ? text([ESCAPES[part] ?? '']) : fmt(part)));
  return join(escaped, text``);
}

export function join([first = text``, ...others]: SafeText[], separator: SafeText): SafeText {
  return others.reduce((word, part) => text`${word}${separator}${part}`, first);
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
