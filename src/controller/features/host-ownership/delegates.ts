// Which objects came to a host as delegates. The objects cannot tell: once the owner's oldest one is gone, a delegate
// looks like the first claimant. So each such object has a record, which is a rendered ConfigMap that is read back.
import { sha256 } from 'rendergate';
import type { ControllerResources, Subject } from '../../common/instance.js';
import type { Reader } from './adopted-list.js';
import { ownerGroupOf } from './cells.js';
import { claimRank, delegatedHosts } from './claims.js';
import { delegatedPaths } from './delegations.js';
import { ownersOf } from './owners.js';

const PREFIX = 'host-delegate-';

export function recordName({ alias, namespace, name }: Subject): string {
  return `${PREFIX}${sha256(`${alias} ${namespace} ${name}`).slice(0, 32)}`;
}

/** For each class. In most clusters nobody delegates, and then no object has to look for its record. */
export function publishHasRecords({ shared }: Reader, { hostDelegates }: Partial<ControllerResources>): void {
  if (hostDelegates?.list().some(({ metadata }) => metadata.name.startsWith(PREFIX)))
    shared.publish('has', 'delegates', true);
}

/** @param isServed Otherwise there may be no class that has published anything. */
export function recordedHosts(
  { shared, renderSubject }: Reader,
  { hostDelegates }: Partial<ControllerResources>,
  isServed: boolean,
): string[] {
  if (isServed && !shared.select('host-adoption', 'has', 'delegates')) return [];
  const [record] = hostDelegates?.get(recordName(renderSubject)) ?? [];
  return String(record?.data?.['hosts'] ?? '').match(/\S+/g) ?? [];
}

/** A host stays in the record until the object gives it up, or its namespace owns it. */
export function hostsToRecord(instance: Reader): string[] {
  const { shared, renderSubject } = instance;
  const key = claimRank(instance);
  const foreign = shared.select(ownerGroupOf(renderSubject), 'foreign hosts', key);
  if (!foreign) return shared.select('host-claims', 'unserved delegate', key) ?? [];
  const recorded = new Set(delegatedHosts(instance));
  return foreign.filter((host) => {
    if (recorded.has(host)) return true;
    const owners = ownersOf(instance, host);
    if (!owners?.claim || owners.isOverlap) return false;
    return delegatedPaths(instance, owners.namespaces, renderSubject.namespace, host).length > 0;
  });
}
