import type { Annotation } from '../../values/annotation.js';
import { parseBoolean, parseChoice, parseRawConfig, parseTimeout } from '../../values/basic.js';
import { parseLoadBalance, parseNginxLoadBalance } from './load-balance.js';
import {
  parseNginxProtocol,
  parseOnOff,
  parseSecretName,
  parseServerName,
  parseTimeoutSeconds,
} from '../../values/upstream.js';
import { parseVariables } from '../../values/variables.js';
import { AFFINITY_ANNOTATIONS } from '../affinity/annotations.js';
import { RESPONSE_ANNOTATIONS } from '../response-rewrites/annotations.js';

const SECONDS = 'a positive whole number of seconds';
const ON_OFF = '"on", "off", "true" or "false"';
const DURATION = 'a whole number with the unit us, ms, s, m, h or d';

/** How HAProxy chooses and reaches a server. */
export const UPSTREAM_ANNOTATIONS = {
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
    nginx: {
      names: ['load-balance'],
      parse: parseNginxLoadBalance,
      expected: 'round_robin or ewma',
      example: 'ewma',
      difference: '`ewma` chooses the server with the fewest open requests, not by response time.',
    },
  },
  serviceUpstream: {
    name: 'service-upstream',
    parse: parseBoolean,
    expected: '"true" or "false"',
    description: "Sends requests to the Service's [cluster IP](backends.md#cluster-ip) instead of its endpoints.",
    example: 'true',
    nginx: { names: ['service-upstream'] },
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
    parse: (value, context) => parseChoice(value, context, ['http', 'https', 'h2', 'h2-tls']),
    expected: 'http, https, h2 or h2-tls',
    description:
      'Sets the protocol that HAProxy uses to reach the Service. `h2` is HTTP/2 without TLS, and `h2-tls` with it. ' +
      'The default comes from [`appProtocol`](backends.md#protocol). Only `proxy-ssl-verify` turns on verification.',
    example: 'https',
    nginx: {
      names: ['backend-protocol'],
      parse: parseNginxProtocol,
      expected: 'HTTP, HTTPS, GRPC or GRPCS',
      example: 'GRPC',
    },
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
    nginx: {
      names: ['proxy-connect-timeout'],
      parse: (value, context) => `${parseTimeoutSeconds(value, context)}s`,
      expected: SECONDS,
      example: '10',
      difference: 'If every attempt times out, the response is a 503, not a 504.',
    },
  },
  proxyReadTimeout: {
    name: 'proxy-read-timeout',
    parse: parseTimeoutSeconds,
    expected: SECONDS,
    description:
      'Sets how long a server or a WebSocket may be idle. For requests other than WebSockets, `timeout-server` ' +
      'takes precedence.',
    example: '120',
    nginx: {
      names: ['proxy-read-timeout'],
      difference:
        'The longer of the read and send timeouts applies in both directions. A client that pauses an upload or a ' +
        "gRPC stream is still subject to the operator's `timeout client`.",
    },
  },
  proxySendTimeout: {
    name: 'proxy-send-timeout',
    parse: parseTimeoutSeconds,
    expected: SECONDS,
    description: 'Raises the idle timeout to this value if `proxy-read-timeout` (60 if unset) is shorter.',
    example: '120',
    nginx: {
      names: ['proxy-send-timeout'],
      difference: 'The longer of the read and send timeouts applies in both directions.',
    },
  },
  proxySslSecret: {
    name: 'proxy-ssl-secret',
    parse: parseSecretName,
    expected: 'NAME or NAMESPACE/NAME of a Secret in the namespace of the Ingress',
    description:
      'Names the Secret for [TLS to the Service](backends.md#tls): the CAs in `ca.crt`, and an optional client ' +
      'certificate in `tls.crt` and `tls.key`.',
    example: 'backend-tls',
    nginx: {
      names: ['proxy-ssl-secret'],
      difference: 'The Secret must be in the namespace of the Ingress. Its `ca.crl` is not read.',
    },
  },
  proxySslVerify: {
    name: 'proxy-ssl-verify',
    parse: parseOnOff,
    expected: ON_OFF,
    description: "Verifies the server's certificate against `proxy-ssl-secret` and `proxy-ssl-name`. Off by default.",
    example: 'on',
    nginx: {
      names: ['proxy-ssl-verify'],
      difference:
        'Denied without `proxy-ssl-secret`. A failed verification gives a 503, not a 502. The chain depth is not ' +
        'limited.',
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
    nginx: { names: ['proxy-ssl-name'], difference: 'Variables are denied. Also applies without `proxy-ssl-secret`.' },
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
    },
  },
  upstreamVhost: {
    name: 'upstream-vhost',
    parse: (value, context) => parseVariables(value, context, /^[\w.:[\]-]*$/),
    expected: 'a host with an optional port, which may contain variables such as $service_name and $namespace',
    description: 'Sets the `Host` header that the Service receives. It can contain [variables](backends.md#variables).',
    example: 'internal.example.com',
    nginx: { names: ['upstream-vhost'] },
  },
  upstreamHashBy: {
    name: 'upstream-hash-by',
    parse: (value, context) => parseVariables(value, context, /^[\w.:/|,=?&@+-]*$/),
    expected: 'text with variables such as $request_uri, $remote_addr, $host, $http_NAME, $cookie_NAME or $arg_NAME',
    description:
      'Chooses the server by a consistent hash of these [variables](backends.md#variables). Takes precedence over' +
      ' `load-balance`.',
    example: '$request_uri',
    nginx: {
      names: ['upstream-hash-by'],
      difference: 'A key may move to another Pod when you migrate. `$uri` is the path before any rewrite.',
    },
  },
  ...AFFINITY_ANNOTATIONS,
  ...RESPONSE_ANNOTATIONS,
} satisfies Record<string, Annotation>;
