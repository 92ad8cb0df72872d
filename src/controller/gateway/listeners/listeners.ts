import { fail, identifier, sha256 } from 'rendergate';
import { isName, isPort, listOf } from '../../common/fields.js';
import type { GatewayListener } from '../../common/gateway-api.js';
import { includesHost, parseHost } from '../../common/hostnames.js';
import { type Subject, warn } from '../../common/instance.js';
import { fitsSharedPorts, sharedContextOf } from '../../features/shared-gateway/settings.js';
import { canSharePort, isSupported, PROTOCOL_FIX, unsupportedProtocol } from './protocols.js';
import { readRouteKinds } from './route-kinds.js';
import type { Listener, ListenerOwner, ListenerSpec, ObjectName, Problem } from '../types.js';
import { listenerFilterProblem } from '../unknown-fields.js';

export const MAX_LISTENERS = 64;
const MAX_ID_LENGTH = 120;
const NO_SHARED_PORT: Problem = {
  reason: 'PortUnavailable',
  field: 'port',
  message: 'this Gateway has the ports of the Ingresses; use HTTP on port 80, HTTPS on port 443, or another Gateway',
};

export function isValid({ rejected, lacksCertificate }: ListenerSpec): boolean {
  return !rejected && !lacksCertificate;
}

/** Whether a listener's hostname includes a name, which can be a wildcard too. */
export function matchesName({ hostname = '*' }: Pick<Listener, 'hostname'>, name: string): boolean {
  return includesHost(hostname, name);
}

export function planListener(listener: ListenerSpec, isServed: boolean): Listener {
  const { name, id, socket, port, protocol, hostname, kinds, namespaces, passthrough } = listener;
  const programmed = isServed && isValid(listener);
  const optional = { ...(hostname && { hostname }), ...(passthrough && { passthrough }) };
  return { name, id, socket, port, protocol, ...optional, kinds, programmed, namespaces };
}

/** Validates spec.listeners, except for TLS and conflicts. It fails only for what the API server would refuse as well. */
export function readListeners(instance: ListenerOwner, gateway: ObjectName): ListenerSpec[] {
  const given = listOf(instance.item.spec?.listeners);
  if (given.length === 0 || given.length > MAX_LISTENERS) {
    fail('spec.listeners', `has ${given.length} listeners`, {
      expected: `a list of 1 to ${MAX_LISTENERS} listeners`,
      fix: given.length === 0 ? 'add { name: http, port: 80, protocol: HTTP }' : 'move some to a ListenerSet',
    });
  }
  const listeners = given.map((listener, i) => readListener(instance, gateway, listener ?? {}, `spec.listeners[${i}]`));
  for (const [i, listener] of listeners.entries()) {
    if (listeners.find(({ name }) => name === listener.name) !== listener) {
      fail(`spec.listeners[${i}].name`, 'is the name of another listener', { fix: 'rename one of them' });
    }
  }
  return listeners;
}

function readListener(
  instance: ListenerOwner,
  gateway: ObjectName,
  { name, port, protocol, hostname, allowedRoutes, tls, filters }: GatewayListener,
  field: string,
): ListenerSpec {
  if (!isName(name)) fail(`${field}.name`, 'is not a valid name', { fix: 'use a DNS name, such as http' });
  if (!isPort(port)) fail(`${field}.port`, 'is not a port', { fix: 'use a number from 1 to 65535' });
  if (typeof protocol !== 'string') fail(`${field}.protocol`, 'is not a protocol', { fix: PROTOCOL_FIX });
  if (protocol === 'HTTP' && tls) fail(`${field}.tls`, 'is not allowed for HTTP', { fix: 'set protocol: HTTPS' });
  if (protocol === 'TCP' && (tls || hostname)) {
    fail(`${field}.${tls ? 'tls' : 'hostname'}`, 'is not allowed for TCP', { fix: 'remove it, or set protocol: TLS' });
  }
  const from = allowedRoutes?.namespaces?.from ?? 'Same';
  const selector = allowedRoutes?.namespaces?.selector;
  if (from === 'Selector' && !selector) {
    warn(
      instance,
      'NoRoutesAllowed',
      `listener ${name}: allowedRoutes.namespaces has no selector, so no route can attach; add one`,
    );
  }
  const listener: ListenerSpec = {
    name,
    id: listenerId(instance.renderSubject, name),
    socket: socketName(gateway, port),
    port,
    protocol,
    namespaces: from === 'Selector' && selector ? { from, selector } : { from },
    ...readRouteKinds(protocol, allowedRoutes),
  };
  if ((hostname ?? '') !== '') listener.hostname = parseHost(hostname, `${field}.hostname`);
  if (protocol === 'TLS' && tls?.mode === 'Passthrough') listener.passthrough = true;
  const filterProblem = listenerFilterProblem(filters);
  if (filterProblem) listener.rejected = filterProblem;
  const sharedContext = sharedContextOf(instance.extraContext, gateway);
  if (!isSupported(listener)) {
    listener.rejected = unsupportedProtocol(listener);
  } else if (sharedContext && !fitsSharedPorts(sharedContext, port, protocol)) {
    listener.rejected = NO_SHARED_PORT;
    listener.lacksSharedPort = true;
  }
  return listener;
}

/** The standard allows no winner among conflicting listeners. Unsupported protocols conflict with nothing. */
export function conflictOf(listener: ListenerSpec, listeners: ListenerSpec[]): Problem | undefined {
  if (!isSupported(listener)) return undefined;
  const others = listeners.filter((other) => other !== listener && other.port === listener.port && isSupported(other));
  const mixed = others.find((other) => !canSharePort(listener, other));
  if (mixed) {
    return {
      reason: 'ProtocolConflict',
      field: 'port',
      message: `listener ${mixed.name} uses the same port for ${mixed.protocol}; change one port`,
    };
  }
  const same = others.find(({ hostname }) => hostname === listener.hostname);
  return (
    same && {
      reason: 'HostnameConflict',
      field: 'hostname',
      message: `listener ${same.name} has the same port and hostname; change one`,
    }
  );
}

export function socketName({ namespace, name }: ObjectName, port: number): string {
  return idOf(namespace, name, port);
}

/** A ListenerSet can have the name of a Gateway. */
export function listenerId({ alias, namespace, name }: Subject, listener: string): string {
  return alias === 'gateways' ? idOf(namespace, name, listener) : idOf('set', namespace, name, listener);
}

/** Short enough for a file name. A shortened id is longer than any other, so the two forms cannot collide. */
function idOf(...parts: (string | number)[]): string {
  const full = identifier(...parts);
  return full.length <= MAX_ID_LENGTH ? full : `${full.slice(0, MAX_ID_LENGTH - 32)}-${sha256(full).slice(0, 32)}`;
}
