// ListenerSets belong to other tenants than their Gateway, so nothing here may fail, however many or large they are.
import { sortBy } from 'rendergate';
import { objectKey } from '../../common/instance.js';
import { isSharedGateway } from '../../features/shared-gateway/settings.js';
import { publishCrtList } from '../tls/crt-list-file.js';
import { broaderHolder, type Holder, type PortHolders } from '../hosts/holders.js';
import { keepOwnedHosts } from '../hosts/kept-hosts.js';
import { grantPorts, withinBudget } from '../listener-sets/limits.js';
import { conflictOf, isValid, socketName } from './listeners.js';
import { claimPort } from '../sockets/ports.js';
import { canSharePort, isStream, isSupported, terminatesTls } from './protocols.js';
import type {
  GatewayInstance,
  GatewaySpec,
  ListenerKind,
  ListenerOutcome,
  ListenerSetSpec,
  SocketRequest,
  SocketSpec,
} from '../types.js';

type Ports = Map<number, PortHolders>;

export function publishMergedListeners(instance: GatewayInstance): void {
  const { shared } = instance;
  const key = objectKey(instance);
  const spec = shared.select('routing', 'gateway', key);
  if (!spec) return;
  const requests = spec.allowsSets ? shared.selectValues('routing', `listener sets of ${key}`) : [];
  const sets = withinBudget(
    key,
    sortBy(requests, ({ rank }) => rank),
  );
  const ports: Ports = new Map();
  const own = spec.listeners.map((listener): Holder => ({ listener, order: 0, key, outcome: {} }));
  for (const holder of own.filter(({ listener }) => isSupported(listener))) hold(ports, holder);
  const added = sets.map((set, index) => addSet(ports, own, spec, set, index + 1));
  const requested = added.flat().filter(isHolding);
  const granted = grantPorts(instance, spec, requested);
  for (const { listener, outcome } of requested) {
    if (granted.has(listener.port)) continue;
    outcome.refusal = 'TooManyPorts';
    ports.delete(listener.port);
  }
  for (const holders of ports.values()) noteOverlaps(holders);
  const kept = keepOwnedHosts(instance, ports);
  const sockets = sortBy([...ports], ([port]) => port).map(([port, holders]) =>
    publishPort(instance, spec, port, holders, own, kept.get(port)),
  );

  shared.publish('merged', key, {
    sockets,
    outcomes: own.map(({ outcome }) => outcome),
    setListeners: kindsOf(requested.filter(isHolding)),
    hasSets: sets.length > 0,
  });
  sets.forEach((set, index) => {
    const outcomes = (added[index] ?? []).map(({ outcome }) => outcome);
    shared.publish('outcomes', set.key, outcomes);
  });
}

/** A listener that is invalid for another reason keeps its hostname, so that a missing Secret does not give it away. */
function isHolding({ listener, outcome }: Holder): boolean {
  return isSupported(listener) && !outcome.refusal;
}

function hold(ports: Ports, holder: Holder): void {
  const { port, hostname = '*' } = holder.listener;
  const holders = ports.getOrInsert(port, new Map());
  if (!holders.has(hostname)) holders.set(hostname, holder);
}

/** A listener that loses to an earlier object is in no conflict with the other listeners of its own set. */
function addSet(ports: Ports, own: Holder[], spec: GatewaySpec, set: ListenerSetSpec, order: number): Holder[] {
  const all = set.listeners.map((listener): Holder => {
    const refusal = listener.isForeign
      ? 'HostNotOwned'
      : isSupported(listener) && (conflictWithEarlier(ports, own, listener) ?? bypassOf(spec, listener));
    return { listener, order, key: set.key, outcome: refusal ? { refusal } : {} };
  });
  const rest = all.filter(isHolding).map(({ listener }) => listener);
  all.forEach((holder, index) => {
    const { listener, outcome } = holder;
    if (!isHolding(holder)) return;
    if (conflictOf(listener, rest)) {
      outcome.refusal = 'OwnConflict';
      return;
    }
    if (listener.protocol === 'HTTPS' && validationOf(spec, listener.port) === 'unusable') outcome.lacksCa = true;
    else if (isValid(listener)) holder.certificates = set.certificates[index];
    hold(ports, holder);
  });
  return all;
}

