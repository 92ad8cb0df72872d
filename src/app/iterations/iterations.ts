import type { HealthCheck } from '../../server/contract.js';
import type { Iteration } from './iteration.js';

/** The iteration in use, whatever its configuration comes from. */
export interface Iterations {
  /** Judges reviews; undefined while there is none. */
  readonly current: Iteration | undefined;
  /** False while no configuration is in use and none is about to be. */
  readonly isUsable: boolean;
  /** Why there is none. */
  readonly whyNone: string;
  /** Resolves when this replica may stand for election: it has listed its objects, or has something to report. */
  readonly mayStand: Promise<void>;
  /** Entries of /readyz. */
  readonly checks: readonly HealthCheck[];
  /** Begins to work, and to follow what the configuration comes from. */
  start(): void;
  /** The iteration in use publishes until the term ends. */
  lead(term: AbortSignal): void;
  close(): Promise<void>;
}
