import { type Instance, warn } from '../../common/instance.js';
import { REGEX_SYNTAX, regexProblem } from '../../common/regex.js';
import { checkDelegations } from '../../features/host-ownership/delegations.js';
import type { Annotation, ParseContext } from '../../values/annotation.js';
import { integerOf, parseBoolean, parseCount } from '../../values/basic.js';
import { parsePathRewrite } from '../../features/rewrites/path-rewrite.js';
import {
  parseAliases,
  parseAppRoot,
  parseRedirectCode,
  parseRedirectUrl,
  VARIABLE_EXAMPLES,
} from '../../values/urls.js';
import { parsePathTemplate, parseRewriteTarget, parseTemplate } from '../../features/rewrites/rewrite-target.js';

/** Matching, redirects, rewrites and canaries. */
export const ROUTING_ANNOTATIONS = {
  sslRedirect: {
    name: 'ssl-redirect',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: 'Redirects HTTP requests to HTTPS with a 308, except those below `/.well-known/acme-challenge/`.',
    example: 'true',
    nginx: {
      names: ['ssl-redirect'],
      // There it applies only to hosts with TLS.
      parse: (value, context) => parseBoolean(value, context) && 'with-certificate',
      difference: 'A host is not redirected while it has no certificate.',
    },
  },
  delegateHosts: {
    name: 'delegate-hosts',
    parse: checkDelegations,
    multiline: true,
    expected: 'entries `HOST=NAMESPACE` or `HOST/PATH=NAMESPACE`, separated by commas or line breaks',
    description:
      'With [host ownership](../guides/host-ownership.md#delegate-a-host-or-a-path), lets another namespace serve a host of this one, or a path of it.',
    example: 'shop.example.com/blog=marketing',
  },
  pathRewrite: {
    name: 'path-rewrite',
    parse: parsePathRewrite,
    expected: 'a new path, or a regular expression and a replacement separated by a space',
    description:
      'Replaces the path that the Service receives, and keeps the query. Repeated slashes are merged before matching. ' +
      'Write `\\1`, not `$1`, for a group. The expression can have up to 200 characters, and the repeat counts of ' +
      'its groups can multiply to at most 20.',
    example: '^/old(/.*)?$ /new\\1',
  },
  forceSslRedirect: {
    name: 'force-ssl-redirect',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: 'Like `ssl-redirect`, but expects no certificate. Use it if TLS ends in front of HAProxy.',
    example: 'true',
    nginx: {
      names: ['force-ssl-redirect'],
      difference: '`X-Forwarded-Proto` counts only from `extraContext.trustedProxies`.',
    },
  },
  hsts: {
    name: 'hsts',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description:
      'Sets `Strict-Transport-Security: max-age=31536000; includeSubDomains` on HTTPS responses. This is the ' +
      'default in a class with ingress-nginx compatibility. The setting [`hsts`](settings.md#hsts) replaces the value, ' +
      'and `"false"` opts out of that setting.',
    example: 'true',
  },
  permanentRedirect: {
    name: 'permanent-redirect',
    parse: parseRedirectUrl,
    expected: `an http or https URL, which may contain ${VARIABLE_EXAMPLES}`,
    description: 'Answers every request with a 301 to this URL.',
    example: 'https://new.example.com$request_uri',
    nginx: {
      names: ['permanent-redirect'],
      difference: 'Access rules apply before the redirect. Groups such as `$1` are denied.',
    },
  },
  permanentRedirectCode: {
    name: 'permanent-redirect-code',
    parse: parseRedirectCode,
    expected: '301, 302, 303, 307 or 308',
    description: 'Sets the status of `permanent-redirect`.',
    example: '308',
    nginx: {
      names: ['permanent-redirect-code'],
      difference: '300, 304, 305 and 306 are denied.',
    },
  },
  temporalRedirect: {
    name: 'temporal-redirect',
    parse: parseRedirectUrl,
    expected: `an http or https URL, which may contain ${VARIABLE_EXAMPLES}`,
    description: 'Answers every request with a 302 to this URL. It takes precedence over `permanent-redirect`.',
    example: 'https://status.example.com/',
    nginx: {
      names: ['temporal-redirect'],
      difference: 'Access rules apply before the redirect. Groups such as `$1` are denied.',
    },
  },
  temporalRedirectCode: {
    name: 'temporal-redirect-code',
    parse: parseRedirectCode,
    expected: '301, 302, 303, 307 or 308',
    description: 'Sets the status of `temporal-redirect`.',
    example: '307',
    nginx: {
      names: ['temporal-redirect-code'],
      difference: '300, 304, 305 and 306 are denied.',
    },
  },
  appRoot: {
    name: 'app-root',
    parse: parseAppRoot,
    expected: `an absolute path other than /, which may contain ${VARIABLE_EXAMPLES}`,
    description: 'Redirects requests for `/` on the hosts of the Ingress to this path with a 302.',
    example: '/app',
    nginx: {
      names: ['app-root'],
      difference:
        'Access rules apply before the redirect. Another Ingress of the host keeps `/` if it has an `Exact` path or a longer ' +
        'expression for it, or is older and has the same path or annotation.',
    },
  },
  wwwRedirect: {
    name: 'from-to-www-redirect',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description:
      'Redirects `www.HOST` to each host with a 308, or the bare name to a host that starts with `www.`. A name ' +
      'that a rule has is not redirected.',
    example: 'true',
    nginx: { names: ['from-to-www-redirect'] },
  },
  serverAlias: {
    name: 'server-alias',
    parse: parseAliases,
    expected: 'host names, separated by commas or spaces',
    description:
      'Serves these names like the first host of the Ingress, including the paths that other Ingresses add to it.' +
      ' A rule for one of the names takes precedence.',
    example: 'shop.example.net, *.shop.example.net',
    nginx: { names: ['server-alias'], difference: 'A wildcard covers one label. Regular expressions are denied.' },
  },
  useRegex: {
    name: 'use-regex',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description:
      'Treats paths as [regular expressions](routing.md#regular-expressions) that ignore case and are anchored at' +
      ' the start. The longest is tried first.',
    example: 'true',
    nginx: {
      names: ['use-regex'],
      difference:
        'Syntax and cost are [limited](routing.md#regular-expressions). A request that equals an `Exact` path takes' +
        ' that path first.',
    },
  },
  rewriteTarget: {
    name: 'rewrite-target',
    parse: parseRewriteTarget,
    expected: `a path or URL in which $1 to $9 refer to groups; a URL may contain ${VARIABLE_EXAMPLES}`,
    description:
      'Replaces the whole path, and implies `use-regex`. `$1` is the first group of the path that matched. The ' +
      'query is kept unless the value ends with `?`. A URL redirects with a 302.',
    example: '/$2',
    nginx: {
      names: ['rewrite-target'],
      difference:
        "Groups keep the client's percent-encoding. A result starts with one slash, and gets a 400 " +
        'if it has `/../`. Only a URL can contain variables; with `$request_uri` or `$args`, it does not get the query twice.',
    },
  },
  forwardedPrefix: {
    name: 'x-forwarded-prefix',
    parse: parsePathTemplate,
    expected: 'a path in which $1 to $9 refer to groups',
    description: 'Sets the request header `X-Forwarded-Prefix`.',
    example: '/shop',
    nginx: {
      names: ['x-forwarded-prefix'],
      parse: parseTemplate,
      difference: 'The header is also set without `rewrite-target`.',
    },
  },
  canary: {
    name: 'canary',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: 'Makes the Ingress a [canary](routing.md#canaries) of the one that has the same host and path.',
    example: 'true',
    nginx: {
      names: ['canary'],
      difference:
        "Both must be in one namespace. The canary's Pods are chosen at random: its own load balancing and affinity" +
        ' settings are ignored. A session cookie takes precedence over the canary rules.',
    },
  },
  canaryHeader: {
    name: 'canary-by-header',
    parse: parseToken,
    expected: 'a name of letters, digits, "-", "_" and "."',
    description: 'Sends a request to the canary if this header is `always`, and to the main Service if it is `never`.',
    example: 'X-Canary',
    nginx: { names: ['canary-by-header'] },
  },
  canaryHeaderValue: {
    name: 'canary-by-header-value',
    parse: parseHeaderValue,
    expected: 'up to 200 ASCII characters, without double quotes or backslashes',
    description: 'Selects the canary by this value of `canary-by-header`, instead of `always` and `never`.',
    example: 'beta',
    nginx: { names: ['canary-by-header-value'] },
  },
  canaryHeaderPattern: {
    name: 'canary-by-header-pattern',
    parse: parseHeaderPattern,
    expected: 'a regular expression',
    description: 'Like `canary-by-header-value`, which takes precedence, but with a regular expression.',
    example: '^beta-[0-9]+$',
    nginx: {
      names: ['canary-by-header-pattern'],
      difference: 'Syntax and cost are [limited](routing.md#regular-expressions).',
    },
  },
  canaryCookie: {
    name: 'canary-by-cookie',
    parse: parseToken,
    expected: 'a name of letters, digits, "-", "_" and "."',
    description: 'Sends a request to the canary if this cookie is `always`, and to the main Service if it is `never`.',
    example: 'canary',
    nginx: { names: ['canary-by-cookie'] },
  },
  canaryWeight: {
    name: 'canary-weight',
    parse: (value, context) => ((integerOf(value, context) ?? 1) <= 0 ? 0 : parseCount(value, context)),
    expected: 'a whole number from 0 to canary-weight-total',
    description: 'Sends this share of the remaining requests to the canary. Changing it needs no reload.',
    example: '10',
    nginx: { names: ['canary-weight'] },
  },
  canaryWeightTotal: {
    name: 'canary-weight-total',
    parse: parseCount,
    expected: 'a whole number from 1 to 999999999',
    description: 'Sets the weight that stands for all requests. The default is 100.',
    example: '1000',
    nginx: {
      names: ['canary-weight-total'],
      // There a total below 100 counts as 100.
      parse: (value, context) => Math.max(integerOf(value, context) ?? parseCount(value, context), 100),
    },
  },
} satisfies Record<string, Annotation>;

