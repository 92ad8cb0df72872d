// What an awaited object adds to the list of adopted hosts, so that it and its neighbors are served as before.
import { isAwaited, type Reader } from './adopted-list.js';
import { hasAge } from './claims.js';
import { delegatedPaths, isOpenedBy } from './delegations.js';
import { isOwner, type Owners, overlapOfOwn, standingOn } from './owners.js';
import { EVERYONE } from './settings.js';

/** Whether an object is served although these namespaces have its host. Grants and delegations are never overruled. */
export function isAdoptable(instance: Reader, host: string, owners: Owners): boolean {
  if (!owners.claim) return false;
  const { namespace } = instance.renderSubject;
  const isDelegate = !owners.isOverlap && delegatedPaths(instance, owners.namespaces, namespace, host).length > 0;
  return !isDelegate && isAwaited(instance);
}

/** A host gets both namespaces. A wildcard above another namespace's host is opened, so teams can still add hosts below it. */
export function proposeAdoption(instance: Reader, host: string): void {
  const { shared, renderSubject } = instance;
  const propose = (name: string, namespaces: readonly string[]): void => {
    for (const namespace of namespaces) shared.publish('to adopt', `${name} ${namespace}`, [name, namespace]);
  };
  const { owners, claims } = standingOn(instance, host);
  const others = claims.filter((one) => !isOwner(instance, one));
  const overlap = overlapOfOwn(instance, host);
  if (instance.extraContext.keepsHostOwners && isAgeless(instance, host, owners)) propose(host, owners.namespaces);
  if (others.length === 0 && !overlap) return;
  if (owners && !isOwner(instance, owners) ? !isAdoptable(instance, host, owners) : !isAwaited(instance)) return;
  if (overlap?.claim) propose(host, [renderSubject.namespace, EVERYONE]);
  for (const { host: name, namespaces } of others) {
    if (name === host) propose(host, [...namespaces, renderSubject.namespace]);
    else if (!isOpenedBy(instance, namespaces, name)) propose(name, [...namespaces, EVERYONE]);
  }
}

/** In manifests, only its name makes an object the first, so a new object could come before it. */
function isAgeless(instance: Reader, host: string, owners: Owners | undefined): owners is Owners {
  if (owners?.host !== host || !owners.claim || hasAge(owners.claim)) return false;
  return !isOpenedBy(instance, owners.namespaces, host) && isAwaited(instance);
}
