// A wildcard listener of a ListenerSet is more specific than the Gateway's, and would take the hosts below it from the
// routes of their owners. Such a host stays with the broader listener, unless its owner attaches a route to the set.
import { sortBy } from 'rendergate';
import type { Rank } from '../../common/cells.js';
import { namespaceOf } from '../../common/claims.js';
import { type Instance, objectKey } from '../../common/instance.js';
import { isAwaited } from '../../features/host-ownership/adopted-list.js';
import { claimRank, isAdopted } from '../../features/host-ownership/claims.js';
import { ownersOf } from '../../features/host-ownership/owners.js';
import { enforcesOwnership } from '../../features/host-ownership/settings.js';
import { broaderHolder, type Holder, holderOf, type PortHolders } from './holders.js';

/** A route has this host on the listener with this hostname. */
export type RoutedHost = { host: string; listener: string; rank: Rank };

/** These keep a route and a Gateway within the size limit of an instance. */
const MAX_HOSTS_OF_ROUTE = 500;
const MAX_LENGTH_OF_GATEWAY = 64_000;

/** @param routed `gateway` is "namespace/name". */
export function publishRoutedHosts(
  instance: Instance,
  routed: { gateway: string; port: unknown; listener: string; host: string }[],
): void {
  const rank = claimRank(instance);
  const belowWildcards = routed.filter(({ host, listener }) => host !== listener);
  for (const { gateway, port, listener, host } of belowWildcards.slice(0, MAX_HOSTS_OF_ROUTE)) {
    const key = `${host} ${listener} ${instance.renderSubject.namespace}`;
    const cell = `hosts on ${gateway}:${String(port)}` as const;
    instance.shared.publish(cell, key, { host, listener, rank }, { rank, title: null });
  }
}

/** For each port, the hosts that do not go to their most specific listener. Publishes them by listener. */
export function keepOwnedHosts(instance: Instance, ports: Map<number, PortHolders>): Map<number, PortHolders> {
  const kept = new Map<number, PortHolders>();
  if (!enforcesOwnership(instance.extraContext)) return kept;
  const byListener = new Map<string, string[]>();
  let room = MAX_LENGTH_OF_GATEWAY;
  for (const [port, holders] of ports) {
    const ofPort: PortHolders = new Map();
    kept.set(port, ofPort);
    for (const [host, routed] of contestedHosts(instance, port, holders)) {
      const holder = ownersListener(instance, holders, host, routed);
      if (!holder) continue;
      const { id, socket } = holder.listener;
      room -= host.length + id.length + socket.length + 30;
      if (room < 0) break;
      ofPort.set(host, holder);
      byListener.getOrInsert(id, []).push(host);
    }
  }
  for (const [id, hosts] of byListener) instance.shared.publish('kept-hosts', id, hosts);
  return kept;
}

/** The hosts that a listener has besides those that select it. */
export function keptHostsOf({ shared, extraContext }: Pick<Instance, 'shared' | 'extraContext'>, id: string): string[] {
  return (enforcesOwnership(extraContext) && shared.select('gateway-listeners', 'kept-hosts', id)) || [];
}

/** Oldest first. The Gateway depends on its routes only if a tenant's wildcard hides a part of another listener. */
function contestedHosts(instance: Instance, port: number, holders: PortHolders): Map<string, RoutedHost[]> {
  const hosts = new Map<string, RoutedHost[]>();
  if (![...holders].some(([name, holder]) => isTenantWildcard(instance, holder) && broaderHolder(holders, name)))
    return hosts;
  const all = instance.shared.selectValues('host-claims', `hosts on ${objectKey(instance)}:${port}`);
  for (const routed of sortBy(all, ({ rank }) => rank)) {
    if (holders.has(routed.host) || !isTenantWildcard(instance, holderOf(holders, routed.host))) continue;
    hosts.getOrInsert(routed.host, []).push(routed);
  }
  return hosts;
}

/** Undefined if the host stays with its most specific listener. */
function ownersListener(instance: Instance, holders: PortHolders, host: string, all: RoutedHost[]): Holder | undefined {
  const owners = ownersOf(instance, host);
  if (!owners || owners.isOverlap) return undefined;
  const used = all.filter(({ rank }) => owners.namespaces.includes(namespaceOf(rank))).map(({ listener }) => listener);
  const selected = holderOf(holders, host);
  for (let holder = selected; holder; holder = broaderHolder(holders, hostnameOf(holder))) {
    if (used.includes(hostnameOf(holder))) return holder === selected ? undefined : holder;
    if (!isTenantWildcard(instance, holder) || owners.namespaces.includes(namespaceOfHolder(holder))) break;
  }
  return undefined;
}

/** An adopted wildcard keeps the hosts that it had. */
function isTenantWildcard(instance: Instance, holder: Holder | undefined): boolean {
  if (!holder || !hostnameOf(holder).startsWith('*.')) return false;
  if (namespaceOfHolder(holder) === instance.renderSubject.namespace || isAwaited(instance)) return false;
  const claim = instance.shared.select('host-wildcards', 'oldest', hostnameOf(holder));
  return !(claim && isAdopted(claim));
}

function hostnameOf({ listener }: Holder): string {
  return listener.hostname ?? '*';
}

function namespaceOfHolder({ key }: Holder): string {
  return key.slice(0, key.indexOf('/'));
}
