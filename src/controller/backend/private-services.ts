// An ExternalName must not lead around the access rules of another namespace (docs/reference/backends.md#destinations).
// An open Ingress publishes nothing for this. The few backends that lead into another namespace read its Ingresses instead.
import { isIp } from 'rendergate';
import type { Rank } from '../common/cells.js';
import { namespaceOf, ownerOf } from '../common/claims.js';
import { DEFAULTS } from '../common/declared-settings.js';
import { cellsOfClass, isInternal } from '../common/extra-classes.js';
import { listOf } from '../common/fields.js';
import type { Instance } from '../common/instance.js';
import { bitsOf } from '../common/ip-address.js';
import { isGranted } from '../common/reference-grants.js';

export type ServiceName = { namespace: string; name: string };

/** What this module reads of the cells of Ingresses. Their own declarations have to fit it. */
interface IngressUses {
  plan: { extraClass?: string; isPrivate?: true; hosts: { host: string }[] };
  'canary-plan': { extraClass?: string; backends: { service: string }[]; routes: { index: number; key: string }[] };
  'client-auth': { policy: { verify: string } };
  route: Rank;
  host: Rank;
}

declare module '../common/cells.js' {
  interface RoutingCells extends IngressUses {
    /** The namespaces that have an Ingress with `isPrivate`, by their name. */
    'private-namespace': string;
  }
  interface RoutesCells {
    /** The Services that a route serves behind access rules, and those that one serves to anyone, by "namespace/name". */
    'private-service': ServiceName;
    'public-service': true;
  }
}

type Reader = Pick<Instance, 'resources' | 'shared' | 'extraContext'>;

/** DNS resolvers give up on a longer chain of names. */
const MAX_FOLLOWED = 32;

export function publishRouteService({ shared }: Instance, { namespace, name }: ServiceName, isPrivate: boolean): void {
  if (isPrivate) shared.publish('private-service', `${namespace}/${name}`, { namespace, name });
  else shared.publish('public-service', `${namespace}/${name}`, true);
}

/**
 * The private Service that an externalName leads to without a grant, directly or through other ExternalName Services.
 * @param from The namespace of the Service that has the name.
 */
export function privateServiceBehind(reader: Reader, from: string, externalName: string): ServiceName | undefined {
  // That setting asks for a grant for every Service.
  if (reader.extraContext.destinations?.requireGrants) return undefined;
  const kind = { group: '', kind: 'Service' };
  // A namespace passes its own permissions on only with a grant. An alias that anyone may use has none.
  const permitted = new Set([from]);
  const isPermitted = (to: ServiceName): boolean =>
    [...permitted].some((namespace) => isGranted(reader, { ...kind, namespace }, { ...kind, ...to }));
  let host = externalName;
  for (let followed = 0; followed < MAX_FOLLOWED; followed++) {
    const name = host.toLowerCase().replace(/\.$/, '');
    const to = serviceNamed(reader, name);
    if (!to) return servicesAt(reader, name).find((one) => !isPermitted(one) && isPrivate(reader, one));
    const isAllowed = isPermitted(to);
    if (!isAllowed && isPrivate(reader, to)) return to;
    const spec = reader.resources.services.find(to.namespace, to.name)?.spec;
    if (spec?.type !== 'ExternalName') return undefined;
    if (isAllowed) permitted.add(to.namespace);
    host = String(spec.externalName);
  }
  return undefined;
}

/** The name without the cluster's domain. Other domains in "local" count too, such as that of multi-cluster Services. */
function withinCluster({ extraContext }: Reader, host: string, zone: 'svc' | 'pod'): string[] | undefined {
  const own = `.${zone}.${extraContext.externalAuth?.clusterDomain ?? DEFAULTS.externalAuth.clusterDomain}`;
  const rest = host.endsWith(own) ? host.slice(0, -own.length) : undefined;
  return (rest ?? new RegExp(`^(.+)\\.${zone}(?:\\.[^.]+)*\\.local$`).exec(host)?.[1])?.split('.');
}

/** Further labels name one of the Service's Pods, or a port. */
function serviceNamed(reader: Reader, host: string): ServiceName | undefined {
  const [namespace, name] = withinCluster(reader, host, 'svc')?.reverse() ?? [];
  return namespace && name ? { namespace, name } : undefined;
}

