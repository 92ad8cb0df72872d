import type { ApiClient } from '../../cluster/client/api-client.js';
import type { Cluster } from '../../cluster/cluster.js';
import { acceptsOf, EmbeddedCluster } from '../../manifests/embedded-cluster.js';
import { KubeCluster } from '../../cluster/watch/kube-cluster.js';
import { messageOf } from '../../util/system-error.js';
import { appliedResources, inNamespace } from '../../config/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { UsageError } from '../../util/usage-error.js';
import { ownNamespace } from '../../util/own-namespace.js';

export interface ClusterOptions {
  readonly resources?: string;
  readonly kube?: boolean;
  readonly kubeconfig?: string;
  readonly context?: string;
  /** The namespace of this installation. Default: the Pod's, or `rendergate`. */
  readonly namespace?: string;
  /** Seconds. */
  readonly apiTimeout?: number;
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

/** Throws UsageError where there is no usable kubeconfig. */
export async function apiClient({
  kubeconfig,
  context,
  apiTimeout,
}: Omit<ClusterOptions, 'resources'>): Promise<ApiClient> {
  // Loaded only here: Kubernetes' client takes half a second and 130 MB, which a directory of manifests need not pay.
  const { ApiClient } = await import('../../cluster/client/api-client.js');
  try {
    return new ApiClient({ kubeconfig, context, answerMs: apiTimeout === undefined ? undefined : apiTimeout * 1000 });
  } catch (error) {
    // The later lines of a YAML error quote the file, which holds credentials.
    const [reason] = messageOf(error).split('\n');
    const from = kubeconfig === undefined ? '' : `--kubeconfig ${kubeconfig}: `;
    throw new UsageError(`cannot connect to a cluster: ${from}${reason}`);
  }
}
