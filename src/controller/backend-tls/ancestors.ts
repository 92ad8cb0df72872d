// The Gateways that a policy is relevant for: those with a route to one of its targets.
import { sortBy } from 'rendergate';
import { winnerOf } from '../common/cells.js';
import { lossReason, ownerOf, rankOf } from '../common/claims.js';
import { listOf } from '../common/fields.js';
import type { Problem } from '../gateway/types.js';
import { targetKey, targetsOf } from './targets.js';
import type { PolicyInstance, PolicyTarget } from './types.js';

export interface Ancestor {
  /** "namespace/name" */
  gateway: string;
  /** Why the policy does not apply to targets that the Gateway uses. */
  detached: Problem[];
}

export function ancestorsOf(instance: PolicyInstance): Ancestor[] {
  const { item, resources, shared, renderSubject } = instance;
  const ancestors = new Map<string, Set<Problem>>();
  for (const target of targetsOf(item)) {
    const users = shared.selectValues('routes', `users of ${targetKey(renderSubject.namespace, target.service)}`);
    if (users.length === 0) continue;
    const service = resources.services.find(renderSubject.namespace, target.service);
    const port = listOf(service?.spec?.ports).find((one) => target.section && one?.name === target.section);
    const isFound = service !== undefined && (target.section === undefined || Boolean(port));
    const problem = isFound ? conflictOf(instance, target) : notFound(target, service !== undefined);
    for (const { gateway } of users.filter((user) => !port || user.port === port.port)) {
      const problems = ancestors.getOrInsert(gateway, new Set());
      if (problem) problems.add(problem);
    }
  }
  return sortBy([...ancestors], ([gateway]) => gateway).map(([gateway, all]) => ({ gateway, detached: [...all] }));
}

function conflictOf(instance: PolicyInstance, { field, service, section }: PolicyTarget): Problem | undefined {
  const key = targetKey(instance.renderSubject.namespace, service, section);
  const winner = winnerOf(instance.shared, 'gateways', 'backend-tls', key).rank;
  const rank = rankOf(instance);
  if (winner === rank) return undefined;
  const cause = `policy ${ownerOf(winner)} applies to Service ${service} instead (${lossReason(winner, rank)})`;
  return { reason: 'Conflicted', message: `${field}: ${cause}; remove the target from one of them` };
}

function notFound({ field, service, section }: PolicyTarget, hasService: boolean): Problem {
  const message = hasService
    ? `${field}.sectionName: Service ${service} has no port ${section}, so the policy does not apply; use a port's name`
    : `${field}: Service ${service} not found; create it or correct the name`;
  return { reason: 'TargetNotFound', message };
}
