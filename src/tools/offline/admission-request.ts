import { type AdmissionRequest, decodeReview } from '../../admission/decode-review.js';
import { CLUSTER_SCOPED } from '../../config/cluster-scoped.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { UsageError } from '../../util/usage-error.js';

/** The request that an API server would send, decoded as the webhook decodes it. */
export function requestAbout(object: ManifestObject, operation: 'CREATE' | 'UPDATE' | 'DELETE'): AdmissionRequest {
  const namespace = CLUSTER_SCOPED.has(object.kind) ? '' : object.namespace || 'default';
  const [group, version] = object.apiVersion.includes('/') ? object.apiVersion.split('/') : ['', object.apiVersion];
  const value = JSON.parse(object.text) as unknown;
  const body = JSON.stringify({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    request: {
      uid: crypto.randomUUID(),
      kind: { group, version, kind: object.kind },
      namespace,
      name: object.name,
      operation,
      object: operation === 'DELETE' ? null : value,
      oldObject: operation === 'DELETE' ? value : null,
    },
  });
  const decoded = decodeReview(body);
  if (decoded.kind === 'malformed') throw new UsageError(decoded.message);
  return decoded.request;
}