type Key = keyof typeof ROUTING_ANNOTATIONS;

const PREREQUISITES: [setting: Key, needs: Key][] = [
  ['permanentRedirectCode', 'permanentRedirect'],
  ['temporalRedirectCode', 'temporalRedirect'],
  ['canaryHeader', 'canary'],
  ['canaryCookie', 'canary'],
  ['canaryWeight', 'canary'],
  ['canaryWeightTotal', 'canary'],
  ['canaryHeaderValue', 'canaryHeader'],
  ['canaryHeaderPattern', 'canaryHeader'],
];

export function warnAboutUnusedRouting(instance: Instance, settings: Partial<Record<Key, unknown>>): void {
  for (const [setting, needs] of PREREQUISITES) {
    if (!settings[setting] || settings[needs]) continue;
    const message = `${ROUTING_ANNOTATIONS[setting].name} is ignored without ${ROUTING_ANNOTATIONS[needs].name}`;
    warn(instance, 'AnnotationIgnored', message);
  }
}

function parseToken(value: string, context: ParseContext): string {
  return /^[\w.-]{1,100}$/.test(value) ? value : context.reject('is not a valid name');
}

function parseHeaderValue(value: string, context: ParseContext): string {
  return /^[ !#-[\]-~]{1,200}$/.test(value) ? value : context.reject('is not a supported header value');
}

function parseHeaderPattern(value: string, context: ParseContext): string {
  const problem = regexProblem(value);
  return problem ? context.reject(`the regular expression ${problem}`, { expected: REGEX_SYNTAX }) : value;
}
