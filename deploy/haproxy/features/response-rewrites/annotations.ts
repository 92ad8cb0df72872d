import type { Annotation } from '../../values/annotation.js';
import { orIgnored, parseCookieRewrite, parseRedirectFrom, parseRedirectTo } from './values.js';
import { parseErrorCodes, parseServiceName } from '../../values/upstream.js';

const REWRITES = '[rewrites](backends.md#redirects-and-cookies)';
const TWO_WORDS = '"off", or the text or ~EXPRESSION to replace, a space and the replacement';

/** What changes or replaces the response of a Service. */
export const RESPONSE_ANNOTATIONS = {
  defaultBackend: {
    name: 'default-backend',
    parse: parseServiceName,
    expected: 'the name of a Service in the namespace of the Ingress',
    description:
      'Names the [default backend](backends.md#default-backend), which answers while the Service of a path has no ' +
      'endpoints.',
    example: 'maintenance',
    nginx: { names: ['default-backend'] },
  },
  customHttpErrors: {
    name: 'custom-http-errors',
    parse: parseErrorCodes,
    expected: 'statuses from 400 to 599, separated by commas',
    description:
      "Replaces the Service's responses that have these statuses with an [error page](backends.md#error-pages) from " +
      '`default-backend`.',
    example: '404,500',
    nginx: {
      names: ['custom-http-errors'],
      difference:
        "A page must fit in one buffer, and is fetched with GET. HAProxy's own errors get no page, such as a 504 or " +
        'the 404 for an unknown path.',
    },
  },
  proxyRedirectFrom: {
    name: 'proxy-redirect-from',
    parse: parseRedirectFrom,
    expected: '"off", the start of a URL, or ~EXPRESSION',
    description: `Sets the text that \`proxy-redirect-to\` ${REWRITES} in the headers \`Location\` and \`Refresh\`.`,
    example: 'http://',
    nginx: { names: ['proxy-redirect-from'], parse: (value, context) => orIgnored(parseRedirectFrom, value, context) },
  },
  proxyRedirectTo: {
    name: 'proxy-redirect-to',
    parse: parseRedirectTo,
    expected: '"off", or text that may contain variables and $1 to $8',
    description: 'Sets the replacement for `proxy-redirect-from`.',
    example: 'https://',
    nginx: { names: ['proxy-redirect-to'], parse: (value, context) => orIgnored(parseRedirectTo, value, context) },
  },
  proxyCookieDomain: {
    name: 'proxy-cookie-domain',
    parse: parseCookieRewrite,
    expected: TWO_WORDS,
    description: `Sets how HAProxy ${REWRITES} the \`Domain\` of the Service's cookies.`,
    example: 'localhost example.com',
    nginx: { names: ['proxy-cookie-domain'], parse: (value, context) => orIgnored(parseCookieRewrite, value, context) },
  },
  proxyCookiePath: {
    name: 'proxy-cookie-path',
    parse: parseCookieRewrite,
    expected: TWO_WORDS,
    description: `Sets how HAProxy ${REWRITES} the \`Path\` of the Service's cookies.`,
    example: '/ /shop/',
    nginx: { names: ['proxy-cookie-path'], parse: (value, context) => orIgnored(parseCookieRewrite, value, context) },
  },
} satisfies Record<string, Annotation>;
