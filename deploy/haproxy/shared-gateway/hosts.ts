// Decides which hosts the routes of the shared Gateway get.
import { unique } from 'rendergate';
import { isAcmeSolver } from '../common/acme-solver.js';
import { ownerOf } from '../common/claims.js';
import { type Instance, objectKey, warn } from '../common/instance.js';
import { gatewayEntryPoint, INGRESS_ENTRY_POINT } from '../common/traffic.js';
import { SHARED_PORTS, sharedGatewayOf } from '../features/shared-gateway/settings.js';
import { socketName } from '../gateway/listeners/listeners.js';
import { routePlanOf } from '../routes/cells.js';

/** Requests that the frontend of the Ingresses gives to the shared Gateway. `host` can be a wildcard. */
interface Handoff {
  host: string;
  path?: string;
}

const MAX_WARNINGS = 3;

/** Tells the Ingresses which hosts they leave to this route, and the route which hosts it waits for. */
export function publishSharedHosts(instance: Instance): void {
  const { shared, renderSubject } = instance;
  if (renderSubject.alias === 'gateways') {
    if (shared.select('gateways', 'shared-gateway', objectKey(instance))) declareHandoff(instance, { host: '*' });
    return;
  }
  for (const handoff of handoffsOf(instance)) declareHandoff(instance, handoff);
  if (isAcmeSolver(instance)) return;

  const waiting = new Map<string, string[]>();
  for (const host of namedHosts(instance)) {
    const keeper = keeperOf(instance, host);
    if (keeper) waiting.set(keeper, [...(waiting.get(keeper) ?? []), host]);
    else shared.publish('routed', host, true);
  }
  for (const [ingress, hosts] of [...waiting].slice(0, MAX_WARNINGS)) warnOfIngress(instance, ingress, hosts);
}

export function handoffsOf(instance: Instance): Handoff[] {
  const hosts = namedHosts(instance);
  if (hosts.length === 0) return [];
  if (isAcmeSolver(instance)) return challengesOf(instance, hosts);
  // The wildcard of an Ingress covers one label, so a route with the same wildcard still gets the deeper names.
  return hosts.filter((host) => host.startsWith('*') || !keeperOf(instance, host)).map((host) => ({ host }));
}

/** A solver gets its challenges whichever kind has the host, and takes no other request. */
function challengesOf(instance: Instance, hosts: string[]): Handoff[] {
  const matches = (routePlanOf(instance)?.rules ?? []).flatMap((rule) => rule.matches).filter(({ regex }) => !regex);
  const paths = unique(matches.map(({ path }) => path.replace(/\/$/, '')));
  return hosts.filter((host) => !host.startsWith('*')).flatMap((host) => paths.map((path) => ({ host, path })));
}

/** The "namespace/name" of an Ingress that keeps the host from routes. */
function keeperOf({ shared }: Instance, host: string): string | undefined {
  const rank = shared.select('routing', 'kept-from-routes', host);
  return rank && ownerOf(rank);
}

/** The hosts and wildcards that a route has on the shared Gateway and its ListenerSets. */
function namedHosts(instance: Instance): string[] {
  const { shared, extraContext } = instance;
  const gateway = sharedGatewayOf(extraContext);
  const sites = routePlanOf(instance)?.sites;
  if (!gateway || !sites) return [];
  const sockets = Object.values(SHARED_PORTS).map((port) => socketName(gateway, port));
  const isShared = (id: string): boolean => {
    const listener = shared.select('gateways', 'listener', id) ?? shared.select('listener-sets', 'listener', id);
    return listener !== undefined && sockets.includes(listener.socket);
  };
  const listeners = new Set(unique(sites.map(({ listener }) => listener)).filter(isShared));
  const named = sites.filter(({ listener, hostname }) => listeners.has(listener) && hostname !== '*');
  return unique(named.map(({ hostname }) => hostname));
}

function declareHandoff({ traffic, extraContext }: Instance, handoff: Handoff): void {
  const { namespace = '', name = '' } = sharedGatewayOf(extraContext) ?? {};
  const to = {
    http: gatewayEntryPoint(namespace, name, SHARED_PORTS.http),
    https: gatewayEntryPoint(namespace, name, SHARED_PORTS.https),
  };
  traffic.handoff({ entryPoint: INGRESS_ENTRY_POINT, ...handoff, to });
}

function warnOfIngress(instance: Instance, ingress: string, hosts: string[]): void {
  const more = hosts.length > 1 ? ` and ${hosts.length - 1} more` : '';
  const cause = `gets no requests for ${hosts[0]}${more} while Ingress ${ingress} has that host`;
  const fix = 'to move it, annotate each of its Ingresses with rendergate.dev/prefer-routes: "true"';
  warn(instance, 'HostServedByIngress', `${cause}; ${fix}`);
}
