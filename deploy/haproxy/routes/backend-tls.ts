// Connects the policies that a route uses with the Gateways that it is attached to.
import { identitiesOf } from '../backend-tls/identities.js';
import { isServiceRef, targetKey } from '../backend-tls/targets.js';
import { backendTlsOf, hasPolicy } from '../backend-tls/upstream.js';
import type { ServiceRef } from '../backend/model.js';
import { namedService } from '../backend/service-refs.js';
import { listOf } from '../common/fields.js';
import type { ObjectReference } from '../common/gateway-api.js';
import type { Instance } from '../common/instance.js';
import type { ObjectWith, Optional, Unchecked } from '../common/kubernetes.js';
import type { RouteProblem } from '../common/problems.js';
import { isGranted } from '../common/reference-grants.js';
import { UNUSABLE_IDENTITY } from '../gateway/tls/client-certificate.js';
import { GATEWAY_GROUP } from '../gateway/status/conditions.js';
import type { Attachment, RouteParent, RoutePlan, RouteSite } from './types.js';

type BackendRef = ObjectReference & Unchecked<{ port: number }>;
type Filter = { type: string } & Record<'requestMirror' | 'externalAuth', { backendRef: BackendRef }>;
type AnyRoute = ObjectWith<{
  spec: { rules: { filters: Filter[]; backendRefs: (BackendRef & { filters: Filter[] })[] }[] };
}>;

// With one server each, this many backends fit in the size limit for servers.
const MAX_BACKENDS = 512;

/**
 * Tells the policies of a route's Services which Gateways use them. Without that, a policy writes no CA file.
 * If the route needs a Gateway's client certificate, sets `identity` in the listeners of that attachment.
 * @param attachments One for each parent.
 */
export function attachPolicies(
  instance: Instance<AnyRoute>,
  parents: RouteParent[],
  attachments: Attachment[],
  unresolved: RouteProblem[],
): void {
  const { shared } = instance;
  const services = servicesWithPolicy(instance);
  const usesTls = services.some((service) => backendTlsOf(instance, service)?.tls);
  const announced = new Set<string>();
  parents.forEach(({ field, gateway: parent }, index) => {
    const listeners = attachments[index]?.listeners ?? [];
    if (listeners.length === 0) return;
    const gateway = `${parent.namespace}/${parent.name}`;
    for (const { namespace, name, port } of announced.has(gateway) ? [] : services) {
      shared.publish(`users of ${targetKey(namespace, name)}`, `${gateway} ${port}`, { gateway, port });
    }
    announced.add(gateway);
    const identity = usesTls ? shared.select('gateways', 'client-identity', gateway) : undefined;
    if (identity === undefined) return;
    for (const listener of listeners) listener.identity = identity;
    if (identity !== UNUSABLE_IDENTITY) return;
    const message = `Gateway ${gateway} has no usable client certificate, so Services with a BackendTLSPolicy are closed; see its status`;
    unresolved.push({ field, reason: 'InvalidClientCertificateRef', message });
  });
}

/**
 * Keeps as many identities as there can be copies of the backends. The other sites share one copy in which the
 * Services with a policy are closed. Without these sites, a broader route would take their requests.
 */
export function sitesWithinCopies(
  sites: RouteSite[],
  { backends }: RoutePlan,
  unresolved: RouteProblem[],
): RouteSite[] {
  const identities = identitiesOf(sites);
  if (identities.length < 2) return sites;
  const copies = Math.max(Math.floor(MAX_BACKENDS / backends.length), 1);
  if (identities.length <= copies) return sites;
  const kept = identities.slice(0, copies - 1);
  const cause = `the route is too large for the ${identities.length} client certificates of its Gateways`;
  const message = `${cause}, so ${identities.length - kept.length} of them cannot be used (HTTP 503); split it`;
  unresolved.push({ field: 'spec.parentRefs', reason: 'InvalidClientCertificateRef', message });
  return sites.map((site) => (kept.includes(site.identity) ? site : { ...site, identity: UNUSABLE_IDENTITY }));
}

/** The Service ports that the route or its filters name and may use, if a policy targets the Service. */
function servicesWithPolicy(instance: Instance<AnyRoute>): ServiceRef[] {
  const { item, renderSubject } = instance;
  const from = { group: GATEWAY_GROUP, kind: item.kind, namespace: renderSubject.namespace };
  const services = new Map<string, ServiceRef>();
  for (const ref of backendRefsOf(item)) {
    const service = ref && isServiceRef(ref) ? namedService(renderSubject, ref) : undefined;
    if (!service || !hasPolicy(instance, service.namespace, service.name)) continue;
    if (!isGranted(instance, from, { group: '', kind: 'Service', ...service })) continue;
    services.set(`${service.namespace}/${service.name} ${service.port}`, service);
  }
  return [...services.values()];
}

function backendRefsOf({ spec }: AnyRoute): Optional<BackendRef>[] {
  return listOf(spec?.rules).flatMap((rule) => {
    const refs = listOf(rule?.backendRefs);
    const filters = [rule, ...refs].flatMap((one) => listOf(one?.filters));
    return [...refs, ...filters.flatMap((one) => [one?.requestMirror?.backendRef, one?.externalAuth?.backendRef])];
  });
}
