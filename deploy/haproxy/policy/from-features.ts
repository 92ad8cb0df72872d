// Translates the access rules and limits of an Ingress or a route into the policy of its backends.
import type { ClientLimits, Policy, RateLimit } from '../backend/model.js';
import type { Instance } from '../common/instance.js';
import { basicAuthOf } from '../features/basic-auth/userlists.js';
import { externalAuthOf } from '../features/external-auth/policy.js';
import type { Settings } from '../annotations/read.js';
import type { Limit } from '../values/limits.js';

/** The same for all backends of the object. */
export function accessPolicyOf(instance: Instance, settings: Settings): Policy {
  const { allowSourceRange: allow, denySourceRange: deny, bodySizeMax, bodyLengthRequired = false } = settings;
  if (settings.blocked) return { blocked: true };
  return {
    sourceRanges: allow || deny ? { allow, deny } : undefined,
    clientLimits: clientLimitsOf(settings),
    bodyLimit: bodySizeMax && { max: bodySizeMax.max, requiresLength: bodyLengthRequired },
    basicAuth: basicAuthOf(instance, settings),
    ...externalAuthOf(instance, settings),
  };
}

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
