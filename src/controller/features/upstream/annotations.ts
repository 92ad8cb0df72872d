import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { parseBoolean, parseChoice, parseSize, SIZE } from '../../values/basic.js';
import { parseNginxProtocol, parseOnOff, parseSecretName, parseServerName } from '../../values/upstream.js';
import { parseVariables } from '../../values/variables.js';
import { parseLoadBalance, parseNginxLoadBalance } from './load-balance.js';

const ON_OFF = '"on", "off", "true" or "false"';

export const ANNOTATIONS = {
  loadBalance: {
    name: 'load-balance',
    appliesToRoutes: true,
    parse: parseLoadBalance,
    expected:
      'roundrobin, static-rr, leastconn, first, random, random(DRAWS), source, uri, url_param, hdr(NAME), ' +
      'rdp-cookie, rdp-cookie(NAME) or hash, followed by any arguments',
    description:
      "Sets how a server is chosen. The syntax is that of HAProxy's `balance`, such as `uri depth 3 whole` or " +
      '`hdr(X-User)`.',
    example: 'leastconn',
    nginx: {
      names: ['load-balance'],
      parse: parseNginxLoadBalance,
      expected: 'round_robin or ewma',
      example: 'ewma',
      difference: '`ewma` chooses the server with the fewest open requests, not by response time.',
      isNoticeable: false,
    },
  },
  serviceUpstream: {
    name: 'service-upstream',
    appliesToRoutes: true,
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: "Sends requests to the Service's [cluster IP](backends.md#cluster-ip) instead of its endpoints.",
    example: 'true',
    nginx: { names: ['service-upstream'] },
  },
  backendProtocol: {
    name: 'backend-protocol',
    parse: (value, context) => parseChoice(value, context, ['http', 'https', 'h2', 'h2-tls']),
    expected: 'http, https, h2 or h2-tls',
    description:
      'Sets the protocol that HAProxy uses to reach the Service. `h2` is HTTP/2 without TLS, and `h2-tls` with it. ' +
      'The default comes from [`appProtocol`](backends.md#protocol). `proxy-ssl-secret` or `proxy-ssl-verify` turns on verification.',
    example: 'https',
    nginx: {
      names: ['backend-protocol'],
      parse: parseNginxProtocol,
      expected: 'HTTP, HTTPS, GRPC or GRPCS',
      example: 'GRPC',
    },
  },
  proxySslSecret: {
    name: 'proxy-ssl-secret',
    parse: parseSecretName,
    expected: 'NAME or NAMESPACE/NAME of a Secret in the namespace of the Ingress',
    description:
      'Names the Secret for [TLS to the Service](backends.md#tls): the CAs in `ca.crt` that verify it, and an optional client ' +
      'certificate in `tls.crt` and `tls.key`.',
    example: 'backend-tls',
    nginx: {
      names: ['proxy-ssl-secret'],
      difference:
        'The Secret must be in the namespace of the Ingress. Its `ca.crl` is not read. One without a client certificate turns on verification.',
      isNoticeable: false,
    },
  },
  proxySslVerify: {
    name: 'proxy-ssl-verify',
    parse: parseOnOff,
    expected: ON_OFF,
    description:
      "Verifies the server's certificate for `proxy-ssl-name`. On by default if `proxy-ssl-secret` has a CA. " +
      "Without that Secret, it uses the system's CAs.",
    example: 'on',
    nginx: {
      names: ['proxy-ssl-verify'],
      difference:
        "Without `proxy-ssl-secret`, it uses the system's CAs. A failed verification gives a 503, not a 502. " +
        'The chain depth is not limited.',
      isNoticeable: (value, { has }) => value === 'on' && !has('proxy-ssl-secret'),
    },
  },
  proxySslName: {
    name: 'proxy-ssl-name',
    parse: parseServerName,
    expected: 'a DNS name',
    description:
      'Sets the name for verification and SNI. The default is `SERVICE.NAMESPACE.svc`, or the name that an ' +
      'ExternalName Service points to.',
    example: 'api.example.com',
    nginx: {
      names: ['proxy-ssl-name'],
      difference: 'Variables are denied. Also applies without `proxy-ssl-secret`.',
      isNoticeable: (_value, { has }) => !has('proxy-ssl-secret'),
    },
  },
  proxySslServerName: {
    name: 'proxy-ssl-server-name',
    parse: parseOnOff,
    expected: ON_OFF,
    description: 'Sends `proxy-ssl-name` as SNI. On by default only for ExternalName Services.',
    example: 'on',
    nginx: {
      names: ['proxy-ssl-server-name'],
      difference: 'Also applies without `proxy-ssl-secret`, and is on by default for ExternalName Services.',
      isNoticeable: (value, { has }) => value === 'on' && !has('proxy-ssl-secret'),
    },
  },
  upstreamHashBy: {
    name: 'upstream-hash-by',
    appliesToRoutes: true,
    parse: (value, context) => parseVariables(value, context, /^[\w.:/|,=?&@+-]*$/),
    expected: 'text with variables such as $request_uri, $remote_addr, $host, $http_NAME, $cookie_NAME or $arg_NAME',
    description:
      'Chooses the server by a consistent hash of these [variables](backends.md#variables). Takes precedence over' +
      ' `load-balance`. All requests that lack the variables have the same empty key, so they go to one server.',
    example: '$request_uri',
    nginx: {
      names: ['upstream-hash-by'],
      difference: 'A key may move to another Pod when you migrate. `$uri` is the path before any rewrite.',
      isNoticeable: (value, { has }) => /\$\{?uri\b/.test(value) && has('rewrite-target'),
    },
  },
  proxyBufferSize: {
    name: 'proxy-buffer-size',
    appliesToRoutes: true,
    parse: parseSize,
    expected: SIZE,
    description:
      "States the size of the application's largest response headers. All routes share one " +
      '[buffer size](backends.md#large-headers), so a larger value only gets a warning that names the setting to raise.',
    example: '16k',
    nginx: { names: ['proxy-buffer-size'] },
  },
} satisfies Record<string, Annotation>;

export type Settings = SettingsOf<typeof ANNOTATIONS>;
