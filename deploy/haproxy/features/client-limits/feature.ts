// Rate and connection limits for each client address.
import { toJson, unique } from 'rendergate';
import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { NETWORKS, parseNetworks } from '../../values/basic.js';
import { type Limit, parseCountLimit, parseMultiplier, parseNginxCount } from '../../values/limits.js';
import { type MigratedIngress, pathsOf } from '../../values/migration.js';
import type { Feature } from '../feature.js';
import { type ClientLimits, type RateLimit, sharedTableOf } from './buckets.js';

const COUNT = 'a whole number from 1 to 999999999';
const NGINX_LIMIT = {
  parse: parseNginxCount,
  expected: 'a whole number up to 999999999, or 0 for no limit',
  difference: 'Each Service port of the Ingress counts separately.',
  isNoticeable: limitsSeveralBackends,
};

const ANNOTATIONS = {
  rateLimitRps: {
    name: 'rate-limit-rps',
    appliesToRoutes: true,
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
    appliesToRoutes: true,
    parse: parseCountLimit,
    expected: COUNT,
    description: 'Like `rate-limit-rps`, for requests per minute. If both are set, a request must pass both.',
    example: '600',
    nginx: { names: ['limit-rpm'], ...NGINX_LIMIT },
  },
  rateLimitBurst: {
    name: 'rate-limit-burst-multiplier',
    appliesToRoutes: true,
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
    appliesToRoutes: true,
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
    appliesToRoutes: true,
    requires: ['rate-limit-rps', 'rate-limit-rpm', 'limit-connections'],
    parse: parseNetworks,
    expected: NETWORKS,
    description: 'Exempts these client addresses from rate limits and `limit-connections`.',
    example: '10.0.0.0/8',
    nginx: { names: ['limit-allowlist', 'limit-whitelist'] },
  },
} satisfies Record<string, Annotation>;

type Settings = SettingsOf<typeof ANNOTATIONS>;

declare module '../../backend/model.js' {
  interface Policy {
    clientLimits?: ClientLimits | undefined;
  }
  interface FeatureSnippets {
    'backend-client-limits': ClientLimits;
  }
}

export const CLIENT_LIMITS = {
  annotations: ANNOTATIONS,
  objectPolicy(settings: Settings) {
    const clientLimits = clientLimitsOf(settings);
    return clientLimits && { clientLimits };
  },
  origin: 'rate-limit-*, limit-*',
  reason: 'rate-limit',
  rules: ({ clientLimits }) => clientLimits && [{ snippet: 'backend-client-limits', args: clientLimits }],
  // HAProxy allows no stick table in `defaults`.
  needsOwnSection: ({ clientLimits }) => clientLimits !== undefined && sharedTableOf(clientLimits) === undefined,
  isAccessNeutral: true,
} satisfies Feature;

function clientLimitsOf(settings: Settings): ClientLimits | undefined {
  const { rateLimitRps, rateLimitRpm, rateLimitBurst, connectionLimit: connections } = settings;
  if (!rateLimitRps && !rateLimitRpm && !connections) return undefined;
  const statusOf = ({ nginx }: Limit): number => (nginx ? 503 : 429);
  const rate = (limit: Limit | undefined, seconds: 1 | 60): RateLimit[] => {
    if (!limit) return [];
    // NGINX does not count the first request towards the burst.
    const burst = limit.nginx ? limit.max * (rateLimitBurst ?? 5) + 1 : limit.max * (rateLimitBurst ?? 1);
    return [{ max: limit.max, seconds, burst, status: statusOf(limit) }];
  };
  return {
    rates: [...rate(rateLimitRps, 1), ...rate(rateLimitRpm, 60)],
    connections: connections && { max: connections.max, status: statusOf(connections) },
    exempt: settings.limitExemptRange,
  };
}

function limitsSeveralBackends(value: string, ingress: MigratedIngress): boolean {
  const backends = [...pathsOf(ingress).map((path) => path?.backend), ingress.spec?.defaultBackend].filter(Boolean);
  return Number(value) > 0 && unique(backends.map((backend) => toJson(backend))).length > 1;
}
