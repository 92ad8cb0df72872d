import { channel } from 'node:diagnostics_channel';
import type { ApplyResult } from '../../cluster/apply/types.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { RenderedResource } from '../../render/protocol/outputs.js';

/** Applies rendered resources to the cluster, and prunes those that it created and that are no longer rendered. */
export interface Applier {
  /** Rejects only when the signal aborts. The resources of `quarantined` objects are not pruned. */
  apply(
    resources: readonly RenderedResource[],
    signal: AbortSignal,
    quarantined: readonly ObjectRef[],
  ): Promise<ApplyResult>;
  /** No resources can be rendered at present. */
  readonly isUnused?: boolean;
  /** Whether `apply` is known to have nothing to do. */
  isIdle?(resources: readonly RenderedResource[], term: AbortSignal): boolean;
}

export interface ApplyReport extends ApplyResult {
  readonly outcome: 'applied' | 'failed' | 'held';
  /** How long the receipt took. Undefined if the render had been held, which was its receipt. */
  readonly waitSeconds: number | undefined;
}

/** Diagnostics channels for the start and the end of each apply. The benchmarks use them to count those in flight. */
export const PUBLISHED = channel('rendergate:occurrence:published');
export const ACKNOWLEDGED = channel('rendergate:occurrence:acknowledged');
