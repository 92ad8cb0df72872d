import type { ApiClient } from '../../cluster/client/api-client.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';

export interface KubeOptions {
  readonly kube?: boolean;
  readonly kubeconfig?: string;
  readonly context?: string;
  /** For the server: the namespace of this installation. Default: the Pod's, or `rendergate`. */
  readonly namespace?: string;
  /** Seconds. */
  readonly apiTimeout?: number;
  /** Seconds. It takes precedence, and 0 means no limit. */
  readonly requestTimeout?: number;
  /** The user and the groups to impersonate. */
  readonly as?: string;
  readonly asGroup?: readonly string[];
  /** Gets the error of each read that fails. */
  readonly onReadError?: (error: unknown) => void;
}

export function readsCluster({ kube, kubeconfig, context, as }: KubeOptions): boolean {
  return (kube ?? kubeconfig ?? context ?? as) !== undefined;
}

/** Throws UsageError where there is no usable kubeconfig. */
export async function apiClient(options: KubeOptions): Promise<ApiClient> {
  const { kubeconfig, context, as: user, asGroup: groups, apiTimeout, requestTimeout = apiTimeout } = options;
  if (user === undefined && groups !== undefined) throw new UsageError('--as-group needs --as');
  // Loaded only here, because a directory of manifests needs no HTTP client.
  const { ApiClient } = await import('../../cluster/client/api-client.js');
  const answerMs = requestTimeout === undefined ? undefined : requestTimeout * 1000;
  try {
    return new ApiClient({
      kubeconfig,
      context,
      answerMs,
      onError: options.onReadError,
      impersonate: user === undefined ? undefined : { user, groups },
    });
  } catch (error) {
    // The later lines of a YAML error quote the file, which holds credentials.
    const [reason] = messageOf(error).split('\n');
    const from = kubeconfig === undefined ? '' : `--kubeconfig ${kubeconfig}: `;
    throw new UsageError(`cannot connect to a cluster: ${from}${reason}`);
  }
}
