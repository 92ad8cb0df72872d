import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { millisecondsOf, parseTimeout, parseTimeoutSeconds, timeoutRefusal } from '../../values/durations.js';
import type { MigratedIngress } from '../../values/migration.js';
import { NGINX_PREFIX } from '../../values/prefixes.js';
import { MAX_RETRIES, type Retries } from './model.js';
import { parseNextUpstream, parseRetryLimit, retriesOf } from './next-upstream.js';

const SECONDS = 'a positive whole number of seconds';
const DURATION = 'a whole number with the unit us, ms, s, m, h or d, or several of them as in 1m30s';
const UNIT = 'A value with the unit `s` applies, though ingress-nginx ignores it.';

export const ANNOTATIONS = {
  timeoutServer: {
    name: 'timeout-server',
    appliesToRoutes: true,
    parse: parseTimeout,
    foreseeRefusal: timeoutRefusal,
    expected: DURATION,
    description: 'Sets how long HAProxy waits for data from a server. A number without a unit means milliseconds.',
    example: '90s',
  },
  timeoutConnect: {
    name: 'timeout-connect',
    appliesToRoutes: true,
    parse: parseTimeout,
    foreseeRefusal: timeoutRefusal,
    expected: DURATION,
    description: 'Sets how long HAProxy waits to connect to a server. A number without a unit means milliseconds.',
    example: '750ms',
    nginx: {
      names: ['proxy-connect-timeout'],
      parse: (value, context) => `${parseTimeoutSeconds(value, context)}s`,
      expected: SECONDS,
      example: '10',
      difference: `If every attempt times out, the response is a 503, not a 504. ${UNIT}`,
      isNoticeable: (_value, ingress) => changesByUnit(ingress, 'connect'),
    },
  },
  proxyReadTimeout: {
    name: 'proxy-read-timeout',
    appliesToRoutes: true,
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
        `gRPC stream is still subject to the operator's \`timeout client\`. ${UNIT}`,
      isNoticeable: (_value, ingress) =>
        changesByUnit(ingress, 'read') || waitsLongerForResponse(ingress) || endsIdleStreams(ingress),
    },
  },
  proxySendTimeout: {
    name: 'proxy-send-timeout',
    appliesToRoutes: true,
    parse: parseTimeoutSeconds,
    expected: SECONDS,
    description: 'Raises the idle timeout to this value if `proxy-read-timeout` (60 if unset) is shorter.',
    example: '120',
    nginx: {
      names: ['proxy-send-timeout'],
      difference: `The longer of the read and send timeouts applies in both directions. ${UNIT}`,
      isNoticeable: (_value, ingress) => changesByUnit(ingress, 'send') || waitsLongerForResponse(ingress),
    },
  },
  proxyNextUpstream: {
    name: 'proxy-next-upstream',
    isNginxOnly: true,
    parse: parseNextUpstream,
    expected:
      'off, or some of error, timeout, invalid_header, http_403, http_404, http_429, http_500, http_502, http_503, http_504 and non_idempotent',
    description: 'Sets [which failures are retried](backends.md#retries-of-an-ingress).',
    example: 'error timeout http_503',
    nginx: {
      names: ['proxy-next-upstream'],
      difference:
        'PUT and DELETE are repeated only with `non_idempotent`. `http_429` is ignored. A failed connection is retried ' +
        'unless the value is `off`. A body is sent again only if it has a length and fits in a buffer.',
      isNoticeable: (value) => /http_\d|non_idempotent/i.test(value),
    },
  },
  proxyNextUpstreamTries: {
    name: 'proxy-next-upstream-tries',
    isNginxOnly: true,
    parse: parseRetryLimit,
    expected: 'a whole number of 0 or more',
    description:
      'Limits the attempts for one request, including the first. With `proxy-next-upstream`, the default is 3.',
    example: '2',
    nginx: {
      names: ['proxy-next-upstream-tries'],
      difference: `There are at most ${MAX_RETRIES + 1} attempts, also with 0.`,
      isNoticeable: false,
    },
  },
  proxyNextUpstreamTimeout: {
    name: 'proxy-next-upstream-timeout',
    isNginxOnly: true,
    parse: parseRetryLimit,
    expected: 'a whole number of seconds, or 0 for no limit',
    description: 'Limits the time in which `proxy-next-upstream` repeats a request that timed out.',
    example: '30',
    nginx: {
      names: ['proxy-next-upstream-timeout'],
      difference: 'It limits the number of attempts to those that would start in that time if each timed out.',
      isNoticeable: false,
    },
  },
} satisfies Record<string, Annotation>;

export type Settings = SettingsOf<typeof ANNOTATIONS>;

const DEFAULT_CONNECT_SECONDS = 5;
const DEFAULT_READ_SECONDS = 60;

/** HAProxy has one inactivity timeout for both directions, so the longer one applies. */
export function idleTimeout({ proxyReadTimeout: read, proxySendTimeout: send }: Settings): string | undefined {
  const seconds = send === undefined ? read : Math.max(send, read ?? DEFAULT_READ_SECONDS);
  return seconds === undefined ? undefined : `${seconds}s`;
}

export function ingressRetries(settings: Settings): Retries | undefined {
  const { proxyNextUpstream: next, proxyNextUpstreamTries: tries, proxyNextUpstreamTimeout: seconds } = settings;
  const attemptMs = millisecondsOf(settings.timeoutServer ?? idleTimeout(settings)) ?? 1000 * DEFAULT_READ_SECONDS;
  return retriesOf(next, tries, seconds, attemptMs / 1000);
}

function nginxSeconds({ get }: MigratedIngress, direction: 'read' | 'send'): number {
  return Number.parseInt(get(`proxy-${direction}-timeout`), 10) || DEFAULT_READ_SECONDS;
}

/** For a value such as "30s", ingress-nginx takes the timeout of its ConfigMap. */
function changesByUnit({ get, extraContext }: MigratedIngress, phase: 'connect' | 'read' | 'send'): boolean {
  const name = `proxy-${phase}-timeout`;
  const configured = extraContext.defaultAnnotations?.[NGINX_PREFIX + name];
  const inNginx = Number(configured) || (phase === 'connect' ? DEFAULT_CONNECT_SECONDS : DEFAULT_READ_SECONDS);
  return get(name).endsWith('s') && Number.parseInt(get(name), 10) !== inNginx;
}

function waitsLongerForResponse(ingress: MigratedIngress): boolean {
  return nginxSeconds(ingress, 'send') > nginxSeconds(ingress, 'read');
}

function endsIdleStreams(ingress: MigratedIngress): boolean {
  if (!/^grpc/i.test(ingress.get('backend-protocol'))) return false;
  const milliseconds = millisecondsOf(ingress.extraContext.defaults?.['timeout client']) ?? 0;
  return nginxSeconds(ingress, 'read') > (milliseconds / 1000 || DEFAULT_READ_SECONDS);
}
