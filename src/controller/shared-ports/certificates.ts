// The certificates of the shared Gateway and its ListenerSets. They compete with those of the Ingresses, name by name,
// and each object writes its own lines of crt-list.txt.
import type { Rank } from '../common/cells.js';
import { rankOf } from '../common/claims.js';
import { inClass } from '../common/extra-classes.js';
import { type Instance, objectKey, type PlanReader } from '../common/instance.js';
import { hostScore } from '../features/host-ownership/reservations.js';
import { isSharedGateway, SHARED_PORTS, sharedContextOf } from '../features/shared-gateway/settings.js';
import { keptHostsOf } from '../gateway/hosts/kept-hosts.js';
import { matchesName } from '../gateway/listeners/listeners.js';
import { keyOf } from '../gateway/parent-gateway.js';
import { entriesForKeptHost } from '../gateway/tls/crt-list.js';
import type { CrtListEntry, Listener, ListenerSpec } from '../gateway/types.js';
import { chooseOffer } from '../ingress/tls/choice.js';
import { type CertificateEntry, servedEntries } from '../ingress/tls/crt-list.js';
import { publishChoices } from '../ingress/tls/served.js';

/** A listener that has its hostname, with the certificates of its object for that port. */
interface SecureListener {
  listener: Pick<Listener, 'id' | 'hostname' | 'programmed'>;
  entries: CrtListEntry[];
}

/** The instance of a Gateway or a ListenerSet, in the class whose address it has. */
export function inSharingClass<T extends Pick<Instance, 'renderSubject' | 'shared' | 'extraContext'>>(instance: T): T {
  const { renderSubject, shared, extraContext } = instance;
  const isGateway = renderSubject.alias === 'gateways';
  const gateway = isGateway ? renderSubject : shared.select('routing', 'listener-set', objectKey(instance))?.parent;
  return inClass(instance, gateway && sharedContextOf(extraContext, gateway)?.extraClass);
}

export function offerCertificates(instance: Instance): void {
  const { shared } = instance;
  const rank = ownRank(instance);
  const names = new Set<string>();
  const offer = (hostname: string, name: string, entries: CrtListEntry[]): void => {
    const secrets = entries.map(({ secret }) => secret);
    const specificFirst = `${String(1000 - hostScore(hostname)).padStart(3, '0')} ${rank}`;
    shared.publish('offer', name, { rank, hostname, secrets }, { rank: specificFirst, title: null });
    names.add(name);
  };
  const listeners = secureListeners(instance);
  for (const { listener, entries } of listeners) {
    const { id, hostname = '*', programmed } = listener;
    shared.publish('https-listener', hostname, true);
    if (!programmed) continue;
    const selected = entries.filter(({ host }) => selects(listeners, host) === listener);
    for (const [name, own] of Map.groupBy(selected, ({ host }) => host)) {
      offer(hostname, name, own);
    }
    for (const host of keptHostsOf(instance, id)) {
      const covering = entriesForKeptHost({ entries }, host);
      if (covering.length > 0) offer(host, host, covering);
    }
  }
  if (names.size > 0) shared.publish('names', rank, [...names]);
}

/** Publishes the names for which the object's certificate is chosen. */
export function publishChosenCertificates(instance: Instance): void {
  const rank = ownRank(instance);
  const names = offeredNames(instance, rank);
  const choices = names.flatMap((name) => {
    const offer = chooseOffer(instance, name);
    return offer?.rank === rank ? [{ name, offer }] : [];
  });
  const groups = publishChoices(instance, { rank, listed: new Set(names) }, choices);
  if (groups.length > 0) instance.shared.publish('line-groups', rank, groups);
}

export function listenerCertificateEntries(instance: PlanReader & Pick<Instance, 'item'>): CertificateEntry[] {
  const rank = ownRank(instance);
  return servedEntries(instance, rank, offeredNames(instance, rank));
}

function ownRank(instance: Pick<Instance, 'item' | 'renderSubject'>): Rank {
  return rankOf(instance, instance.renderSubject.alias);
}

function offeredNames({ shared }: Pick<Instance, 'shared'>, rank: Rank): string[] {
  return shared.select('shared-tls', 'names', rank) ?? [];
}

function secureListeners(instance: Instance): SecureListener[] {
  return instance.renderSubject.alias === 'gateways' ? listenersOfGateway(instance) : listenersOfSet(instance);
}

function listenersOfGateway(instance: Instance): SecureListener[] {
  const { shared, extraContext, renderSubject } = instance;
  if (!isSharedGateway(extraContext, renderSubject)) return [];
  const { listeners = [], sockets = [] } = shared.select('routing', 'gateway', objectKey(instance)) ?? {};
  const entries = sockets.find(({ port }) => port === SHARED_PORTS.https)?.certificates?.entries ?? [];
  return listeners.filter(isSecure).flatMap(({ id }) => {
    const listener = shared.select('gateways', 'listener', id);
    return listener ? [{ listener, entries }] : [];
  });
}

function listenersOfSet(instance: Instance): SecureListener[] {
  const { shared, extraContext } = instance;
  const key = objectKey(instance);
  const parent = shared.select('routing', 'listener-set', key)?.parent;
  if (!parent || !isSharedGateway(extraContext, parent)) return [];
  const { listeners = [], certificates = [] } =
    shared.select('routing', `listener sets of ${keyOf(parent)}`, key) ?? {};
  return listeners.flatMap((spec, index) => {
    const listener = isSecure(spec) && shared.select('listener-sets', `listeners of ${keyOf(parent)}`, spec.id);
    return listener ? [{ listener, entries: certificates[index]?.entries ?? [] }] : [];
  });
}

function isSecure({ port, protocol }: ListenerSpec): boolean {
  return port === SHARED_PORTS.https && protocol === 'HTTPS';
}

/** The most specific of an object's listeners for a name. */
function selects(listeners: SecureListener[], name: string): SecureListener['listener'] | undefined {
  const matching = listeners.map(({ listener }) => listener).filter((listener) => matchesName(listener, name));
  const score = ({ hostname = '*' }: SecureListener['listener']): number => hostScore(hostname);
  return matching.find((listener) => matching.every((other) => score(other) <= score(listener)));
}
