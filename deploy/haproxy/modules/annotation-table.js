/** @import { Annotation } from './types.js' */
import {
  parseBoolean,
  parseChoice,
  parseCount,
  parseNetworks,
  parseRawConfig,
  parseSize,
  parseText,
  parseTimeout,
} from './annotation-parsers.js';
import { parseLoadBalance } from './load-balance.js';
import { parsePathRewrite } from './path-rewrite.js';

export const PREFIX = 'rendergate.dev/';

const DURATION = 'a whole number with the unit us, ms, s, m, h or d';

/**
 * Every annotation, keyed by the setting that templates read. Rows are validated in this order.
 * `npm run manifests` generates docs/annotations.md from this table.
 * @satisfies {Record<string, Annotation>}
 */
export const ANNOTATIONS = {
  allowSourceRange: {
    name: 'allow-source-range',
    parse: parseNetworks,
    expected: 'IP addresses or CIDR ranges, separated by commas or spaces',
    description: 'Accepts requests only from these [client addresses](routing.md#client-address). Others get a 403.',
    example: '192.0.2.0/24, 2001:db8::/32',
  },
  rateLimitRps: {
    name: 'rate-limit-rps',
    parse: parseCount,
    expected: 'a whole number from 1 to 999999999',
    description:
      'Limits the requests per second from one [client address](routing.md#client-address) to each Service port. ' +
      'Requests over the limit get a 429. Each HAProxy Pod counts separately.',
    example: '50',
  },
  bodySizeMax: {
    name: 'body-size-max',
    parse: parseSize,
    expected: 'a whole number of bytes, optionally followed by k, m or g',
    description: 'Limits the request body. A larger body gets a 413, and a body without a `Content-Length` gets a 411.',
    example: '10m',
  },
  sslRedirect: {
    name: 'ssl-redirect',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: 'Redirects HTTP requests to HTTPS with a 308, except those below `/.well-known/acme-challenge/`.',
    example: 'true',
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
  loadBalance: {
    name: 'load-balance',
    parse: parseLoadBalance,
    expected:
      'roundrobin, static-rr, leastconn, first, random, random(DRAWS), source, uri, url_param, hdr(NAME), ' +
      'rdp-cookie, rdp-cookie(NAME) or hash, followed by any arguments',
    description:
      "Sets how a server is chosen. The syntax is that of HAProxy's `balance`, such as `uri depth 3 whole` or " +
      '`hdr(X-User)`.',
    example: 'leastconn',
  },
  configBackend: {
    name: 'config-backend',
    parse: parseRawConfig,
    multiline: true,
    expected: 'HAProxy backend directives from the allow-list, one per line',
    description:
      'Adds lines to each `backend` section. The operator must set `extraContext.configBackend` to `true`. ' +
      'Directives that could read files or run code are denied.',
    example: 'http-response set-header X-Frame-Options DENY',
  },
  backendProtocol: {
    name: 'backend-protocol',
    parse: (value, context) => parseChoice(value, context, ['http', 'https', 'h2']),
    expected: 'http, https or h2',
    description:
      'Sets the protocol that HAProxy uses to reach the Service. The default is `http`. `https` does not verify the ' +
      'certificate, and `h2` is HTTP/2 without TLS.',
    example: 'https',
  },
  timeoutServer: {
    name: 'timeout-server',
    parse: parseTimeout,
    expected: DURATION,
    description: 'Sets how long HAProxy waits for data from a server. A number without a unit means milliseconds.',
    example: '90s',
  },
  timeoutConnect: {
    name: 'timeout-connect',
    parse: parseTimeout,
    expected: DURATION,
    description: 'Sets how long HAProxy waits to connect to a server. A number without a unit means milliseconds.',
    example: '750ms',
  },
  corsAllowOrigin: {
    name: 'cors-allow-origin',
    parse: parseText,
    expected: 'an origin, or "*"',
    description: 'Sets the header `Access-Control-Allow-Origin` on every response.',
    example: 'https://app.example.com',
  },
};
