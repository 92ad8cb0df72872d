import { CLUSTER_SCOPED } from '../config/resources/cluster-scoped.js';
import type { ManifestObject } from '../manifests/manifest.js';
import type { Place } from './build/place.js';

export interface InputObject extends ManifestObject {
  readonly file: string;
  /** It comes from a kustomization, chart or Application, and `file` is its source. */
  readonly isBuilt?: true;
  /** Set for `diff`. */
  readonly place?: Place;
  /** Flux has substituted its variables, so any that are left are text. */
  readonly isSubstituted?: true;
  /** The variables that were replaced by placeholders. */
  readonly placeholders?: readonly string[];
}

export function withDefaultNamespace(object: InputObject, namespace: string | undefined): InputObject {
  if (namespace === undefined || object.namespace !== '' || CLUSTER_SCOPED.has(object.kind)) return object;
  const value = JSON.parse(object.text) as { metadata: object };
  return { ...object, namespace, text: JSON.stringify({ ...value, metadata: { ...value.metadata, namespace } }) };
}
