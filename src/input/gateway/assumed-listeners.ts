import type { RenderConfig } from '../../config/render-config.js';
import { gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { valuesAt } from '../../store/json-path.js';
import { asString, parentsOf, specOf } from './references.js';

interface Listener {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
  readonly hostname?: string | undefined;
}

export const ALL_NAMESPACES = { namespaces: { from: 'All' } };

/** By route kind. Other kinds need HTTP. */
const PROTOCOLS: Readonly<Record<string, string>> = { TLSRoute: 'TLS', TCPRoute: 'TCP' };
const FIRST_PORTS: Readonly<Record<string, number>> = { HTTP: 80, TLS: 443, TCP: 9000 };

/** Listeners for the Gateway `NAMESPACE/NAME`: one for each section name, port and protocol that the routes need. */
export function assumedListeners(
  gateway: string,
  objects: readonly ManifestObject[],
  config: RenderConfig,
): readonly Listener[] {
  const references = objects
    .flatMap((object) => parentsOf(object, config).map((parent) => ({ ...parent, object })))
    .filter(({ owner, key }) => gatewayKindOf(owner) === 'Gateway' && key === gateway)
    .map((reference) => ({ ...reference, protocol: PROTOCOLS[reference.object.kind] ?? 'HTTP' }));
  const parents = references.filter(({ object }) => gatewayKindOf(object) !== 'ListenerSet');
  // An assumed listener would win a conflict with the listener of a ListenerSet.
  const portsOfSets = references.flatMap(({ object }) =>
    valuesAt(specOf(object), ['listeners'])
      .flat()
      .flatMap((listener) => valuesAt(listener, ['port'])),
  );
  const listeners = new Map<string, Listener>();
  const ports = new Set<number>();
  const add = (listener: Listener): void => {
    if (listeners.has(listener.name)) return;
    listeners.set(listener.name, listener);
    ports.add(listener.port);
  };
  const addOnFreePort = (name: string, protocol: string): void => {
    let port = FIRST_PORTS[protocol] ?? 80;
    while (ports.has(port) || portsOfSets.includes(port)) port++;
    add({ name, port, protocol });
  };
  for (const { sectionName: name, port, protocol, object } of parents) {
    if (name === undefined || port === undefined) continue;
    // Listeners on one port conflict unless their hostnames differ.
    const hostname = ports.has(port) ? asString([specOf(object)['hostnames']].flat()[0]) : undefined;
    add({ name, port, protocol, hostname });
  }
  for (const { port, protocol } of parents)
    if (port !== undefined && !ports.has(port)) add({ name: `port-${port}`, port, protocol });
  for (const { sectionName: name, protocol } of parents) if (name !== undefined) addOnFreePort(name, protocol);
  for (const protocol of new Set(parents.length > 0 ? parents.map((one) => one.protocol) : ['HTTP']))
    if (![...listeners.values()].some((one) => one.protocol === protocol))
      addOnFreePort(protocol.toLowerCase(), protocol);
  return [...listeners.values()].map((listener) => ({
    ...listener,
    ...(listener.protocol === 'TLS' && { tls: { mode: 'Passthrough' } }),
    allowedRoutes: ALL_NAMESPACES,
  }));
}
