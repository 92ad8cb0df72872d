import { type AdmissionRequest, decodeReview } from '../../admission/decode-review.js';
import { groupOf, versionOf } from '../../cluster/client/api-group.js';
import { CLUSTER_SCOPED } from '../../config/resources/cluster-scoped.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { UsageError } from '../../util/usage-error.js';

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE';

/** The AdmissionReview that an API server would send. `fields` are added to its request. */
export function reviewBody(object: ManifestObject, operation: Operation, fields: object = {}): string {
  const value = JSON.parse(object.text) as unknown;
  return JSON.stringify({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: {
      uid: crypto.randomUUID(),
      kind: { group: groupOf(object), version: versionOf(object), kind: object.kind },
      namespace: CLUSTER_SCOPED.has(object.kind) ? '' : object.namespace || 'default',
      name: object.name,
      operation,
      object: operation === 'DELETE' ? null : value,
      oldObject: operation === 'DELETE' ? value : null,
      ...fields,
    },
  });
}

/** The request that an API server would send, decoded as the webhook decodes it. */
export function requestAbout(object: ManifestObject, operation: Operation): AdmissionRequest {
  const decoded = decodeReview(reviewBody(object, operation));
  if (decoded.kind === 'malformed') throw new UsageError(decoded.message);
  return decoded.request;
}
