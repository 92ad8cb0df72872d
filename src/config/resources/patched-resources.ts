import type { RenderConfig, WatchedResource } from '../render-config.js';

/** The watched resources whose status a component can set. */
export function patchedResources({ components, watchedResources }: RenderConfig): readonly WatchedResource[] {
  const patching = components.filter(({ effects }) => effects.includes('statusPatch'));
  return watchedResources.filter(({ alias }) => patching.some(({ sources }) => sources.includes(alias)));
}
