// Endpoints that no change of their readiness can make usable.
import { isPort, listOf } from '../common/fields.js';
import type { EndpointSlice, Service } from '../common/kubernetes.js';
import { type PortChoice, portInSlice } from './slice-ports.js';
import { hasEndpoint } from './slices.js';

/** What is wrong with the endpoints of a Service port, as the end of "Service NAME ...", and how to correct it. */
export function unusableEndpoints(
  service: Service,
  slices: readonly EndpointSlice[],
  port: PortChoice,
  hasServers: boolean,
): { cause: string; fix: string; isSameInNginx?: boolean } | undefined {
  if (slices.some((slice) => slice.addressType === 'FQDN' && hasEndpoint(slice))) {
    return {
      cause: 'has endpoints of the addressType FQDN, which are not used',
      fix: 'list IP addresses, or use an ExternalName Service',
    };
  }
  // A Service can have one slice for each port, so only a port that no slice has is a mistake.
  if (hasServers || !slices.some(hasEndpoint)) return undefined;
  if (slices.some((slice) => isPort(portInSlice(slice, port)))) return undefined;
  if (Object.keys(service.spec?.selector ?? {}).length === 0) {
    return {
      cause: `has no EndpointSlice with ${port.name === '' ? 'an unnamed port' : `a port named ${port.name}`}`,
      fix: "give the slice's ports the names of the Service's ports, and a number",
      // In ingress-nginx, a numeric targetPort stands in for a port that the slice lacks.
      isSameInNginx: typeof port.targetPort === 'string',
    };
  }
  // Kubernetes writes these slices. It leaves out only a targetPort that names no port of the Pods.
  if (typeof port.targetPort !== 'string' || slices.some((slice) => isBehind(slice, service))) return undefined;
  return {
    cause: `has no Pod with a port named ${port.targetPort}`,
    fix: "correct the Service's targetPort, or name the container's port",
    isSameInNginx: true,
  };
}

/** Whether the slice still has a port that the Service has renamed or removed. */
function isBehind({ ports }: EndpointSlice, { spec }: Service): boolean {
  const names = listOf(spec?.ports).map((port) => port?.name ?? '');
  return listOf(ports).some((port) => !names.includes(port?.name ?? ''));
}
