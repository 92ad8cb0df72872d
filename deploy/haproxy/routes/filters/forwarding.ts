// The parts of a policy that apply only to forwarded requests: timeouts, retries, sessions and request headers.
import type { Policy } from '../../backend/model.js';
import type { Instance } from '../../common/instance.js';
import type { ExtraContext } from '../../common/settings.js';
import { requireScript } from '../../proxy/lua.js';
import type { RoutePlan } from '../types.js';
import { DEADLINE_SCRIPT, needsDeadlineScript, retryPolicy } from './retry-policy.js';
import { routeSessionCookie } from './session.js';
import type { Filters } from './types.js';

export function forwardingPolicy(instance: Instance, backend: string, filters: Filters): Policy {
  const { requestHeaders, session } = filters;
  const changesForwardedFor = requestHeaders?.some(({ name }) => name.toLowerCase() === 'x-forwarded-for');
  return {
    ...retryPolicy(instance.extraContext, filters),
    sessionCookie: session && routeSessionCookie(instance, backend, session),
    addsForwardedFor: (changesForwardedFor && hasShippedForwardFor(instance.extraContext)) || undefined,
    requestHeaders,
  };
}

function hasShippedForwardFor({ defaults }: ExtraContext): boolean {
  const value = defaults?.['option forwardfor'];
  return value === undefined || value === 'if-none';
}

/** Requests the parts of haproxy.cfg that these policies need. */
export function publishForwarding({ shared, extraContext }: Instance, { backends }: RoutePlan): void {
  const all = backends.flatMap(({ filters }) => filters ?? []);
  if (all.some((filters) => needsDeadlineScript(extraContext, filters))) requireScript(shared, DEADLINE_SCRIPT);
  if (all.some(({ session }) => session)) shared.publish('session', 'any', true);
}
