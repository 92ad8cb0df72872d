import type { ApiClient } from '../../cluster/client/api-client.js';
import type { Cluster } from '../../cluster/cluster.js';
import { acceptsOf, EmbeddedCluster } from '../../manifests/embedded-cluster.js';
import { KubeCluster } from '../../cluster/watch/kube-cluster.js';
import { appliedResources, inNamespace } from '../../config/resources/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { UsageError } from '../../util/usage-error.js';
import { ownNamespace } from '../../util/own-namespace.js';
import { apiClient, type KubeOptions } from './kube-options.js';

export interface ClusterOptions extends KubeOptions {
  readonly resources?: string;
}

export interface OpenedCluster {
  /** The objects that a configuration watches. */
  readonly clusterFor: (config: RenderConfig) => Cluster;
  readonly from: string;
  /** The API server; undefined for a directory. */
  readonly client: ApiClient | undefined;
}

/**
 * Opens the directory of `--resources`, or the API server of `--kube`. Throws UsageError for both, or for a bad
 * kubeconfig.
 */
export async function openCluster(options: ClusterOptions): Promise<OpenedCluster> {
  const { resources, kubeconfig, context } = options;
  const own = ownNamespace(options.namespace);
  const isKube = options.kube === true || kubeconfig !== undefined || context !== undefined;
  if (isKube && resources !== undefined)
    throw new UsageError('--resources and --kube are mutually exclusive: use a directory of manifests or a cluster');
  if (!isKube) {
    const directory = resources ?? '.';
    return {
      clusterFor: ({ watchedResources }) =>
        new EmbeddedCluster(directory, acceptsOf(inNamespace(own, watchedResources))),
      from: directory,
      client: undefined,
    };
  }
  const client = await apiClient(options);
  return {
    clusterFor: (config) => kubeCluster(client, config, own),
    from: client.server,
    client,
  };
}

function kubeCluster(client: ApiClient, config: RenderConfig, own: string): Cluster {
  const resources = inNamespace(own, config.watchedResources);
  const applied = inNamespace(own, appliedResources(config));
  return new KubeCluster(client, resources, { applied });
}
