import { expect } from '@jest/globals';
import type { V1ValidatingWebhookConfiguration } from '@kubernetes/client-node';
import type { TestCluster } from './test-cluster.js';

interface WebhookEvent {
  readonly type: string;
  readonly object: V1ValidatingWebhookConfiguration;
}

/** The denial of `badIngress`, as opposed to a failure to call the webhook. */
export const DENIED = /admission webhook "validate\.rendergate\.dev" denied the request.*parsecs/s;

/** Returns a function that lists the revisions since this call that were not armed, however briefly they were stored. */
export async function watchWebhooks(cluster: TestCluster): Promise<() => Promise<WebhookEvent[]>> {
  const resource = 'validatingwebhookconfigurations';
  const events = await cluster.watch<V1ValidatingWebhookConfiguration>(
    `/apis/admissionregistration.k8s.io/v1/${resource}`,
  );
  return () =>
    cluster.eventually(async () => {
      // A watch that lags or has ended would hide revisions.
      const { metadata } = await cluster.get<V1ValidatingWebhookConfiguration>(resource, 'rendergate');
      expect(events.map(({ object }) => object.metadata?.resourceVersion)).toContain(metadata?.resourceVersion);
      return events.filter((event) => !isArmed(event));
    });
}

/** Whether the revision has the API server call a webhook that it trusts for Ingress writes, and fail closed. */
function isArmed({ type, object: { webhooks = [] } }: WebhookEvent): boolean {
  const operations = webhooks
    .filter(({ failurePolicy, clientConfig }) => failurePolicy === 'Fail' && clientConfig.caBundle !== undefined)
    .flatMap(({ rules = [] }) => rules.filter(({ resources = [] }) => resources.includes('ingresses')))
    .flatMap((rule) => rule.operations ?? []);
  return type !== 'DELETED' && operations.includes('CREATE') && operations.includes('UPDATE');
}
