import { type Compatibility, isIp, parseOnce, type SafeText, sha256, text } from 'rendergate';
import { isPort, listOf } from '../common/fields.js';
import { type Instance, SAME_IN_NGINX, warn } from '../common/instance.js';
import { clusterIpFamily } from '../common/ip-family.js';
import type { Endpoint, EndpointSlice, Optional, Service, ServicePort } from '../common/kubernetes.js';
import { reportNewDefault } from '../common/new-defaults.js';
import { judgeDestination } from './destinations.js';
import type { Server, Target, Upstream } from './model.js';
import { privateServiceBehind } from './private-services.js';
import { type PortChoice, portChoice, portInSlice } from './slice-ports.js';
import { slicesOf } from './slices.js';
import { type Ring, ringOf, stableSubset } from './subset.js';
import { unusableEndpoints } from './unusable-endpoints.js';

const DNS_NAME = /^[A-Za-z0-9_]([A-Za-z0-9_.-]{0,251}[A-Za-z0-9_])?\.?$/;
// EndpointSlices are not reviewed. Without a limit, one object could make every check run out of memory.
export const MAX_SERVERS = 5000;
const MAX_DRAINING = 20;
/** src/config/shipped-contract.ts has these too. */
export const LAST_RESORT_PREFIX = 'last-resort_';
/** The answers of this server of a canary count as those of the main Service. */
export const MAIN_LAST_RESORT_PREFIX = `${LAST_RESORT_PREFIX}main_`;

/** The servers of a backend. Warns and returns none if its Service or port cannot be used. */
export function serversOf(instance: Instance, target: Target, viaClusterIp = false): Server[] {
  return lookUpServers(instance, target, viaClusterIp).servers;
}

/** Some controllers read their annotations from Services too. */
function warnAboutAnnotations(instance: Instance, target: Target, { metadata }: Service): void {
  const key = Object.keys(metadata.annotations ?? {}).find((one) => one.startsWith('rendergate.dev/'));
  if (key === undefined || target.namespace !== instance.renderSubject.namespace) return;
  const message = `${key} has no effect on the Service ${target.service}; move it to the Ingress or route`;
  warn(instance, 'AnnotationIgnored', message, SAME_IN_NGINX);
}