function conflictWithEarlier(ports: Ports, own: Holder[], listener: Holder['listener']): ListenerOutcome['refusal'] {
  const holders = ports.get(listener.port);
  const [first] = holders?.values() ?? [];
  if (!holders || !first) return undefined;
  // The Gateway's listeners can conflict with each other. Those of the sets all fit the first.
  const earlier = first.order === 0 ? ownOnPort(own, listener.port) : [first];
  if (earlier.some((other) => !canSharePort(listener, other.listener))) return 'ProtocolConflict';
  return holders.has(listener.hostname ?? '*') ? 'HostnameConflict' : undefined;
}

/** A listener whose protocol cannot enforce a rule of the Gateway could serve its hostname to anyone. */
function bypassOf(spec: GatewaySpec, listener: Holder['listener']): ListenerOutcome['refusal'] {
  if (spec.authenticates && isStream(listener)) return 'Authenticated';
  const verifiesClients = (spec.validations[listener.port] ?? 'none') !== 'none';
  return verifiesClients && listener.protocol !== 'HTTPS' ? 'VerifiedPort' : undefined;
}

function ownOnPort(own: Holder[], port: number): Holder[] {
  return own.filter(({ listener }) => listener.port === port && isSupported(listener));
}

function validationOf({ validations }: GatewaySpec, port: number): GatewaySpec['validations'][string] {
  return validations[port] ?? validations.default ?? 'none';
}

/** The standard lets a more specific hostname win, whatever the precedence. So the object that loses it is told. */
function noteOverlaps(holders: PortHolders): void {
  for (const [hostname, holder] of holders) {
    const broader = broaderHolder(holders, hostname);
    if (!broader || broader.order === holder.order) continue;
    if (holder.listener.protocol === 'HTTPS' && broader.listener.protocol === 'HTTPS') {
      holder.outcome.overlaps = true;
      broader.outcome.overlaps = true;
    }
    if (broader.order > holder.order || broader.key.split('/')[0] === holder.key.split('/')[0]) continue;
    const count = (broader.outcome.taken?.count ?? 0) + 1;
    broader.outcome.taken = { count, hostname, ...(broader.order === 0 && { by: holder.key }) };
  }
}

/** Claims a Pod port, and publishes the crt-list. The shared Gateway has those of the Ingresses. */
function publishPort(
  instance: GatewayInstance,
  spec: GatewaySpec,
  port: number,
  holders: PortHolders,
  own: Holder[],
  kept: PortHolders = new Map(),
): SocketSpec {
  const ownSocket = spec.sockets.find((socket) => socket.port === port);
  const request: SocketRequest = ownSocket ?? { name: socketName(instance.renderSubject, port), port };
  const { name } = request;
  if (isSharedGateway(instance.extraContext, instance.renderSubject)) return { name, port };
  claimPort(instance, request, ownSocket !== undefined);
  const listeners = [...ownOnPort(own, port), ...holders.values()].map(({ listener }) => listener);
  if (!listeners.some(terminatesTls)) return { name, port };
  const hasDefault = !spec.rejected && publishCrtList(instance, request, holders, kept);
  const validation = listeners.some(({ protocol }) => protocol === 'HTTPS') ? validationOf(spec, port) : 'none';
  return { name, port, tls: { strictSni: !hasDefault, ...(typeof validation === 'object' && { validation }) } };
}

function kindsOf(holders: Holder[]): ListenerKind[] {
  const kinds = new Map<string, ListenerKind>();
  for (const { listener, outcome } of holders) {
    const { socket, port, protocol, passthrough } = listener;
    const id = `${port} ${protocol} ${passthrough}`;
    if (!isValid(listener) || outcome.lacksCa || kinds.has(id)) continue;
    kinds.set(id, { socket, port, protocol, ...(passthrough && { passthrough }) });
  }
  return sortBy([...kinds], ([id]) => id).map(([, kind]) => kind);
}
