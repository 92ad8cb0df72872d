import type { Settings } from '../../annotations/read.js';
import type { Pattern, Token } from './values.js';
import type { LogFormat } from '../../backend/model.js';
import type { ResponseRewrite, RewritePart } from './replacements.js';
import { type Instance, warn } from '../../common/instance.js';

/** @param format Turns a result of parseVariables into a log format. */
export function responseRewritesOf(
  instance: Instance,
  settings: Settings,
  format: (parts: string[]) => LogFormat,
): ResponseRewrite[] {
  const partsOf = (tokens: Token[]): RewritePart[] =>
    tokens.map((token) => (Array.isArray(token) ? { format: format(token) } : token));
  const rewrite = (subject: ResponseRewrite['subject'], from?: Pattern, to?: Token[]): ResponseRewrite[] =>
    from && to
      ? [{ subject, from: from.regex === undefined ? { text: partsOf(from.text) } : from, to: partsOf(to) }]
      : [];
  const { proxyRedirectFrom, proxyRedirectTo, proxyCookiePath: path, proxyCookieDomain: domain } = settings;
  if (!proxyRedirectFrom !== !proxyRedirectTo) {
    warn(instance, 'RedirectNotRewritten', 'redirects are rewritten only with both proxy-redirect-from and -to');
  }
  return [
    ...rewrite('url', proxyRedirectFrom, proxyRedirectTo),
    ...rewrite('cookie-domain', domain?.from, domain?.to),
    ...rewrite('cookie-path', path?.from, path?.to),
  ];
}
