import type { WatchedResource } from '../../config/render-config.js';
import { resourcePath } from './list-objects.js';

/** The REST path of one object. The namespace is '' for a cluster-scoped one. */
export function objectPath(
  { apiVersion, resource }: Pick<WatchedResource, 'apiVersion' | 'resource'>,
  namespace: string,
  name: string,
): string {
  const target = { apiVersion, resource, namespace: namespace || undefined };
  return `${resourcePath(target)}/${encodeURIComponent(name)}`;
}
