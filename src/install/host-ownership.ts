import { controllerAlias } from '../config/resources/controller-resources.js';
import type { RenderConfig } from '../config/render-config.js';
import { HOST_OWNERSHIP } from '../config/shipped-contract.js';
import { type InstallOptions, type Manifest, metadata } from './manifest.js';

/**
 * An empty ConfigMap that only the releases with adopted hosts install. If it has another UID than the list records, a
 * release without host ownership may have run, and the hosts that were shared meanwhile are adopted too.
 */
export function adoptionMarker({ watchedResources }: RenderConfig, { namespace }: InstallOptions): Manifest[] {
  if (!watchedResources.some(({ alias }) => alias === controllerAlias(HOST_OWNERSHIP.records))) return [];
  const labels = { [HOST_OWNERSHIP.label]: 'install' };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: metadata(HOST_OWNERSHIP.marker, namespace, undefined, labels) },
  ];
}
