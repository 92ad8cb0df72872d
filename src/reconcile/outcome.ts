import type { FailedSource } from '../cluster/apply/resource-applier.js';
import type { EffectNews } from '../render/protocol/messages.js';
import type { ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';

/** A render that passed its check, or needed none. */
export interface Acceptance {
  readonly effects: EffectNews;
  /** All objects in quarantine now. */
  readonly quarantined: readonly QuarantineEntry[];
  /** Those that are new in it, or for another reason. */
  readonly came: readonly QuarantineEntry[];
  readonly left: readonly QuarantineEntry[];
  /** Its resources have to be in the cluster before any success may be told: `deployed` says when (decision 0024). */
  readonly awaitsResources: boolean;
  /** False: another replica publishes, and tells of it. */
  readonly isLeader: boolean;
}

/**
 * Who tells the cluster what has become of its objects: status and Events. The coordinator calls in the
 * order of what happens, and waits for nobody; no call may throw.
 */
export interface OutcomeSink {
  accepted(acceptance: Acceptance): void;
  /** Nothing was accepted, and nobody put aside for it; `suspects` have changed since the accepted root. */
  refused(suspects: readonly ObjectRef[], problem: string): void;
  /**
   * What was accepted last is published, HAProxy has taken it where that is known, and its resources are in the cluster.
   * Only in a leader's terms. With `pending`, this holds for all but that many of the newest acceptances.
   */
  deployed(pending?: number): void;
  notDeployed(problem: string): void;
  /** Replaces the set of objects that `deployed` does not hold for, because their own resources were not applied. */
  notApplied?(failed: readonly FailedSource[]): void;
}
