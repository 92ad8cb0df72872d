import type { FailedSource } from '../cluster/apply/types.js';
import type { EffectNews } from '../render/protocol/messages.js';
import type { ObjectRef, QuarantineEntry } from '../render/protocol/objects.js';

/** A render that passed its check, or needed none. */
export interface Acceptance {
  readonly effects: EffectNews;
  /** All objects in quarantine now. */
  readonly quarantined: readonly QuarantineEntry[];
  /** Those that are newly quarantined, or whose reason has changed. */
  readonly came: readonly QuarantineEntry[];
  readonly left: readonly QuarantineEntry[];
  /** Success may be reported only after its resources are applied, which `deployed` announces. */
  readonly awaitsResources: boolean;
  /** If false, another replica publishes and reports. */
  readonly isLeader: boolean;
}

/**
 * Reports statuses and Events to the cluster. Calls arrive in the order of events. They are not awaited and must not throw.
 */
export interface OutcomeSink {
  accepted(acceptance: Acceptance): void;
  /** Nothing was accepted or quarantined. `suspects` have changed since the accepted root. */
  refused(suspects: readonly ObjectRef[], problem: string): void;
  /**
   * The last accepted render is published, HAProxy runs it as far as is known, and its resources are applied. Only a leader
   * calls this. With `pending`, it holds for all but that many of the newest acceptances.
   */
  deployed(pending?: number): void;
  notDeployed(problem: string): void;
  /** Replaces the set of objects that `deployed` does not hold for, because their own resources were not applied. */
  notApplied?(failed: readonly FailedSource[]): void;
}
