// Decides which hosts the routes of the shared Gateway get.
import { unique } from 'rendergate';
import { isAcmeSolver } from '../common/acme-solver.js';
import { ownerOf } from '../common/claims.js';
import { type Instance, objectKey, warn } from '../common/instance.js';
import { gatewayEntryPoint, ingressEntryPoint } from '../common/traffic.js';
import {
  mayBeOffloaded,
  SHARED_PORTS,
  sharedGatewayOf,
  trustsForwardedScheme,
} from '../features/shared-gateway/settings.js';
import { backendsPlanOf, routePlanOf } from '../routes/cells.js';
import type { RouteMatch, RouteSite } from '../routes/types.js';
import { classMark, HTTPS_MARK, sharedSocket } from './sockets.js';

/** Requests that the frontend of the Ingresses gives to the shared Gateway. `host` can be a wildcard. */
interface Handoff {
  host: string;
  /** These two are set for a challenge. `table` is the id of a listener that has its solver. */
  path?: string;
  table?: string;
  isOffloaded?: true | undefined;
}

type Scheme = keyof typeof SHARED_PORTS;

const MAX_WARNINGS = 3;

/** Tells the Ingresses which hosts they leave to this route, and the route which hosts it waits for. */
export function publishSharedHosts(instance: Instance): void {
  const { shared, renderSubject } = instance;
  if (renderSubject.alias === 'gateways') {
    const isOffloaded = mayBeOffloaded(instance.extraContext) || undefined;
    const key = objectKey(instance);
    if (key === instance.extraContext.sharedGateway && shared.select('gateways', 'shared-gateway', key))
      declareHandoff(instance, { host: '*', isOffloaded });
    return;
  }
  for (const handoff of handoffsOf(instance)) declareHandoff(instance, handoff);
  if (isAcmeSolver(instance)) return;

  for (const host of forwardedHosts(instance)) shared.publish('on-https', host, true);
  const waiting = new Map<string, string[]>();
  for (const host of namedHosts(instance)) {
    const keeper = keeperOf(instance, host);
    if (keeper) waiting.getOrInsert(keeper, []).push(host);
    else shared.publish('routed', host, true);
  }
  for (const [ingress, hosts] of [...waiting].slice(0, MAX_WARNINGS)) warnOfIngress(instance, ingress, hosts);
}

/** The keys of a route in gateway-hosts.map, and with a "*" in front those in gateway-wildcards.map. */
export function gatewayKeysOf(instance: Instance): string[] {
  const mark = classMark(instance.extraContext);
  return [
    ...handoffsOf(instance).map(({ host, path, table }) =>
      path === undefined ? host + mark : `${table}@${host}${path}`,
    ),
    ...forwardedHosts(instance).map((host) => host + mark + HTTPS_MARK),
  ];
}

function handoffsOf(instance: Instance): Handoff[] {
  const hosts = namedHosts(instance);
  if (hosts.length === 0) return [];
  if (isAcmeSolver(instance)) return challengesOf(instance);
  // The wildcard of an Ingress covers one label, so a route with the same wildcard still gets the deeper names.
  return hosts.filter((host) => host.startsWith('*') || !keeperOf(instance, host)).map((host) => ({ host }));
}

/** A solver gets its challenges whichever kind has the host, and takes no other request. */
function challengesOf(instance: Instance): Handoff[] {
  const matches = (routePlanOf(instance)?.rules ?? []).flatMap((rule) => rule.matches).filter(hasNoCondition);
  const paths = unique(matches.map(({ path, exact }) => (exact ? path : path.replace(/\/$/, ''))));
  // Any other route for the host would come before a solver that does not name it.
  const namesHost = ({ hostname, routeHostname = hostname }: RouteSite): boolean => !routeHostname.startsWith('*');
  const sites = sharedSites(instance).filter(namesHost);
  return sites.flatMap(({ hostname, listener }) => paths.map((path) => ({ host: hostname, path, table: listener })));
}

function hasNoCondition({ regex, method, headers = [], query = [] }: RouteMatch): boolean {
  return !regex && !method && headers.length + query.length === 0;
}

/** The names whose requests go to port 443 if a trusted proxy has ended their TLS. */
function forwardedHosts(instance: Instance): string[] {
  if (!trustsForwardedScheme(instance.extraContext)) return [];
  const hosts = namedHosts(instance, ['https']);
  return hosts.length === 0 || isAcmeSolver(instance) ? [] : hosts;
}

/** Warns a route that is only on port 80 of the hosts whose forwarded requests go to port 443. */
export function warnOfForwardedHosts(instance: Instance): void {
  if (!trustsForwardedScheme(instance.extraContext)) return;
  const own = new Set(forwardedHosts(instance));
  const isOthers = (host: string): boolean =>
    !own.has(host) && instance.shared.select('shared-hosts', 'on-https', host) === true;
  const missed = namedHosts(instance).find(isOthers);
  if (!missed || isAcmeSolver(instance)) return;
  // A route that only redirects to HTTPS is meant to get none of them.
  if (!backendsPlanOf(instance)?.backends.some(({ service }) => service !== undefined)) return;
  const cause = `gets no requests for ${missed} whose TLS has ended at a trusted proxy, because another route has that host on port 443`;
  warn(instance, 'HostServedOnHttps', `${cause}; to get them, attach this route to that listener too`);
}

/** The "namespace/name" of an Ingress that keeps the host from routes. */
function keeperOf({ shared }: Instance, host: string): string | undefined {
  const rank = shared.select('routing', 'kept-from-routes', host);
  return rank && ownerOf(rank);
}

/** The hosts and wildcards that a route has on the shared Gateway and its ListenerSets. */
function namedHosts(instance: Instance, schemes?: Scheme[]): string[] {
  return unique(sharedSites(instance, schemes).map(({ hostname }) => hostname)).filter((hostname) => hostname !== '*');
}

function sharedSites(instance: Instance, schemes: Scheme[] = ['http', 'https']): RouteSite[] {
  const { shared, extraContext } = instance;
  const sites = routePlanOf(instance)?.sites;
  if (!sharedGatewayOf(extraContext) || !sites) return [];
  const sockets = schemes.map((scheme) => sharedSocket(extraContext, scheme));
  const isShared = (id: string): boolean => {
    const listener = shared.select('gateways', 'listener', id) ?? shared.select('listener-sets', 'listener', id);
    return listener !== undefined && sockets.includes(listener.socket);
  };
  const listeners = new Set(unique(sites.map(({ listener }) => listener)).filter(isShared));
  return sites.filter(({ listener }) => listeners.has(listener));
}

function declareHandoff({ traffic, extraContext }: Instance, handoff: Handoff): void {
  const { namespace = '', name = '' } = sharedGatewayOf(extraContext) ?? {};
  const to = {
    http: gatewayEntryPoint(namespace, name, SHARED_PORTS.http),
    https: gatewayEntryPoint(namespace, name, SHARED_PORTS.https),
  };
  traffic.handoff({ entryPoint: ingressEntryPoint(extraContext), ...handoff, to });
}

function warnOfIngress(instance: Instance, ingress: string, hosts: string[]): void {
  const more = hosts.length > 1 ? ` and ${hosts.length - 1} more` : '';
  const cause = `gets no requests for ${hosts[0]}${more} while Ingress ${ingress} has that host`;
  const fix = 'to move it, annotate each of its Ingresses with rendergate.dev/prefer-routes: "true"';
  warn(instance, 'HostServedByIngress', `${cause}; ${fix}`);
}
