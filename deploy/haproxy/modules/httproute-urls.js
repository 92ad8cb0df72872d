// The filters RequestRedirect and URLRewrite.
/** @import { Fields, PathChange, Redirect, Report } from './httproute-policy-types.js' */
import { fail } from 'rendergate';
import { hasControlCharacter, isPort, quote } from './fields.js';
import { parseHost } from './hostnames.js';

export const DEFAULT_PORTS = { http: 80, https: 443 };
const REDIRECT_CODES = [301, 302, 303, 307, 308];

// The spellings of a path element that the frontend treats as equal: it decodes the path, reads a backslash as a slash,
// and drops parameters and empty elements.
const SLASH = '(?:[/\\x5c]|%2f|%5c)';
const OTHER = '(?:[^/\\x5c%]++|%(?!2f|5c))';
const ELEMENT = `(?:${SLASH}(?:(?:;|%3b)${OTHER}*+)?)++${OTHER}++`;
/** In "//?/a/b/c", matches "//?/a/b": the recursion takes one element after the "?" for each slash before it. */
export const COUNTED_ELEMENTS = `^([?]|/(?1)${ELEMENT})`;
// The stack of PCRE's JIT compiler limits the recursion.
const MAX_ELEMENTS = 100;
export const LEADING_SLASHES = `^!${SLASH}++`;

/**
 * @param {Fields} settings
 * @param {string} field
 * @param {Report} report
 */
export function readRedirect({ hostname, port = null, scheme, statusCode }, field, report) {
  /** @type {Redirect} */
  const redirect = { code: statusCode ?? 302 };
  if (!REDIRECT_CODES.includes(redirect.code)) report(`${field}.statusCode`, 'is not 301, 302, 303, 307 or 308');
  if (hostname) redirect.hostname = readHostname(hostname, `${field}.hostname`);
  if (isPort(port)) redirect.port = port;
  else if (port !== null) fail(`${field}.port`, 'is not a port', { fix: 'use a number from 1 to 65535' });
  if (scheme === 'http' || scheme === 'https') redirect.scheme = scheme;
  else if (scheme) report(`${field}.scheme`, 'is not http or https');
  return redirect;
}

/**
 * @param {unknown} value
 * @param {string} field
 */
export function readHostname(value, field) {
  const host = parseHost(value, field);
  if (host.startsWith('*')) fail(field, 'is a wildcard', { fix: 'use one name, such as shop.example.com' });
  return host;
}

/**
 * @param {Fields} modifier
 * @param {string} field
 * @param {Report} report
 * @returns {PathChange}
 */
export function readPathChange(modifier, field, report) {
  if (modifier.type === 'ReplaceFullPath') {
    return { isPrefix: false, value: readPath(modifier.replaceFullPath, `${field}.replaceFullPath`) };
  }
  if (modifier.type === 'ReplacePrefixMatch') {
    const path = readPath(modifier.replacePrefixMatch, `${field}.replacePrefixMatch`);
    return { isPrefix: true, value: path.replace(/\/+$/, '') };
  }
  report(field, `has the unsupported type ${quote(modifier.type ?? '')}`);
  return { isPrefix: false, value: '/' };
}

/**
 * Reports matches whose prefix cannot be replaced.
 * @param {(Fields | null)[]} matches
 * @param {string} field
 * @param {Report} report
 */
export function checkPrefixMatches(matches, field, report) {
  for (const match of matches) {
    const { type, value } = match?.path ?? {};
    if (type === 'Exact') report(field, 'needs a PathPrefix match');
    if (typeof value === 'string' && value.split(/\/|%2f|%5c/i).filter(Boolean).length > MAX_ELEMENTS) {
      report(field, `cannot replace a prefix of more than ${MAX_ELEMENTS} elements`);
    }
  }
}

/**
 * Encodes what a path cannot contain. Without a leading slash, the path would continue the host in a Location.
 * @param {unknown} value
 * @param {string} field
 */
function readPath(value, field) {
  if (typeof value !== 'string' || hasControlCharacter(value) || !value.isWellFormed()) {
    fail(field, 'is not a path', { expected: 'one line of text', fix: 'use a path such as /v2' });
  }
  const path = value.replace(/%(?![0-9A-Fa-f]{2})|[^\w%/.~!$&'()*+,;=:@-]+/g, (part) => encodeURIComponent(part));
  return path.startsWith('/') ? path : `/${path}`;
}
