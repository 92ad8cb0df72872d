// Rate and connection limits for each client address, and rate limits for each key.
import type { TrafficAction } from 'rendergate';
import type { Instance } from '../../common/instance.js';
import { listDirectoryOf, publishNetworks } from '../../common/network-lists.js';
import type { Limit } from '../../values/limits.js';
import type { Feature } from '../feature.js';
import { ANNOTATIONS, type Settings } from './annotations.js';
import { commonTableOf, type RateLimit } from './buckets.js';
import type { ClientLimits } from './model.js';
import { isShared, publishLimits } from './plan.js';

export const CLIENT_LIMITS = {
  annotations: ANNOTATIONS,
  publish(settings: Settings, instance) {
    publishNetworks(instance, settings.limitExemptRange);
    return publishLimits(settings, instance);
  },
  objectPolicy(settings: Settings, instance) {
    const clientLimits = addressLimitsOf(settings, instance);
    return clientLimits && { clientLimits };
  },
  origin: 'rate-limit-*, limit-*',
  reason: 'rate-limit',
  rules: ({ clientLimits }) =>
    clientLimits && [{ snippet: 'backend-client-limits', args: { ...clientLimits, counter: 0 } }],
  // HAProxy allows no stick table in `defaults`.
  needsOwnSection: ({ clientLimits }) =>
    clientLimits !== undefined && !clientLimits.namespace && !commonTableOf(clientLimits.rates),
  actions: ({ clientLimits }) => clientLimits && actionsOf(clientLimits),
  isAccessNeutral: true,
} satisfies Feature;

export const KEY_LIMITS = {
  objectPolicy(settings: Settings, instance) {
    const keyLimits = keyLimitsOf(settings, instance);
    const keyClaim = keyLimits?.key?.source === 'claim' ? keyLimits.key.name : undefined;
    return keyLimits && { keyLimits, keyClaim };
  },
  origin: 'rate-limit-key*',
  reason: 'rate-limit',
  rules({ keyLimits, clientLimits, basicAuth, followsPassword }) {
    // Limits by address take sc0, and basic authentication takes sc1.
    const counter = [clientLimits, basicAuth ?? followsPassword, undefined].indexOf(undefined);
    return keyLimits && [{ snippet: 'backend-client-limits', args: { ...keyLimits, counter } }];
  },
  actions: ({ keyLimits }) => keyLimits && actionsOf(keyLimits),
  isAccessNeutral: true,
} satisfies Feature;

function exemptOf({ limitExemptRange: networks }: Settings, instance: Instance): ClientLimits['exempt'] {
  return networks && { networks, directory: listDirectoryOf(instance) };
}

function addressLimitsOf(settings: Settings, instance: Instance): ClientLimits | undefined {
  const { rateLimitRps, rateLimitRpm, connectionLimit: connections } = settings;
  if (!rateLimitRps && !rateLimitRpm && !connections) return undefined;
  const rates = ratesOf(settings, rateLimitRps, rateLimitRpm);
  return {
    rates,
    connections: connections && { max: connections.max, status: statusOf(connections) },
    exempt: exemptOf(settings, instance),
    ...(rates.length > 0 &&
      isShared(settings, instance) && { isShared: true, namespace: instance.renderSubject.namespace }),
  };
}

function keyLimitsOf(settings: Settings, instance: Instance): ClientLimits | undefined {
  const { rateLimitKeyRps, rateLimitKeyRpm, rateLimitKey } = settings;
  if (!rateLimitKeyRps && !rateLimitKeyRpm) return undefined;
  return {
    rates: ratesOf(settings, rateLimitKeyRps, rateLimitKeyRpm),
    exempt: exemptOf(settings, instance),
    key: rateLimitKey ?? { source: 'address' },
    isShared: isShared(settings, instance) || undefined,
    namespace: instance.renderSubject.namespace,
  };
}

function ratesOf({ rateLimitBurst }: Settings, perSecond?: Limit, perMinute?: Limit): RateLimit[] {
  const rate = (limit: Limit | undefined, seconds: 1 | 60): RateLimit[] => {
    if (!limit) return [];
    // NGINX does not count the first request towards the burst.
    const burst = limit.nginx ? limit.max * (rateLimitBurst ?? 5) + 1 : limit.max * (rateLimitBurst ?? 1);
    return [{ max: limit.max, seconds, burst, status: statusOf(limit) }];
  };
  return [...rate(perSecond, 1), ...rate(perMinute, 60)];
}

function statusOf({ nginx }: Limit): number {
  return nginx ? 503 : 429;
}

function actionsOf({ rates, key, isShared }: ClientLimits): TrafficAction[] {
  const client = key && key.source !== 'address' ? `value of the ${key.source} ${key.name}` : 'address';
  const place = isShared ? 'across all proxies' : 'in each proxy';
  return rates.map(({ max, seconds }) => ({
    description: `limit of ${max} requests a ${seconds === 1 ? 'second' : 'minute'} for each ${client}, ${place}`,
  }));
}
