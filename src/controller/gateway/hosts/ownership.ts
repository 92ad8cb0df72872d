// The hosts that routes and ListenerSets claim and may serve. A Gateway claims nothing, because it has its own address.
import { pathKey, unique } from 'rendergate';
import { listOf } from '../../common/fields.js';
import type { GrpcMatch, HttpMatch, HttpRoute, ListenerSet } from '../../common/gateway-api.js';
import { intersectHostnames, isHost } from '../../common/hostnames.js';
import type { Instance, Subject } from '../../common/instance.js';
import type { Optional } from '../../common/kubernetes.js';
import { reportProblem, type RouteProblem } from '../../common/problems.js';
import { routeKindOf } from '../../common/route-kinds.js';
import { isChallengePath } from '../../common/url-paths.js';
import { expressionPrefix, hostProblem, type HostRequest } from '../../features/host-ownership/permission.js';
import { publishListenerClaims } from '../../features/host-ownership/listener-claims.js';
import { enforcesOwnership } from '../../features/host-ownership/settings.js';
import { servedGatewayClass } from '../class.js';
import { listenersForRoute } from '../index/lookup.js';
import { storedSource } from '../index/sources.js';
import { hostnameOf } from '../index/stored-listeners.js';
import { publishRoutedHosts } from './kept-hosts.js';
import { allowsNamespace, keyOf, parentOfRoute } from '../parent-gateway.js';
import type { Listener, ListenerSpec, ObjectName } from '../types.js';

/** Undefined if the object is not served. This runs before the Gateways are validated, so it reads them as they are stored. */
export function gatewayApiHosts(instance: Instance): string[] | undefined {
  const { alias } = instance.renderSubject;
  if (alias === 'gateways') return servedGatewayClass(instance) ? [] : undefined;
  const hosts = alias === 'listenersets' ? setHosts(instance) : routeHosts(instance);
  return hosts?.filter(isHost);
}

function setHosts(instance: Instance<ListenerSet>): string[] | undefined {
  const gateway = servedGateway(instance, instance.renderSubject);
  if (!gateway) return undefined;
  const { namespace, allowedListeners } = gateway;
  if (namespace === instance.renderSubject.namespace) return [];
  if (!allowsNamespace(instance, allowedListeners, namespace)) return [];
  return listOf(instance.item.spec?.listeners).map((listener) => hostnameOf(listener?.hostname));
}

/** Also publishes the listeners of each host, for Gateways that can have ListenerSets. */
function routeHosts(instance: Instance<HttpRoute>): string[] | undefined {
  const { spec } = instance.item;
  const parents = listOf(spec?.parentRefs).flatMap((ref) => {
    const parent = parentOfRoute(ref, instance.renderSubject.namespace);
    const gateway = parent && servedGateway(instance, parent);
    return ref && gateway ? [{ ref, parent, gateway }] : [];
  });
  if (parents.length === 0) return undefined;
  const use = useOf(instance);
  const given = listOf(spec?.hostnames).map(hostnameOf);
  const hostnames = given.length > 0 ? given.filter((one) => one === '*' || isHost(one)) : ['*'];
  const routed = parents.flatMap(({ ref, parent, gateway }) => {
    const place = { parent: parent.namespace, gateway: gateway.namespace };
    const allowsSets = gateway.allowedListeners.from !== 'None';
    return listenersForRoute(instance, storedSource(instance, parent), ref, hostnames)
      .filter(({ namespaces }) => allowsNamespace(instance, namespaces, parent.namespace))
      .flatMap(({ port, hostname: listener }) =>
        intersectHostnames(listener, hostnames)
          .filter(isHost)
          .map((host) => ({ gateway: keyOf(gateway), port, listener, host, allowsSets, place, parent })),
      );
  });
  publishRoutedHosts(
    instance,
    routed.filter(({ allowsSets }) => allowsSets),
  );
  if (use.isSolver) return [];
  const claimed = routed.filter(({ host, place }) => !isExempt(instance, use, place, host));
  if (given.length === 0) publishListenerClaims(instance, claimed);
  return claimed.map(({ host }) => host);
}

