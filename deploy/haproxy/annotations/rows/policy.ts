import type { Annotation } from '../../values/annotation.js';
import { parseBoolean, parseChoice, parseNetworks, parseSize, parseText } from '../../values/basic.js';
import {
  DEFAULT_HEADERS,
  DEFAULT_MAX_AGE,
  DEFAULT_METHODS,
  ORIGINS,
  parseMaxAge,
  parseNames,
  parseOrigins,
} from '../../features/cors/values.js';
import { parseCountLimit, parseMultiplier, parseNginxCount, parseNginxSize, parseSizeLimit } from '../../values/limits.js';

const NETWORKS = 'IP addresses or CIDR ranges, separated by commas or spaces';
const COUNT = 'a whole number from 1 to 999999999';
const SIZE = 'a whole number of bytes, optionally followed by k, m or g';
const BOOLEAN = '"true" or "false"';
const NGINX_LIMIT = {
  parse: parseNginxCount,
  expected: 'a whole number up to 999999999, or 0 for no limit',
  difference: 'Each Service port of the Ingress counts separately.',
};

/** Access rules, limits and CORS. */
export const POLICY_ANNOTATIONS = {
  allowSourceRange: {
    name: 'allow-source-range',
    parse: parseNetworks,
    access: true,
    expected: NETWORKS,
    description: 'Accepts requests only from these [client addresses](routing.md#client-address). Others get a 403.',
    example: '192.0.2.0/24, 2001:db8::/32',
    nginx: { names: ['allowlist-source-range', 'whitelist-source-range'] },
  },
  denySourceRange: {
    name: 'deny-source-range',
    parse: parseNetworks,
    access: true,
    expected: NETWORKS,
    description: 'Answers requests from these client addresses with a 403, even if `allow-source-range` includes them.',
    example: '192.0.2.128/25',
    nginx: { names: ['denylist-source-range'] },
  },
  authType: {
    name: 'auth-type',
    parse: (value, context) => parseChoice(value, context, ['basic']),
    access: true,
    expected: 'basic',
    description: 'Sets the authentication scheme for `auth-secret`. The default and only scheme is `basic`.',
    example: 'basic',
    nginx: { names: ['auth-type'] },
  },
  authSecret: {
    name: 'auth-secret',
    parse: (value, context) =>
      /^([a-z0-9-]{1,63}\/)?[a-z0-9.-]{1,253}$/.test(value) ? value : context.reject('is not a valid Secret name'),
    access: true,
    expected: 'the name of a Secret in the same namespace',
    description: 'Requires [basic authentication](access.md#basic-authentication) as one of the users in this Secret.',
    example: 'staff',
    nginx: {
      names: ['auth-secret'],
      difference:
        '`{SHA}`, plain text and bcrypt above cost 10 are denied. ' +
        'The Secret must be in the same namespace, and applies even without `auth-type`. A missing one gives a 403, not a 503.',
    },
  },
  authSecretType: {
    name: 'auth-secret-type',
    requires: ['auth-secret'],
    parse: (value, context) => parseChoice(value, context, ['auth-file', 'auth-map']),
    access: true,
    expected: 'auth-file or auth-map',
    description:
      'Sets the format of `auth-secret`. `auth-file`, the default, is an htpasswd file in the key `auth`. ' +
      'With `auth-map`, each key is a user and its value is the hash.',
    example: 'auth-map',
    nginx: { names: ['auth-secret-type'] },
  },
  authRealm: {
    name: 'auth-realm',
    requires: ['auth-secret'],
    parse: (value, context) =>
      /^[^"\\%]{1,200}$/.test(value) ? value : context.reject('is too long or contains an unsupported character'),
    access: true,
    expected: 'up to 200 characters, without double quotes, backslashes or percent signs',
    description: 'Sets the realm for `auth-secret`. The default is `Authentication required`.',
    example: 'Staff only',
    nginx: { names: ['auth-realm'] },
  },
  rateLimitRps: {
    name: 'rate-limit-rps',
    parse: parseCountLimit,
    expected: COUNT,
    description:
      '[Limits](access.md#rate-limits) the requests per second from one client address to each Service port. ' +
      'Requests over the limit get a 429 and do not count. Each HAProxy Pod counts separately.',
    example: '50',
    nginx: { names: ['limit-rps'], ...NGINX_LIMIT },
  },
  rateLimitRpm: {
    name: 'rate-limit-rpm',
    parse: parseCountLimit,
    expected: COUNT,
    description: 'Like `rate-limit-rps`, for requests per minute. If both are set, a request must pass both.',
    example: '600',
    nginx: { names: ['limit-rpm'], ...NGINX_LIMIT },
  },
  rateLimitBurst: {
    name: 'rate-limit-burst-multiplier',
    requires: ['rate-limit-rps', 'rate-limit-rpm'],
    parse: parseMultiplier,
    expected: 'a whole number from 1 to 1000',
    description:
      'Lets an idle client send this multiple of a rate limit at once. See [the defaults](access.md#rate-limits).',
    example: '3',
    nginx: { names: ['limit-burst-multiplier'] },
  },
  connectionLimit: {
    name: 'limit-connections',
    parse: parseCountLimit,
    expected: COUNT,
    description:
      'Limits the requests in progress, including WebSockets, from one client address to each Service port. ' +
      'Further requests get a 429.',
    example: '20',
    nginx: { names: ['limit-connections'], ...NGINX_LIMIT },
  },
  limitExemptRange: {
    name: 'limit-exempt-source-range',
    requires: ['rate-limit-rps', 'rate-limit-rpm', 'limit-connections'],
    parse: parseNetworks,
    expected: NETWORKS,
    description: 'Exempts these client addresses from rate limits and `limit-connections`.',
    example: '10.0.0.0/8',
    nginx: { names: ['limit-allowlist', 'limit-whitelist'] },
  },
  bodySizeMax: {
    name: 'body-size-max',
    parse: parseSizeLimit,
    expected: SIZE,
    description:
      '[Limits the request body](backends.md#request-bodies). A larger body gets a 413. Unless the limit is small, ' +
      'a body without a `Content-Length` can exceed it; `body-length-required` prevents that.',
    example: '10m',
    nginx: {
      names: ['proxy-body-size'],
      parse: parseNginxSize,
      difference:
        'There is no default limit. A body without a `Content-Length` is not buffered, so it can exceed a limit above 32 kB.',
    },
  },
  bodyLengthRequired: {
    name: 'body-length-required',
    requires: ['body-size-max'],
    parse: parseBoolean,
    expected: BOOLEAN,
    description:
      'Answers a body without a `Content-Length` with a 411, so that `body-size-max` holds for every upload. ' +
      'This refuses gRPC calls, and a `git push` of more than 1 MB.',
    example: 'true',
  },
  proxyBufferSize: {
    name: 'proxy-buffer-size',
    parse: parseSize,
    expected: SIZE,
    description:
      "States the size of the application's largest response headers. All routes share one " +
      '[buffer size](backends.md#large-headers), so a larger value only gets a warning that names the setting to raise.',
    example: '16k',
    nginx: { names: ['proxy-buffer-size'] },
  },
  proxyHeaders: {
    name: 'proxy-headers',
    parse: parseBoolean,
    expected: BOOLEAN,
    description:
      'Sets the request headers `X-Scheme` and `X-Forwarded-Scheme` to `http` or `https`, adds a random `X-Request-ID` ' +
      'if there is none, and removes `Proxy`. `X-Original-Forwarded-For` and `X-Original-Forwarded-Host` get the ' +
      'unverified `X-Forwarded-For` and `X-Forwarded-Host` that arrived. The default is `true` in a class with ' +
      'ingress-nginx compatibility.',
    example: 'true',
  },
  headerNames: {
    name: 'header-names',
    parse: (value, context) => parseChoice(value, context, ['hyphens', 'underscores', 'any']),
    expected: 'hyphens, underscores or any',
    description:
      "Drops a client's header unless its name has only letters, digits and `hyphens`, or also `underscores`. The " +
      'default is `hyphens` in a class with ingress-nginx compatibility, and `any` in others.',
    example: 'underscores',
  },
  enableCors: {
    name: 'enable-cors',
    parse: parseBoolean,
    expected: BOOLEAN,
    description: 'Adds CORS headers to responses for allowed origins, and answers their OPTIONS requests with a 204.',
    example: 'true',
    nginx: {
      names: ['enable-cors'],
      difference:
        'Only preflight responses list the allowed methods, allowed headers and maximum age. Source ranges apply to preflights too.',
    },
  },
  corsAllowOrigin: {
    name: 'cors-allow-origin',
    parse: parseText,
    expected: 'an origin, or "*"',
    description:
      'Sets the header `Access-Control-Allow-Origin` on every response. With `enable-cors`, it is instead a ' +
      'comma-separated list of allowed origins, in which `https://*.example.com` matches one label. The default is then `*`.',
    example: 'https://app.example.com',
    nginx: { names: ['cors-allow-origin'], parse: parseOrigins, expected: ORIGINS },
  },
  corsAllowMethods: {
    name: 'cors-allow-methods',
    requires: ['enable-cors'],
    parse: parseNames,
    expected: 'HTTP methods, separated by commas',
    description: `Sets the methods that \`enable-cors\` allows. The default is \`${DEFAULT_METHODS}\`.`,
    example: 'GET, POST',
    nginx: { names: ['cors-allow-methods'] },
  },
  corsAllowHeaders: {
    name: 'cors-allow-headers',
    requires: ['enable-cors'],
    parse: parseNames,
    expected: 'header names, separated by commas',
    description: `Sets the request headers that \`enable-cors\` allows. The default is \`${DEFAULT_HEADERS}\`.`,
    example: 'Content-Type, X-Api-Key',
    nginx: { names: ['cors-allow-headers'] },
  },
  corsExposeHeaders: {
    name: 'cors-expose-headers',
    requires: ['enable-cors'],
    // HAProxy reserves 1 kB for all the headers that it adds to a server's response.
    parse: (value, context) => parseNames(value, context, 500),
    expected: 'header names, separated by commas, of up to 500 characters in total',
    description: 'Sets the response headers that `enable-cors` lets scripts read.',
    example: 'X-Request-Id',
    nginx: { names: ['cors-expose-headers'] },
  },
  corsAllowCredentials: {
    name: 'cors-allow-credentials',
    requires: ['enable-cors'],
    parse: parseBoolean,
    expected: BOOLEAN,
    description: 'Sets whether `enable-cors` allows credentials, such as cookies. The default is `true`.',
    example: 'false',
    nginx: { names: ['cors-allow-credentials'] },
  },
  corsMaxAge: {
    name: 'cors-max-age',
    requires: ['enable-cors'],
    parse: parseMaxAge,
    expected: 'a whole number of seconds',
    description: `Sets how long browsers can cache a preflight of \`enable-cors\`. The default is ${DEFAULT_MAX_AGE}.`,
    example: '600',
    nginx: { names: ['cors-max-age'] },
  },
} satisfies Record<string, Annotation>;