/**
 * The Services that may be private, and have an address as their cluster IP, or as that of a Pod if it is spelled
 * A-B-C-D.NAMESPACE.pod. DNS answers for such a name whatever its namespace is.
 */
function servicesAt(reader: Reader, host: string): ServiceName[] {
  const { resources, shared } = reader;
  const [ofPod] = withinCluster(reader, host, 'pod') ?? [];
  const address = [ofPod?.replaceAll('-', '.'), ofPod?.replaceAll('-', ':'), host].find(isIp);
  if (address === undefined) return [];
  const bits = address.includes(':') ? bitsOf(address) : undefined;
  const isSame = (other: unknown): boolean =>
    other === address || (bits !== undefined && isIp(other) && bitsOf(other) === bits);
  const ofIngresses = shared
    .selectValues('routing', 'private-namespace')
    .flatMap((namespace) => resources.services.get(namespace))
    .map(({ metadata }) => ({ namespace: metadata.namespace ?? '', name: metadata.name ?? '' }));
  return [...ofIngresses, ...shared.selectValues('routes', 'private-service')].filter(({ namespace, name }) => {
    const spec = resources.services.find(namespace, name)?.spec;
    if ([spec?.clusterIP, ...listOf(spec?.clusterIPs)].some(isSame)) return true;
    // Each change of these endpoints runs the reader again, which is too much for the addresses outside the cluster.
    const slices = ofPod === undefined ? [] : resources.endpointslices.get(namespace, name);
    return slices.some(({ endpoints }) => listOf(endpoints).some((one) => isSame(one?.addresses?.[0])));
  });
}

/** Whether the Service is served, and only behind access rules, or is the address of an internal class. */
function isPrivate(reader: Reader, { namespace, name }: ServiceName): boolean {
  const { shared, resources, extraContext } = reader;
  const classes = Object.values(extraContext.extraIngressClasses ?? {});
  if (!isInternal(extraContext) && classes.some((one) => one.internal !== false && one.publishService === name))
    return true;
  const hasPrivateRoute = shared.select('routes', 'private-service', `${namespace}/${name}`) !== undefined;
  if (!hasPrivateRoute && !shared.select('routing', 'private-namespace', namespace)) return false;
  if (shared.select('routes', 'public-service', `${namespace}/${name}`)) return false;
  const uses = resources.ingresses.get(namespace).flatMap(({ metadata, spec }) => {
    const paths = listOf(spec?.rules).flatMap((rule) => listOf(rule?.http?.paths));
    const backends = [spec?.defaultBackend, ...paths.map((path) => path?.backend)];
    const isUser = backends.some((backend) => backend?.service?.name === name);
    return isUser ? usesByIngress(reader, { namespace, name: metadata.name ?? '' }, name) : [];
  });
  return uses.every((isClosed) => isClosed) && (hasPrivateRoute || uses.length > 0);
}

/** For each way in which an Ingress serves the Service, whether it is private. */
function usesByIngress(reader: Reader, { namespace, name }: ServiceName, service: string): boolean[] {
  const key = `${namespace}/${name}`;
  const plan = reader.shared.select('routing', 'plan', key);
  const canary = plan ? undefined : reader.shared.select('routing', 'canary-plan', key);
  const shared = cellsOfClass(reader.shared, (plan ?? canary)?.extraClass);
  const isClosed = (ingress: string, host: string): boolean =>
    shared.select('routing', 'plan', ingress)?.isPrivate === true ||
    shared.select('routing', 'client-auth', `${namespace} ${host}`)?.policy.verify === 'on';
  if (plan) return plan.hosts.length > 0 ? plan.hosts.map(({ host }) => isClosed(key, host)) : [isClosed(key, '*')];

  // A canary has the rules of its main Ingress.
  return (canary?.routes ?? []).flatMap(({ index, key: route }) => {
    if (canary?.backends[index]?.service !== service) return [];
    const host = route.replace(/^=|\/.*/g, '');
    const main = shared.select('routing', 'route', route) ?? shared.select('routing', 'host', host);
    return main && namespaceOf(main) === namespace ? [isClosed(ownerOf(main), host)] : [];
  });
}
