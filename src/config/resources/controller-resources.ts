import { CLUSTER_SCOPED } from './cluster-scoped.js';
import type { RenderConfig, WatchedResource } from '../render-config.js';

const PREFIX = 'controller.';

/** How a resource of `spec.controllerResources` is called in stores, logs and messages: as templates read it. */
export function controllerAlias(name: string): string {
  return PREFIX + name;
}

/** Whether templates read it through `controller`: then it is no source of components, and no change of it is reviewed. */
export function isController({ alias }: Pick<WatchedResource, 'alias'>): boolean {
  return alias.startsWith(PREFIX);
}

/** Name in `spec.controllerResources`. */
export function controllerName({ alias }: Pick<WatchedResource, 'alias'>): string {
  return alias.slice(PREFIX.length);
}

/** Controller resources are those of our own namespace, unless the configuration names others. */
export function inNamespace(own: string, resources: readonly WatchedResource[]): readonly WatchedResource[] {
  return resources.map((resource) => {
    const isOwn = isController(resource) && resource.namespaces === undefined && !CLUSTER_SCOPED.has(resource.kind);
    return isOwn ? { ...resource, namespaces: [own] } : resource;
  });
}

/** The controller resources whose kinds rendergate also applies. */
export function appliedResources({ watchedResources, apply }: RenderConfig): readonly WatchedResource[] {
  return watchedResources.filter(
    (resource) =>
      isController(resource) &&
      apply.kinds.some(({ apiVersion, kind }) => apiVersion === resource.apiVersion && kind === resource.kind),
  );
}
