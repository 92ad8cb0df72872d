// Where a tenant may send the proxy's connections. docs/reference/backends.md#destinations describes the rules.
import { isIp, type SafeText, text } from 'rendergate';
import { DEFAULTS } from '../common/declared-settings.js';
import { listOf } from '../common/fields.js';
import type { Instance } from '../common/instance.js';
import { bitsOf, isInNetwork } from '../common/ip-address.js';
import type { EndpointSlice, Service } from '../common/kubernetes.js';
import { isGranted } from '../common/reference-grants.js';
import type { ExtraContext } from '../common/settings.js';
import type { ServiceName } from './private-services.js';

declare module '../common/cells.js' {
  interface Cells {
    /** The Services that have an address as their cluster IP, or as that of a Pod that they select. */
    'cluster-addresses': { [servicesAtAddress: `at ${string}`]: ServiceName };
  }
}

/** Those metadata services of clouds that are not link-local, so that the API server accepts them as endpoints. */
const METADATA_IPV4 = ['100.100.100.200', '168.63.129.16'];
const METADATA_IPV6 = ['fd00:ec2::/32', 'fd20:ce::254', '64:ff9b::a9fe:0/112'];

/** Unspecified, loopback, link-local and multicast addresses, and the metadata services. */
export const RESERVED_NETWORKS = [
  ...['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3', ...METADATA_IPV4],
  ...['::/96', 'fe80::/10', 'ff00::/8', ...METADATA_IPV6],
];

/** Takes the place of a refused destination. The kernel refuses a connection to it, and sends nothing. */
export const UNREACHABLE = '255.255.255.255';

const CONTROLLER = 'endpointslice-controller.k8s.io';
const MAX_FOLLOWED = 16;

/** Without both rules, an ExternalName Service would let a route reach another namespace without a ReferenceGrant. */
export function checkDestinations({ destinations }: ExtraContext): void {
  if (!destinations?.routeExternalNames) return;
  if (destinations.requireGrants && listOf(destinations.deniedNetworks).length > 0) return;
  throw new Error(
    'extraContext.destinations.routeExternalNames would let routes get around ReferenceGrants; ' +
      "also set requireGrants to true, and list the cluster's Pod and Service networks in deniedNetworks",
  );
}

export function exemptNetworksOf({ destinations, externalAuth }: ExtraContext): string[] {
  return [...listOf(destinations?.exemptNetworks), ...listOf(externalAuth?.exemptNetworks)];
}

export function isReserved(extraContext: ExtraContext, address: string): boolean {
  return isInAny(address, RESERVED_NETWORKS) && !isInAny(address, exemptNetworksOf(extraContext));
}

/** The ACLs `dst_reserved`, `dst_exempt` and `dst_denied`, which test the destination once its name is resolved. */
export function destinationAcls(extraContext: ExtraContext, deniedNetworks: readonly string[]): SafeText {
  const acl = (name: string, networks: readonly string[]): SafeText =>
    networks.reduce((all, one) => text`${all}  acl ${name} dst -n ${one}\n`, text`  acl ${name} always_false\n`);
  return text`  acl dst_reserved dst -n ${text([RESERVED_NETWORKS.join(' ')])}
  acl dst_reserved dst_is_local
${acl('dst_exempt', exemptNetworksOf(extraContext))}${acl('dst_denied', deniedNetworks)}`;
}

/** For the component `cluster-addresses`, whose sources are Services and EndpointSlices. */
export function publishAddresses(instance: Instance<Service | EndpointSlice>): void {
  const { item, renderSubject, resources, shared, extraContext } = instance;
  if (!extraContext.destinations?.requireGrants) return;
  const { alias, namespace } = renderSubject;
  const name = alias === 'services' ? renderSubject.name : String(item.metadata.labels?.['kubernetes.io/service-name']);
  const { spec } = item as Service;
  const addresses =
    alias === 'services'
      ? [spec?.clusterIP, ...listOf(spec?.clusterIPs)].filter(isIp)
      : isHandMade(resources.services.find(namespace, name), item)
        ? []
        : addressesOf(item);
  for (const address of new Set(addresses))
    shared.publish(cellOf(address), `${namespace}/${name}`, { namespace, name });
}

