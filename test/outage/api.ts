import type { ApiClient } from '../../src/cluster/client/api-client.js';
import { APPLY_PATCH } from '../../src/cluster/client/apply-body.js';
import { objectPath } from '../../src/cluster/client/object-path.js';

export interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly labels?: object };
  readonly [field: string]: unknown;
}

export function pathOf({ apiVersion, kind, metadata }: ApiObject): string {
  const resource = kind.toLowerCase() + (kind.endsWith('s') ? 'es' : 's');
  return objectPath({ apiVersion, resource }, metadata.namespace ?? '', metadata.name);
}

/** Server-side apply. kubectl would block this process, which also relays connections and answers requests. */
export function apply<T>(client: ApiClient, object: object, subresource = ''): Promise<T> {
  return client.json({
    method: 'PATCH',
    path: pathOf(object as ApiObject) + subresource,
    query: { fieldManager: 'outage-test', force: 'true' },
    contentType: APPLY_PATCH,
    body: object,
  });
}

export function endpointSlice(namespace: string, name: string, port: object, endpoints: readonly object[]): ApiObject {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { namespace, name, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports: [port],
    endpoints,
  };
}

/** Another product's webhook, which is down. It spares the administrator, so that Pods go on changing. */
export function blockingWebhook(resource: 'secrets' | '*/*'): ApiObject {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: resource === 'secrets' ? 'block-secrets' : 'block-all' },
    webhooks: [
      {
        name: 'block.example.com',
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        clientConfig: { url: 'https://127.0.0.1:1' },
        rules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: [resource] }],
        matchConditions: [
          { name: 'accounts', expression: 'request.userInfo.username.startsWith("system:serviceaccount:")' },
        ],
      },
    ],
  };
}
