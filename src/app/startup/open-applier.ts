import type { Logger } from 'pino';
import { ApplyCache } from '../../cluster/apply/apply-cache.js';
import type { ApiClient } from '../../cluster/client/api-client.js';
import type { RenderConfig } from '../../config/render-config.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { IterationOptions } from '../iterations/iteration.js';

/**
 * Rendered resources are applied if there is a cluster and the configuration names their kinds. Kinds without an output
 * still need the applier, to prune earlier resources. Without a cluster, resources are published as files.
 */
export async function resourceApplier(
  { apply, watchedResources }: RenderConfig,
  options: { readonly namespace?: string },
  client: ApiClient | undefined,
  log: Logger,
  absent: () => readonly string[],
): Promise<Pick<IterationOptions, 'applier' | 'applyCache'>> {
  if (client === undefined || apply.kinds.length === 0) return {};
  const { ResourceApplier } = await import('../../cluster/apply/resource-applier.js');
  const namespace = ownNamespace(options.namespace);
  const { conflicts, kinds } = apply;
  const cache = new ApplyCache({ apply, watchedResources });
  const applier = new ResourceApplier({ client, namespace, conflicts, kinds, absent, cache, log });
  return { applier, applyCache: cache };
}
