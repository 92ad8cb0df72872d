import { groupOf } from '../cluster/client/api-group.js';
import type { WatchedResource } from '../config/render-config.js';

type TypeMeta = Pick<WatchedResource, 'apiVersion' | 'kind'>;

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

/** Undefined for a kind of the same name in another group, such as Istio's Gateway. */
export function gatewayKindOf(type: TypeMeta): string | undefined {
  return groupOf(type) === GATEWAY_GROUP ? type.kind : undefined;
}

/** The resources whose `ownership` leads to GatewayClasses, in any API group. */
export function gatewayFamily(watched: readonly WatchedResource[]): readonly WatchedResource[] {
  const classes = watched.find((one) => gatewayKindOf(one) === 'GatewayClass' && one.ownership !== undefined);
  return classes === undefined ? [] : watched.filter(({ ownership }) => ownership?.family === classes.alias);
}

/**
 * The shipped configuration watches Namespaces and ConfigMaps only because a Gateway can refer to one, and for its own records.
 * Most are unrelated to routing, so they are read as leniently as kinds that are not watched.
 */
export function isSupporting(resource: WatchedResource, watched: readonly WatchedResource[]): boolean {
  return (
    !resource.review &&
    ['Namespace', 'ConfigMap'].includes(resource.kind) &&
    (resource.renderedIn !== undefined ||
      watched.some((other) => gatewayKindOf(other) !== undefined && resource.requires?.includes(other.alias)))
  );
}

export function withoutSupporting(watched: readonly WatchedResource[]): readonly WatchedResource[] {
  return watched.filter((resource) => !isSupporting(resource, watched));
}
