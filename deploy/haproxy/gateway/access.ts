import type { Gateway, ListenerSet } from '../common/gateway-api.js';
import type { Instance } from '../common/instance.js';
import { checkListenerPolicies } from '../foreign-policies/check.js';
import { checkAnnotations } from './annotations.js';
import type { ListenerSpec, Problem } from './types.js';

/**
 * Looks for access rules that cannot be enforced on a Gateway or ListenerSet. Rejects each listener that a policy names,
 * and returns the problem of a rule for the whole object.
 */
export function checkListenerAccess(
  instance: Instance<Gateway | ListenerSet>,
  kind: 'Gateway' | 'ListenerSet',
  consequence: string,
  listeners: ListenerSpec[],
): Problem | undefined {
  const annotation = checkAnnotations(instance, kind, consequence);
  const policies = checkListenerPolicies(instance, kind, consequence);
  for (const listener of listeners) {
    const policy = policies.find(({ sectionName }) => sectionName === listener.name);
    if (policy) listener.rejected ??= { reason: 'UnsupportedValue', message: policy.message };
  }
  const restriction = annotation ?? policies.find(({ sectionName }) => sectionName === undefined);
  return restriction && { reason: 'Invalid', message: `${restriction.field}: ${restriction.message}` };
}