/** @param viaClusterIp Whether the cluster IP, if the Service has one, takes the place of its endpoints. */
export function lookUpServers(
  instance: Instance,
  target: Target,
  viaClusterIp = false,
): Pick<Upstream, 'servers' | 'draining' | 'problem' | 'isMissing'> {
  const { service: name, port, namespace } = target;
  const { resources, extraContext } = instance;
  const unusable = (reason: string, cause: string, compatibility?: Compatibility) => {
    const problem = `Service ${namespace}/${name} ${cause}`;
    warn(instance, reason, `${problem}, requests get a 503`, compatibility);
    return { servers: [], problem };
  };
  const service = resources.services.find(namespace, name);
  if (!service) return { ...unusable('ServiceMissing', 'is missing', SAME_IN_NGINX), isMissing: true };
  warnAboutAnnotations(instance, target, service);
  const servicePort = findTcpPort(service, target.servicePort ?? port);
  if (service.spec?.type !== 'ExternalName') {
    if (!servicePort) return unusable('PortMissing', `has no TCP port ${port}`, SAME_IN_NGINX);
    const clusterAddress = viaClusterIp ? clusterIpAndPort(service, servicePort) : undefined;
    const { max: maxServers = Infinity, seed } = instance.serverLimit?.(target) ?? {};
    // By default, a backend with the cluster IP does not depend on the endpoints.
    const isJudged = clusterAddress ? Object.keys(extraContext.destinations ?? {}).length > 0 : maxServers > 0;
    const { problem } = isJudged ? judgeDestination(instance, service) : {};
    if (problem) return unusable('DestinationRefused', problem);
    if (clusterAddress) return { servers: [{ ...serverAt(clusterAddress), isFixed: true }] };
    if (viaClusterIp)
      warn(
        instance,
        'NoClusterIp',
        `Service ${name} has no cluster IP, so requests go to its endpoints`,
        SAME_IN_NGINX,
      );
    if (maxServers === 0) return { servers: [] };
    const slices = slicesOf(instance, service);
    const choice = portChoice(service, servicePort);
    // A limit means that many backends ask for the same endpoints.
    const { ring, ...found } =
      maxServers === Infinity
        ? { ...endpointsOf(slices, choice), ring: [] }
        : parseOnce(endpointRing, choice.name, choice.targetPort, choice.isOnly, ...slices);
    const unused = unusableEndpoints(service, slices, choice, found.servers.length > 0);
    if (unused) {
      const message = `Service ${namespace}/${name} ${unused.cause}; ${unused.fix}`;
      warn(instance, 'EndpointsUnusable', message, unused.isSameInNginx ? SAME_IN_NGINX : undefined);
    }
    if (found.servers.length <= maxServers) return found;
    const cause = `many backends of this namespace with different rules lead to Service ${name}`;
    const fix = 'give more of their objects the same annotations';
    warn(instance, 'TooManyEndpoints', `${cause}, so each uses ${maxServers} of its endpoints; ${fix}`);
    return { ...found, servers: stableSubset(found.servers, maxServers, seed, ring) };
  }

  const { externalName } = service.spec;
  // A named targetPort refers to a container, which an ExternalName Service does not have.
  const number = [servicePort?.targetPort, servicePort?.port, port].find(isPort);
  if (typeof externalName !== 'string' || !DNS_NAME.test(externalName) || !isPort(number)) {
    return unusable('ExternalNameUnusable', `has no usable externalName for port ${port}`);
  }
  const host = target.externalHost ?? externalName.replace(/\.$/, '');
  const address = `${host}:${number}`;
  if (/(^|\.)localhost$/i.test(host)) return unusable('ExternalNameLocal', "leads to HAProxy's own host");
  const { problem, isInCluster } = judgeDestination(instance, service, host);
  if (problem) return unusable('DestinationRefused', problem);
  const closed = isIp(host) && !target.allowsAddress ? undefined : privateServiceBehind(instance, namespace, host);
  if (closed) {
    const cause = `leads to Service ${closed.namespace}/${closed.name}, which is served only behind access rules`;
    reportNewDefault(instance, {
      effect: `Service ${name} ${cause}, so it is no longer used`,
      step: `add a ReferenceGrant in ${closed.namespace} for the Services of ${namespace}`,
      closes: true,
    });
    return unusable('DestinationRefused', `${cause} and has no ReferenceGrant for the Services of ${namespace}`);
  }
  // The API server rejects loopback and link-local addresses in endpoints, but accepts them as an externalName.
  if (isIp(host)) {
    if (target.allowsAddress) return { servers: [{ ...serverAt(address), isFixed: true }] };
    const kind = target.allowsAddress === false ? 'a loopback, link-local or reserved' : 'an IP';
    return unusable('ExternalNameAddress', `has ${kind} address as its externalName`);
  }
  // HAProxy prefers IPv6 by default, which few clusters can reach.
  return { servers: [{ name: host, address, resolvePrefer: clusterIpFamily(resources), isInCluster }] };
}

/** Undefined if it does not lead to all endpoints of the Service. */
export function clusterAddressOf(
  { resources }: Instance,
  { service: name, port, servicePort, namespace }: Target,
): string | undefined {
  const service = resources.services.find(namespace, name);
  if (!service || service.spec?.internalTrafficPolicy === 'Local') return undefined;
  return clusterIpAndPort(service, findTcpPort(service, servicePort ?? port));
}

function clusterIpAndPort({ spec }: Service, port: Optional<ServicePort>): string | undefined {
  return isServerIp(spec?.clusterIP) && isPort(port?.port) ? addressOf(spec.clusterIP, port.port) : undefined;
}

/** Without a cluster address it repeats an endpoint, so that requests are still tried while all servers are ejected. */
export function lastResortOf({ servers: [first], clusterAddress, lastResort }: Upstream): Server | undefined {
  if (!first || first.resolvePrefer) return undefined;
  if (lastResort) return lastResort;
  const { name, address } = serverAt(clusterAddress ?? first.address);
  return { name: LAST_RESORT_PREFIX + name, address };
}

export function appProtocolOf({ resources }: Instance, { service: name, port, namespace }: Target): string | undefined {
  const service = resources.services.find(namespace, name);
  const appProtocol = service && findTcpPort(service, port)?.appProtocol;
  return typeof appProtocol === 'string' ? appProtocol : undefined;
}

