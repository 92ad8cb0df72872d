// The filters RequestRedirect and URLRewrite.
import { fail } from 'rendergate';
import { MAX_PREFIX_ELEMENTS } from '../../backend/words.js';
import { hasControlCharacter, isPort, quote } from '../../common/fields.js';
import { parseHost } from '../../common/hostnames.js';
import type { Optional } from '../../common/kubernetes.js';
import type { HttpMatch, PathModifier, UrlModifier } from '../../common/gateway-api.js';
import type { PathChange, RedirectFilter, Report } from '../filter.js';

const REDIRECT_CODES = [301, 302, 303, 307, 308];

export function readRedirect(
  { hostname, port = null, scheme, statusCode }: UrlModifier,
  field: string,
  report: Report,
): RedirectFilter {
  const redirect: RedirectFilter = { code: statusCode ?? 302 };
  if (!REDIRECT_CODES.includes(redirect.code)) report(`${field}.statusCode`, 'is not 301, 302, 303, 307 or 308');
  if (hostname) redirect.hostname = readHostname(hostname, `${field}.hostname`);
  if (isPort(port)) redirect.port = port;
  else if (port !== null) fail(`${field}.port`, 'is not a port', { fix: 'use a number from 1 to 65535' });
  if (scheme === 'http' || scheme === 'https') redirect.scheme = scheme;
  else if (scheme) report(`${field}.scheme`, 'is not http or https');
  return redirect;
}

export function readHostname(value: unknown, field: string): string {
  const host = parseHost(value, field);
  if (host.startsWith('*')) fail(field, 'is a wildcard', { fix: 'use one name, such as shop.example.com' });
  return host;
}

export function readPathChange(modifier: PathModifier, field: string, report: Report): PathChange {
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

/** Reports matches whose prefix cannot be replaced. */
export function checkPrefixMatches(matches: readonly Optional<HttpMatch>[], field: string, report: Report): void {
  for (const match of matches) {
    const { type, value } = match?.path ?? {};
    if (type === 'Exact' || type === 'RegularExpression') report(field, 'needs a PathPrefix match');
    if (typeof value === 'string' && value.split(/\/|%2f|%5c/i).filter(Boolean).length > MAX_PREFIX_ELEMENTS) {
      report(field, `cannot replace a prefix of more than ${MAX_PREFIX_ELEMENTS} elements`);
    }
  }
}

/** Encodes what a path cannot contain. Without a leading slash, the path would continue the host in a Location. */
function readPath(value: unknown, field: string): string {
  if (typeof value !== 'string' || hasControlCharacter(value) || !value.isWellFormed()) {
    fail(field, 'is not a path', { expected: 'one line of text', fix: 'use a path such as /v2' });
  }
  const path = value.replace(/%(?![0-9A-Fa-f]{2})|[^\w%/.~!$&'()*+,;=:@-]+/g, (part) => encodeURIComponent(part));
  return path.startsWith('/') ? path : `/${path}`;
}
