import type { Traffic } from 'rendergate';
import type { ControllerResources, Instance } from '../common/instance.js';
import { storedList } from '../features/host-ownership/adopted-list.js';
import { claimableHosts, claimHosts, claimRank } from '../features/host-ownership/claims.js';
import { recordedHosts } from '../features/host-ownership/delegates.js';
import { publishDelegations, readDelegations } from '../features/host-ownership/delegations.js';
import { adoptsHosts, enforcesOwnership } from '../features/host-ownership/settings.js';
import { gatewayApiHosts } from '../gateway/hosts/ownership.js';
import { ingressHosts } from '../ingress/hosts/ownership.js';

export function publishClaims(
  { item, renderSubject, resources, shared, extraContext }: Omit<Instance, 'traffic' | 'event'>,
  controller: Partial<ControllerResources>,
): void {
  // The object's other components record its Events and its traffic.
  const traffic = { fault: ignore } as Partial<Traffic> as Traffic;
  const instance = { item, renderSubject, resources, shared, extraContext, traffic, event: ignore };
  const hostsOf = renderSubject.alias === 'ingresses' ? ingressHosts : gatewayApiHosts;
  const hosts = enforcesOwnership(extraContext) ? hostsOf(instance) : undefined;
  const recorded = recordedHosts(instance, controller, hosts !== undefined);
  if (hosts) {
    const list = adoptsHosts(extraContext) ? storedList(controller) : undefined;
    const { delegations } = readDelegations(instance);
    claimHosts(instance, claimableHosts(instance, hosts), { recorded, list, delegations });
    publishDelegations(instance, delegations);
  } else if (recorded.length > 0) shared.publish('unserved delegate', claimRank(instance), recorded);
}

function ignore(): void {}