type ServedGateway = ObjectName & { allowedListeners: Listener['namespaces'] };

/** The Gateway that a parent is or belongs to, if this controller serves it. */
function servedGateway({ shared }: Instance, parent: Subject): ServedGateway | undefined {
  const name = parent.alias === 'gateways' ? parent : shared.select('listener-index', 'gateway-of-set', keyOf(parent));
  if (!name) return undefined;
  const allowedListeners = shared.select('listener-index', 'allowed-listeners', keyOf(name));
  return allowedListeners && { ...name, allowedListeners };
}

type RouteUse = Pick<HostRequest, 'uses'> & { isSolver: boolean; forwards: boolean };

function useOf({ item, renderSubject }: Instance<HttpRoute>): RouteUse {
  const { kind, isStream } = routeKindOf(renderSubject);
  if (isStream) return { uses: `a ${kind}`, isSolver: false, forwards: true };
  const rules = listOf(item.spec?.rules);
  const matches = rules.flatMap((rule) => (listOf(rule?.matches).length > 0 ? listOf(rule?.matches) : [undefined]));
  const uses = matches.map(kind === 'GRPCRoute' ? grpcPrefix : httpPrefix);
  const isSolver = uses.length > 0 && uses.every(isChallengePath);
  return { uses, isSolver, forwards: !isSolver && rules.some((rule) => listOf(rule?.backendRefs).length > 0) };
}

function httpPrefix(match: Optional<HttpMatch>): string {
  const { type, value } = match?.path ?? {};
  if (typeof value !== 'string' || !value.isWellFormed()) return '/';
  return type === 'RegularExpression' ? expressionPrefix(value) : pathKey(value).replace(/\/?$/, '/');
}

function grpcPrefix(match: Optional<HttpMatch>): string {
  const { type, service } = (match as Optional<GrpcMatch>)?.method ?? {};
  return typeof service === 'string' && service && type !== 'RegularExpression' ? `/${service}/` : '/';
}

/** The namespaces of a route's parent and of that parent's Gateway. */
export type ParentNamespaces = { parent: string; gateway: string };

/** The namespace of a Gateway can have catch-all routes, redirects and solvers on it without taking its tenants' hosts. */
function isExempt(
  { renderSubject: { namespace } }: Instance<HttpRoute>,
  use: RouteUse,
  { parent, gateway }: ParentNamespaces,
  host: string,
): boolean {
  return namespace === parent && namespace === gateway && (host.startsWith('*') || !use.forwards);
}

/** Why the route may not serve some of these hostnames on a parent, by hostname. */
export function routeHostProblems(
  instance: Instance<HttpRoute>,
  place: ParentNamespaces,
  hostnames: string[],
): Map<string, RouteProblem> {
  const problems = new Map<string, RouteProblem>();
  if (!enforcesOwnership(instance.extraContext)) return problems;
  const use = useOf(instance);
  const given = listOf(instance.item.spec?.hostnames).map(hostnameOf);
  for (const host of unique(hostnames).filter((one) => !isExempt(instance, use, place, one))) {
    const unlisted = given.length > 0 ? 'spec.hostnames' : 'spec.parentRefs';
    const field = given.includes(host) ? `spec.hostnames[${given.indexOf(host)}]` : unlisted;
    const problem = hostProblem(instance, { ...use, host, field, parentNamespace: place.parent });
    if (problem) problems.set(host, problem);
  }
  return problems;
}

/** Marks the listeners of a ListenerSet that may not have their hostname. */
export function markForeignListeners(instance: Instance, parentNamespace: string, listeners: ListenerSpec[]): void {
  if (instance.renderSubject.namespace === parentNamespace) return;
  listeners.forEach((listener, index) => {
    const { hostname: host = '*' } = listener;
    const field = `spec.listeners[${index}].hostname`;
    const problem = hostProblem(instance, { host, field, uses: 'a listener', parentNamespace });
    if (!problem) return;
    reportProblem(instance, problem);
    listener.isForeign = true;
  });
}
