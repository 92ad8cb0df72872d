// Who owns a host. A lookup reads a few keys for each label of the host, however many objects there are.
import { sortBy } from 'rendergate';
import type { Rank } from '../../common/cells.js';
import { namespaceOf } from '../../common/claims.js';
import { listOf } from '../../common/fields.js';
import { includesHost } from '../../common/hostnames.js';
import type { Instance } from '../../common/instance.js';
import { claimantOf, claimRank, isAdopted, wildcardsAbove } from './claims.js';
import { isOpenedBy } from './delegations.js';
import { adoptsHosts, EVERYONE } from './settings.js';

export type Owners = {
  namespaces: readonly string[];
  /** The granted or claimed host or wildcard that decides. With `isOverlap`, it is below the wildcard that was looked up. */
  host: string;
  /** The oldest claim to `host`. Without one, the operator's grants decide. */
  claim?: Rank;
  isOverlap?: true;
};

/** `claims` has the oldest claim to the host, and to each wildcard above it that no grant hides. */
type Standing = { owners: Owners | undefined; claims: Owners[] };

declare module '../../common/instance.js' {
  // eslint-disable-next-line @typescript-eslint/no-unused-vars
  interface Instance<Item> {
    /** A component that asks about each of its hosts several times keeps the answers here. */
    standings?: Map<string, Standing>;
  }
}

type Reader = Pick<Instance, 'shared' | 'extraContext' | 'renderSubject' | 'standings'>;

/** The second stage: a namespace gets a wildcard only if no host below it belongs to another namespace already. */
export function claimWildcards(instance: Reader & Pick<Instance, 'item'>): void {
  const { shared, renderSubject } = instance;
  for (const [wildcard, rank] of shared.select('host-claims', 'wildcards', claimRank(instance)) ?? []) {
    const isOpen = adoptsHosts(instance.extraContext) && isOpenedBy(instance, [renderSubject.namespace], wildcard);
    const overlap = isOpen || isAdopted(rank) ? undefined : overlapOf(instance, wildcard, rank);
    if (overlap) shared.publish('overlap', `${renderSubject.namespace} ${wildcard}`, overlap, { rank, title: null });
    else shared.publish('oldest', wildcard, rank, { rank, title: null });
  }
}

function overlapOf(instance: Reader, wildcard: string, rank: Rank): Owners | undefined {
  const { namespace } = instance.renderSubject;
  const grants = Object.entries(instance.extraContext.hostOwnership?.grants ?? {});
  const [host, namespaces] =
    grants.find(([one, to]) => to && one !== wildcard && includesHost(wildcard, one) && !to.includes(namespace)) ?? [];
  if (host && namespaces) return { namespaces, host, isOverlap: true };
  const below = sortBy(instance.shared.selectValues('host-claims', `below ${wildcard}`), (claim) => claim.rank);
  const older = below.find((claim) => claim.rank < rank && namespaceOf(claim.rank) !== namespace);
  return older && { ...claimedBy(instance, older.host, older.rank), isOverlap: true };
}

/** The most specific grant decides, or else the oldest claim to the host or a wildcard above it. Undefined if there is neither. */
export function ownersOf(instance: Reader, host: string): Owners | undefined {
  return standingOn(instance, host).owners;
}

export function standingOn(instance: Reader, host: string): Standing {
  return instance.standings?.getOrInsertComputed(host, () => lookUp(instance, host)) ?? lookUp(instance, host);
}

function lookUp(instance: Reader, host: string): Standing {
  const { shared, extraContext } = instance;
  const grant = closestGrant(instance, host);
  if (grant && isClosed(instance, host, grant)) return { owners: grant, claims: [] };
  if (!grant && extraContext.hostOwnership?.mode === 'grants') return { owners: { namespaces: [], host }, claims: [] };

  const claims: Owners[] = [];
  let owners: Owners | undefined;
  for (const pattern of [host, ...wildcardsAbove(host)]) {
    if (pattern === grant?.host) break;
    const rank = shared.select(pattern.startsWith('*.') ? 'host-wildcards' : 'host-claims', 'oldest', pattern);
    if (!rank) continue;
    const claim = claimedBy(instance, pattern, rank);
    claims.push(claim);
    if (isClosed(instance, host, claim) && !(owners?.claim && owners.claim <= rank)) owners = claim;
  }
  return { owners: owners ?? overlapOfOwn(instance, host), claims };
}

function isClosed(instance: Reader, host: string, owners: Owners): boolean {
  return owners.host === host || !isOpenedBy(instance, owners.namespaces, owners.host);
}

/** What keeps the instance's namespace from a wildcard that it asks for. */
export function overlapOfOwn({ shared, renderSubject }: Reader, host: string): Owners | undefined {
  if (!host.startsWith('*.')) return undefined;
  return shared.select('host-wildcards', 'overlap', `${renderSubject.namespace} ${host}`);
}

function closestGrant(instance: Reader, host: string): Owners | undefined {
  if (!instance.extraContext.hostOwnership?.grants) return undefined;
  return [host, ...wildcardsAbove(host)].map((pattern) => grantOf(instance, pattern)).find((one) => one !== undefined);
}

/** "*" in the grant of a wildcard opens the hosts below it, and does not give away the wildcard itself. */
export function isOwner({ renderSubject }: Reader, { namespaces, host, isOverlap }: Owners): boolean {
  if (isOverlap) return false;
  return namespaces.includes(renderSubject.namespace) || (namespaces.includes(EVERYONE) && !host.startsWith('*.'));
}

export function grantOf({ extraContext }: Reader, host: string): Owners | undefined {
  const grants = extraContext.hostOwnership?.grants ?? {};
  return Object.hasOwn(grants, host) && grants[host] ? { namespaces: listOf(grants[host]), host } : undefined;
}

/** An adopted entry acts like a grant. Its "*" is not needed, because each of its namespaces opens the wildcard. */
function claimedBy({ shared }: Reader, host: string, claim: Rank): Owners {
  const entry = isAdopted(claim) ? shared.select('host-claims', 'adopted', host) : undefined;
  return { namespaces: entry?.filter((one) => one !== EVERYONE) ?? [namespaceOf(claim)], host, claim };
}

/** Says whose the host is, without its name. */
export function describeOwners(host: string, { namespaces, host: decisive, claim, isOverlap }: Owners): string {
  const named = namespaces.filter((one) => one !== EVERYONE);
  const names = named.slice(0, 3).join(', ') + (named.length > 3 ? ` and ${named.length - 3} more` : '');
  const holders = `the ${named.length > 1 ? 'namespaces' : 'namespace'} ${names}`;
  const since = claim && named.length === 1 ? `, whose ${claimantOf(claim).title} came first` : '';
  const whose = claim ? `belongs to ${holders}${since}` : `is granted to ${names ? holders : 'no namespace'}`;
  if (decisive === host) return whose;
  return `${isOverlap ? 'includes' : 'is part of'} ${decisive}, which ${whose}`;
}
