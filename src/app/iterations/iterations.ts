import type { HealthCheck } from '../../server/contract.js';
import type { Iteration } from './iteration.js';

/** Provides the iteration in use, for a configuration from a file or from an object. */
export interface Iterations {
  /** The iteration that answers reviews, if any. */
  readonly current: Iteration | undefined;
  /** False while no configuration is in use and none is about to be. */
  readonly isUsable: boolean;
  /** Why no configuration is in use. */
  readonly whyNone: string;
  /** Resolves when this replica may join the election: it has listed its objects, or has a problem to report. */
  readonly electable: Promise<void>;
  /** Entries of /readyz. */
  readonly checks: readonly HealthCheck[];
  /** Starts the first trial and watches the source of the configuration. */
  start(): void;
  /** The iteration in use publishes until the term ends. */
  lead(term: AbortSignal): void;
  close(): Promise<void>;
}