export interface Verdict {
  /** Why the Service must not be used. It follows the Service's name in a sentence. */
  problem?: string;
  /** Its externalName leads to a Service of the cluster that the namespace may reach. */
  isInCluster?: true;
}

/** @param externalHost The full form of the Service's externalName. */
export function judgeDestination(instance: Instance, service: Service, externalHost?: string): Verdict {
  return follow({ ...instance, followed: new Set() }, service, externalHost);
}

/** `followed` has the Services that the first one has led to so far. */
type Inspection = Pick<Instance, 'resources' | 'shared' | 'extraContext'> & { followed: Set<Service> };

function follow(inspection: Inspection, service: Service, externalHost = String(service.spec?.externalName)): Verdict {
  const namespace = service.metadata.namespace ?? '';
  const name = service.metadata.name ?? '';
  if (service.spec?.type === 'ExternalName') return followName(inspection, namespace, externalHost);
  for (const slice of inspection.resources.endpointslices.get(namespace, name)) {
    for (const address of isHandMade(service, slice) ? addressesOf(slice) : []) {
      const problem = addressProblem(inspection, namespace, address);
      if (problem) return { problem };
    }
  }
  return { isInCluster: true };
}

function followName(inspection: Inspection, from: string, given: string): Verdict {
  const { destinations, externalAuth } = inspection.extraContext;
  const host = given.toLowerCase().replace(/\.$/, '');
  const problem = isIp(host) ? addressProblem(inspection, from, host) : undefined;
  if (problem) return { problem };
  const domain = `.${externalAuth?.clusterDomain ?? DEFAULTS.externalAuth.clusterDomain}`;
  if (!destinations?.requireGrants || !host.endsWith(domain)) return {};
  const [, name, namespace] = /^(?:[^.]+\.)?([^.]+)\.([^.]+)\.svc$/.exec(host.slice(0, -domain.length)) ?? [];
  if (!name || !namespace) return { problem: `leads to ${host}, which is not the name of a Service` };
  return followServices(inspection, from, [{ namespace, name }]);
}

function addressProblem(inspection: Inspection, from: string, address: string): string | undefined {
  const { shared, extraContext } = inspection;
  const { requireGrants, deniedNetworks } = extraContext.destinations ?? {};
  const services = requireGrants ? shared.selectValues('cluster-addresses', cellOf(address)) : [];
  if (services.length > 0) return followServices(inspection, from, services).problem;
  const isMetadata = address.includes(':') ? isInAny(address, METADATA_IPV6) : METADATA_IPV4.includes(address);
  const isRefused = (isMetadata && isReserved(extraContext, address)) || isInAny(address, listOf(deniedNetworks));
  return isRefused ? `leads to ${address}, which the operator does not allow` : undefined;
}

/** @param services They have the same destination, so one that the namespace may reach is enough. */
function followServices(inspection: Inspection, from: string, services: readonly ServiceName[]): Verdict {
  const { resources, followed } = inspection;
  const kind = { group: '', kind: 'Service' };
  const permitted = services.find((to) => isGranted(inspection, { ...kind, namespace: from }, { ...kind, ...to }));
  if (!permitted) {
    const into = services[0]?.namespace;
    return { problem: `leads into the namespace ${into}, which has no ReferenceGrant for the Services of ${from}` };
  }
  const next = resources.services.find(permitted.namespace, permitted.name);
  if (!next || followed.has(next)) return {};
  if (followed.add(next).size > MAX_FOLLOWED) return { problem: `leads to over ${MAX_FOLLOWED} other Services` };
  return follow(inspection, next);
}

/** Kubernetes corrects a slice that has its controller's label, but only if the Service has a selector. */
function isHandMade(service: Service | undefined, { metadata }: EndpointSlice): boolean {
  const hasSelector = Object.keys(service?.spec?.selector ?? {}).length > 0;
  return !hasSelector || metadata.labels?.['endpointslice.kubernetes.io/managed-by'] !== CONTROLLER;
}

function addressesOf({ endpoints }: EndpointSlice): string[] {
  return listOf(endpoints)
    .flatMap((endpoint) => endpoint?.addresses?.[0] ?? [])
    .map(String);
}

function cellOf(address: string): `at ${string}` {
  return `at ${address.includes(':') ? bitsOf(address) : address}`;
}

function isInAny(address: string, networks: readonly string[]): boolean {
  return networks.some((network) => isInNetwork(address, network));
}
