import { configDigest } from '../../../app/accepted/config-digest.js';
import type { OfflineCluster } from '../../../manifests/offline-cluster.js';
import type { StoredQuarantine } from '../../../render/protocol/objects.js';
import type { Configuration, GivenConfiguration } from './configurations.js';
import type { ObjectEdit } from './install-edits.js';

/** Two configurations, and the same objects as each of them watches them. */
export interface PlanInputs {
  readonly old: Configuration & { readonly cluster: OfflineCluster };
  readonly next: GivenConfiguration & { readonly cluster: OfflineCluster };
  /** Set if `old` comes from a cluster. Then it is not the user's, and nothing that it names may run. */
  readonly live?: {
    readonly quarantine: StoredQuarantine | undefined;
    /** The annotation on the install's ConfigMap or RenderConfig. */
    readonly acceptedDigest: string | undefined;
  };
  /** What the values change besides the configuration. */
  readonly edits: readonly ObjectEdit[];
  /** What could not be read. Renders add to it. */
  readonly gaps: Set<string>;
  readonly notes: readonly string[];
  /** The titles of the stand-ins. */
  readonly assumed: readonly string[];
}

export function hasSameConfiguration({ old, next }: PlanInputs): boolean {
  return configDigest(old.source) === configDigest(next.source);
}

/** Whether the two renders would get the same input. */
export function rendersAlike(inputs: PlanInputs): boolean {
  return hasSameConfiguration(inputs) && inputs.edits.every(({ applied }) => applied === undefined);
}