/** The ready endpoints or, if there are none, the terminating ones that still serve. Sorted, without duplicates. */
export function endpointsOf(
  slices: readonly EndpointSlice[],
  servicePort: PortChoice,
): Pick<Upstream, 'servers' | 'draining'> {
  const ready = new Set<string>();
  const terminating = new Set<string>();
  forEachEndpoint(slices, servicePort, (address, { conditions }) => {
    if (conditions?.ready !== false) ready.add(address);
    // A missing `serving` means true, and a missing `terminating` false.
    else if ((conditions.serving ?? conditions.terminating) === true) terminating.add(address);
  });
  const servers = [...(ready.size > 0 ? ready : terminating)].sort().map(serverAt);
  return ready.size > 0 ? { servers, draining: [...terminating].sort().slice(0, MAX_DRAINING) } : { servers };
}

function endpointRing(
  name: string,
  targetPort: PortChoice['targetPort'],
  isOnly: boolean | undefined,
  ...slices: EndpointSlice[]
): Pick<Upstream, 'servers' | 'draining'> & { ring: Ring } {
  const found = endpointsOf(slices, { name, targetPort, isOnly: isOnly === true });
  return { ...found, ring: ringOf(found.servers) };
}

/** Visits the endpoints of a Service port that can be servers. */
export function forEachEndpoint(
  slices: readonly EndpointSlice[],
  servicePort: PortChoice,
  visit: (address: string, endpoint: Endpoint) => void,
): void {
  for (const slice of slices) {
    // The API server does not check FQDN slices for loopback and link-local addresses.
    if (slice.addressType === 'FQDN') continue;
    const port = portInSlice(slice, servicePort);
    if (!isPort(port)) continue;
    for (const endpoint of listOf(slice.endpoints)) {
      const ip = endpoint?.addresses?.[0];
      if (endpoint && isServerIp(ip)) visit(addressOf(ip, port), endpoint);
    }
  }
}

/** Tells a proxy whose Pods follow, so that any server can confirm them. src/config/shipped-contract.ts has the form. */
export function endpointsComment(upstream: Upstream): SafeText {
  const { servers, lastResort, clusterAddress } = upstream;
  const { namespace, service } = upstream.substitute ?? upstream.target;
  const [first] = servers;
  if (!first || first.resolvePrefer || first.isFixed) return text``;
  const own = lastResort && clusterAddress ? text([` at ${clusterAddress}`]) : text``;
  return text`  # endpoints of ${`${namespace}/${service}`}${own}\n`;
}

/**
 * A proxy keeps these Pods in service while the backend may get no new ones. src/config/shipped-contract.ts has the form.
 * The list shrinks with the servers, so that it never decides whether an object fits.
 */
export function drainingComment({ servers, draining = [] }: Upstream): SafeText {
  const listed = draining.slice(0, 4 * servers.length);
  return listed.length > 0 ? text([`  # draining ${listed.join(' ')}\n`]) : text``;
}

/** An IPv6 address with a zone is valid only on its own node. */
function isServerIp(ip: unknown): ip is string {
  return isIp(ip) && !ip.includes('%');
}

function addressOf(ip: string, port: number): string {
  return ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`;
}

export function serverAt(address: string): Server {
  return { name: address.replace(/[[\]]/g, ''), address };
}

/**
 * Consistent hashing places a server by its id, of which HAProxy uses 20 bits. An id derived from the address stays
 * the same when other servers are added or removed.
 */
export function withStableIds(servers: Server[]): Server[] {
  const taken = new Set<number>();
  return servers.map((server) => {
    let id = Number.parseInt(sha256(server.address).slice(0, 5), 16) || 1;
    while (taken.has(id)) id += 1;
    taken.add(id);
    return { ...server, id };
  });
}

/** A Service may list the same port number for UDP (HTTP/3), with different endpoints. */
export function findTcpPort(service: Service, port: number | string): Optional<ServicePort> {
  const key = typeof port === 'number' ? 'port' : 'name';
  return listOf(service.spec?.ports).find((one) => one?.[key] === port && (one.protocol ?? 'TCP') === 'TCP');
}
