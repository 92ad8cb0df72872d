// In the mode `adopt`, routes without hostnames share the hostname of their listener, as Gateway API requires.
// Its `allowedRoutes` decides who they are. The oldest still owns the host against every object that names it.
import { unique } from 'rendergate';
import type { Instance, Subject } from '../../common/instance.js';
import { claimantOf, claimRank } from './claims.js';
import type { Owners } from './owners.js';
import { adoptsHosts } from './settings.js';

/** @param claimed The hosts that a route without hostnames has from the listeners of its parents. */
export function publishListenerClaims(instance: Instance, claimed: { host: string; parent: Subject }[]): void {
  if (!adoptsHosts(instance.extraContext)) return;
  const { title } = claimantOf(claimRank(instance));
  for (const [host, entries] of Map.groupBy(claimed, (one) => one.host)) {
    const parents = entries.map(({ parent }) => `${parent.alias} ${parent.namespace}/${parent.name}`);
    if (host !== '*') instance.shared.publish('by listener', `${title} ${host}`, unique(parents));
  }
}

/** Whether the route has the host only from parents that also give it to the owner's route. */
export function sharesListener(
  instance: Pick<Instance, 'item' | 'renderSubject' | 'shared'>,
  host: string,
  { claim, host: decisive }: Owners,
): boolean {
  if (!claim || decisive !== host || !instance.renderSubject.alias.endsWith('routes')) return false;
  const [own, owners] = [claimRank(instance), claim].map((rank) =>
    instance.shared.select('host-claims', 'by listener', `${claimantOf(rank).title} ${host}`),
  );
  return own?.every((parent) => owners?.includes(parent)) === true;
}
