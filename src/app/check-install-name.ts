import type { ApiClient } from '../cluster/client/api-client.js';
import { hasStatus } from '../cluster/client/api-error.js';
import { retriedCall } from '../cluster/client/retried-call.js';
import { configurationPath } from '../cluster/webhook/webhook-configuration.js';
import { NAME } from '../install/manifest.js';
import { UsageError } from '../util/usage-error.js';

interface Registration {
  readonly webhooks?: readonly { readonly clientConfig: { readonly service?: { readonly namespace: string } } }[];
}

const TIMEOUT_MS = 60_000;

/**
 * Throws UsageError if an upgrade renamed the install. Older manifests named it `rendergate` in every namespace. Another
 * name means another controller name, so this replica would drop every Ingress. Refusing to start keeps the old Pods serving.
 */
export async function checkInstallName(client: ApiClient, namespace: string, name: string): Promise<void> {
  if (name === NAME) return;
  const call = { path: configurationPath(NAME), signal: AbortSignal.timeout(TIMEOUT_MS) };
  const found = await retriedCall<Registration>(client, call).catch((error: unknown) => {
    // Only the install that it belongs to may read it.
    if (hasStatus(error, 403) || hasStatus(error, 404)) return undefined;
    throw error;
  });
  if (found?.value.webhooks?.some(({ clientConfig }) => clientConfig.service?.namespace === namespace) !== true) return;
  throw new UsageError(
    `the install in the namespace ${namespace} was renamed from ${NAME} to ${name}, which would drop its Ingresses. ` +
      `Apply the manifests again with --fullname ${NAME} (value: fullnameOverride), then run: ` +
      `kubectl delete validatingwebhookconfiguration,ingressclass,clusterrolebinding,clusterrole ${name}`,
  );
}
