// Which EndpointSlices of a Service the proxy uses.
import { listOf } from '../common/fields.js';
import type { Instance } from '../common/instance.js';
import { type Connector, proxyHasFamily } from '../common/ip-family.js';
import type { EndpointSlice, Service } from '../common/kubernetes.js';

/**
 * A dual-stack Service lists each Pod in both families, but many applications listen only on the first one, which is
 * that of the cluster IP. So the other family is used only if the proxy may lack the first, or if only the other is ready.
 */
export function slicesOf(
  instance: Connector & Pick<Instance, 'resources'>,
  { metadata, spec }: Service,
): readonly EndpointSlice[] {
  const slices = instance.resources.endpointslices.get(metadata.namespace ?? '', metadata.name);
  const [family, otherFamily] = listOf(spec?.ipFamilies);
  if (!family || !otherFamily || !proxyHasFamily(instance, family)) return slices;
  const preferred = slices.filter(({ addressType }) => addressType === family);
  const isUsable = slices.some(hasReadyEndpoint) ? preferred.some(hasReadyEndpoint) : preferred.some(hasEndpoint);
  return isUsable ? preferred : slices;
}

export function hasEndpoint({ endpoints }: EndpointSlice): boolean {
  return listOf(endpoints).length > 0;
}

function hasReadyEndpoint({ endpoints }: EndpointSlice): boolean {
  return listOf(endpoints).some((endpoint) => endpoint?.conditions?.ready !== false);
}
