import type { RenderConfig } from '../../config/render-config.js';
import { gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { asString, parentsOf, specOf } from './references.js';

interface Listener {
  readonly name: string;
  readonly port: number;
  readonly hostname?: string | undefined;
}

const OPEN_HTTP = { protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } };

/** Listeners for the Gateway `NAMESPACE/NAME`: one for each section name and port that the routes refer to. */
export function assumedListeners(
  gateway: string,
  objects: readonly ManifestObject[],
  config: RenderConfig,
): readonly Listener[] {
  const parents = objects
    .flatMap((route) => parentsOf(route, config).map((parent) => ({ ...parent, route })))
    .filter(({ owner, key }) => gatewayKindOf(owner) === 'Gateway' && key === gateway);
  const listeners = new Map<string, Listener>();
  const ports = new Set<number>();
  const add = (listener: Listener): void => {
    if (listeners.has(listener.name)) return;
    listeners.set(listener.name, listener);
    ports.add(listener.port);
  };
  for (const { sectionName: name, port, route } of parents) {
    if (name === undefined || port === undefined) continue;
    // Listeners on one port conflict unless their hostnames differ.
    add({ name, port, hostname: ports.has(port) ? asString([specOf(route)['hostnames']].flat()[0]) : undefined });
  }
  for (const { port } of parents) if (port !== undefined && !ports.has(port)) add({ name: `port-${port}`, port });
  for (const { sectionName: name } of parents) if (name !== undefined) add({ name, port: freePort(ports) });
  if (listeners.size === 0) add({ name: 'http', port: 80 });
  return [...listeners.values()].map((listener) => ({ ...listener, ...OPEN_HTTP }));
}

function freePort(used: ReadonlySet<number>): number {
  let port = 80;
  while (used.has(port)) port++;
  return port;
}
