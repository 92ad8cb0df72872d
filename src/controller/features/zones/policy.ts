// Decides which backends prefer the proxy's zone.
import { type SafeText, text } from 'rendergate';
import type { Backend, Policy, Upstream } from '../../backend/model.js';
import { findTcpPort } from '../../backend/servers.js';
import { portChoice } from '../../backend/slice-ports.js';
import { planningOf } from '../../common/cells.js';
import { isPort, listOf } from '../../common/fields.js';
import { type Instance, warn } from '../../common/instance.js';
import type { Service } from '../../common/kubernetes.js';
import { defaultLinesOf } from '../../common/settings.js';
import type { ZonePolicy } from './feature.js';
import { warnAboutIdleZones } from './idle-zones.js';
import { portKey } from './map.js';

type ConnectionBackend = Backend & { upstream: Upstream };

const HINT_ANNOTATIONS = ['service.kubernetes.io/topology-mode', 'service.kubernetes.io/topology-aware-hints'];
const DEFAULT_RETRIES = 3;
/** Directives whose choice of a server a use-server rule would override. */
const CHOOSES_SERVER = /^\s*(balance +(?!roundrobin|random)\S|cookie |stick |use-server )/m;

/** @param extra The text of the extension point `extra-backend`. */
export function zonePolicyOf(
  instance: Instance,
  { policy, upstream }: Omit<Backend, 'name'>,
  extra: SafeText,
): ZonePolicy | undefined {
  const { extraContext, resources, shared } = instance;
  if (extraContext.zoneAwareRouting !== true || !upstream || policy.blocked) return undefined;
  const { namespace, service: name, port, servicePort } = upstream.target;
  const [first] = upstream.servers;
  // kube-proxy applies the hints to a cluster IP itself.
  if (first?.isFixed || first?.resolvePrefer) return undefined;
  const service = resources.services.find(namespace, name);
  const number = service && findTcpPort(service, servicePort ?? port)?.port;
  if (!service || !isPort(number) || !asksForHints(instance, service)) return undefined;
  if (!shared.select(planningOf(instance).group, 'routed-service', `${namespace}/${name}`)) return undefined;

  const ownLines = `${String(policy.balance ?? '')}\n${String(policy.rawLines ?? '')}\n${String(extra)}`;
  const defaultLines = defaultLinesOf(extraContext).join('\n');
  const rival = rivalOf(policy, `${defaultLines}\n${ownLines}`);
  if (rival) {
    warn(instance, 'ZoneHintsIgnored', `requests for Service ${name} go to all zones, because of ${rival}`);
    return undefined;
  }
  warnAboutIdleZones(instance, service, portChoice(service, findTcpPort(service, number)));
  // The attempt in the own zone comes before those that the backend would make anyway.
  const retries = Number(/^retries (\d+)/m.exec(defaultLines)?.[1] ?? DEFAULT_RETRIES) + 1;
  const hasOwnRetries = policy.retries !== undefined || /^\s*retries /m.test(ownLines) || retries === 1;
  return {
    key: portKey({ namespace, name }, number),
    retries: hasOwnRetries ? undefined : retries,
    setsRoundRobin: !/^\s*balance /m.test(`${defaultLines}\n${ownLines}`),
  };
}

/** For backends that forward whole connections. */
export function withZones(instance: Instance, backends: ConnectionBackend[]): ConnectionBackend[] {
  return backends.map((backend) => {
    const zone = zonePolicyOf(instance, backend, text``);
    return zone ? { ...backend, policy: { ...backend.policy, zone } } : backend;
  });
}

/** Kubernetes adds and removes hints as endpoints change. The Service itself is asked first, so that this needs no reload. */
function asksForHints({ resources }: Instance, { metadata, spec }: Service): boolean {
  if (spec?.trafficDistribution) return true;
  if (HINT_ANNOTATIONS.some((key) => !/^disabled$/i.test(metadata.annotations?.[key] ?? 'disabled'))) return true;
  const slices = resources.endpointslices.get(metadata.namespace ?? '', metadata.name);
  return slices.some(({ endpoints }) => listOf(endpoints).some((endpoint) => endpoint?.hints?.forZones));
}

/** The setting that chooses the server. It has to give the same result in every zone, or to see every request. */
function rivalOf(policy: Policy, lines: string): string | undefined {
  const { sessionCookie, followedCookie, hashKey, endpoints } = policy;
  if (sessionCookie ?? followedCookie) return 'session affinity';
  if (hashKey) return 'upstream-hash-by';
  if (endpoints?.maxConnections) return 'endpoint-max-connections';
  if (endpoints?.slowStart) return 'slow-start';
  return CHOOSES_SERVER.test(lines) ? 'the load-balancing algorithm' : undefined;
}
