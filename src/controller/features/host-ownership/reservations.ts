// The hosts that other namespaces' wildcards do not get. permission.ts judges the names that an object declares, and
// frontend-reserved-hosts.eta applies these entries to the name in each request.
import { type TrafficRoute, unique } from 'rendergate';
import type { Shared } from '../../common/cells.js';
import type { Instance } from '../../common/instance.js';
import type { ExtraContext } from '../../common/settings.js';
import { isChallengePath } from '../../common/url-paths.js';
import { isAwaited, type Reader } from './adopted-list.js';
import { ownerGroupOf, type Reservation } from './cells.js';
import { claimRank, isAdopted, wildcardsAbove } from './claims.js';
import { isOpenedBy } from './delegations.js';
import { isOwner, type Owners, ownersOf, standingOn } from './owners.js';
import { adoptsHosts, reservesAllHosts } from './settings.js';

/** A class stands in for the operator, and has those of the grants. */
export function publishReservations(instance: Reader, claimed: string[]): void {
  const { extraContext, renderSubject, shared } = instance;
  // The route of a Gateway gets no request for an Ingress's host, unless the Gateway has another address.
  if (adoptsHosts(extraContext) && renderSubject.alias === 'ingresses') return;
  const isClass = renderSubject.alias.endsWith('classes');
  const reservations = (isClass ? Object.keys(extraContext.hostOwnership?.grants ?? {}) : claimed).flatMap((host) => {
    const owners = ownersOf(instance, host);
    if (owners?.host !== host) return [];
    const isDecisive = isClass ? !owners.claim : owners.claim && isOwner(instance, owners);
    const namespaces = isDecisive && mayGetRequests(instance, owners);
    if (!namespaces) return [];
    const reservation = { host, namespaces, isOpen: isOpen(instance, owners) };
    return !reservation.isOpen && isCovered(instance, owners) ? [] : [reservation];
  });
  const wildcards = reservations.filter(({ host }) => host.startsWith('*.'));
  if (reservations.length > 0) shared.publish('reserved hosts', claimRank(instance), reservations);
  if (wildcards.length > 0) shared.publish('reserved wildcards', claimRank(instance), wildcards);
}

export function reservationsOf(instance: Reader, cell: 'reserved hosts' | 'reserved wildcards'): Reservation[] {
  return instance.shared.select(ownerGroupOf(instance.renderSubject), cell, claimRank(instance)) ?? [];
}

/**
 * Undefined if the host needs no reservation. In the mode `adopt`, it needs one only below a wildcard that a namespace has
 * opened for itself. An adopted wildcard keeps the requests that it got.
 */
function mayGetRequests(instance: Reader, { host, namespaces }: Owners): readonly string[] | undefined {
  if (reservesAllHosts(instance.extraContext)) return namespaces;
  const above = wildcardsAbove(host).flatMap((wildcard) => standingOn(instance, wildcard).claims);
  const others = above.filter((one) => one.namespaces.some((namespace) => !namespaces.includes(namespace)));
  const adopted = others.filter(({ claim }) => claim && isAdopted(claim));
  if (adopted.length === others.length || isAwaited(instance)) return undefined;
  return unique([...namespaces, ...adopted.flatMap((one) => one.namespaces)]);
}

/** Whether the frontends of Gateways need their rules. Without a reservation, no request pays for them. */
export function hasReservations(extraContext: ExtraContext, count: Shared['count']): boolean {
  return reservesAllHosts(extraContext) || (adoptsHosts(extraContext) && count('host-owners', 'reserved hosts') > 0);
}

function isOpen(instance: Reader, { host, namespaces }: Owners): boolean {
  return isOpenedBy(instance, namespaces, host);
}

/** The reservation of a wildcard with the same owners is enough, and lets the delegates of that wildcard serve the host. */
function isCovered(instance: Reader, { host, namespaces }: Owners): boolean {
  const [wildcard] = wildcardsAbove(host);
  const above = wildcard === undefined ? undefined : ownersOf(instance, wildcard);
  return Boolean(
    above && !above.isOverlap && above.namespaces.join() === namespaces.join() && !isOpen(instance, above),
  );
}

/** SCORE|NAMESPACE|NAMESPACE|. src/config/shipped-contract.ts describes it too. */
export function reservationValue({ host, namespaces, isOpen }: Reservation): string {
  return [isOpen ? 0 : hostScore(host), ...namespaces, ''].join('|');
}

export const EXACT_HOST_SCORE = 999;

/** The more specific of two names that include a host has the higher score. */
export function hostScore(host: string): number {
  return host.startsWith('*') ? host.length : EXACT_HOST_SCORE;
}

/**
 * The part of a route's traffic declaration that tells whether the frontend applies reservations to it.
 * @param gatewayNamespace That namespace has the Gateway's address, so it gets every request that no tenant takes.
 */
export function declaredReach(
  { extraContext, renderSubject: { namespace } }: Pick<Instance, 'extraContext' | 'renderSubject'>,
  { host, path }: Pick<TrafficRoute, 'host' | 'path'>,
  gatewayNamespace?: string,
): Pick<TrafficRoute, 'skipsReservedHosts'> {
  const isSolver = isChallengePath(path) && extraContext.hostOwnership?.solverNamespaces?.includes(namespace);
  const isSubject = reservesAllHosts(extraContext) || (adoptsHosts(extraContext) && host.startsWith('*.'));
  const applies = isSubject && namespace !== gatewayNamespace && !isSolver;
  return applies ? { skipsReservedHosts: true } : {};
}
