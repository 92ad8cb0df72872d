import { groupOf } from '../cluster/client/api-group.js';
import type { WatchedResource } from '../config/render-config.js';

type TypeMeta = Pick<WatchedResource, 'apiVersion' | 'kind'>;

export const GATEWAY_GROUP = 'gateway.networking.k8s.io';

const KINDS = ['GatewayClass', 'Gateway', 'HTTPRoute', 'ReferenceGrant'] as const;
const VERSIONS: readonly string[] = [`${GATEWAY_GROUP}/v1`, `${GATEWAY_GROUP}/v1beta1`];
const SUPPORTING_ALIASES: readonly string[] = ['namespaces', 'referencedConfigMaps'];

export type GatewayKind = (typeof KINDS)[number];

/** Undefined for a kind of the same name in another group, such as Istio's Gateway. */
export function gatewayKindOf(type: TypeMeta): GatewayKind | undefined {
  return groupOf(type) === GATEWAY_GROUP ? KINDS.find((kind) => kind === type.kind) : undefined;
}

/** The versions that have the same schema as this one. An API server converts between them. */
export function equivalentVersions(type: TypeMeta): readonly string[] {
  return gatewayKindOf(type) !== undefined && VERSIONS.includes(type.apiVersion) ? VERSIONS : [type.apiVersion];
}

/**
 * The shipped configuration watches Namespaces and ConfigMaps only because a Gateway can refer to one.
 * Most are unrelated to routing, so they are read as leniently as kinds that are not watched.
 */
export function isSupporting(resource: WatchedResource, watched: readonly WatchedResource[]): boolean {
  return (
    !resource.review &&
    SUPPORTING_ALIASES.includes(resource.alias) &&
    watched.some((other) => gatewayKindOf(other) === 'Gateway')
  );
}

export function withoutSupporting(watched: readonly WatchedResource[]): readonly WatchedResource[] {
  return watched.filter((resource) => !isSupporting(resource, watched));
}
