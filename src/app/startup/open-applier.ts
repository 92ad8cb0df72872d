import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import type { RenderConfig } from '../../config/render-config.js';
import { ownNamespace } from '../../util/own-namespace.js';
import type { RuntimeOptions } from '../runtime.js';

/**
 * Rendered resources go into the cluster where there is one and the configuration names kinds: with kinds and without an
 * output, what was made before is pruned. Without a cluster they are published as files.
 */
export async function resourceApplier(
  { apply }: RenderConfig,
  options: { readonly namespace?: string },
  client: ApiClient | undefined,
  log: Logger,
  absent: () => readonly string[],
): Promise<Pick<RuntimeOptions, 'applier'>> {
  if (client === undefined || apply.kinds.length === 0) return {};
  const { ResourceApplier } = await import('../../cluster/apply/resource-applier.js');
  const namespace = ownNamespace(options.namespace);
  return {
    applier: new ResourceApplier({ client, namespace, conflicts: apply.conflicts, kinds: apply.kinds, absent, log }),
  };
}
