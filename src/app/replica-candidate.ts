import type { Cluster } from '../cluster/cluster.js';
import type { Candidate } from '../cluster/leader/candidate.js';
import type { Coordinator } from '../reconcile/coordinator.js';
import { NOT_PUBLISHED } from '../reconcile/cycle.js';
import { isWarm, type ReadyParts } from './ready-checks.js';

interface CandidateIteration {
  readonly cluster: Pick<Cluster, 'failures' | 'reconnect'>;
  readonly runtime: Pick<ReadyParts, 'host' | 'checker'> & {
    readonly coordinator: Pick<Coordinator, 'renderProblem' | 'hasPublished'>;
  };
}

export interface CandidateParts {
  /** False while no configuration is in use and none is about to be. */
  readonly isUsable: boolean;
  readonly current: CandidateIteration | undefined;
}

/**
 * Only a leader publishes, so a replica that has resigned cannot tell whether it could again. If it forgot its failure at
 * once, replicas that share the cause would pass the Lease back and forth.
 */
const PUBLISH_FAILURE_COUNTS_MS = 600_000;

/** Tells the election whether this replica could watch, render, check and publish. */
export class ReplicaCandidate implements Candidate {
  #publishFailedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly parts: CandidateParts) {}

  problem(): string | undefined {
    const { current } = this.parts;
    const isCold = current === undefined || !isWarm(current.runtime);
    return this.#failure() ?? (isCold ? 'a full render is not complete' : undefined);
  }

  /** A cold replica does not yield, because replicas that start together would all wait. */
  yields(): boolean {
    return this.#failure() !== undefined;
  }

  refresh(): void {
    this.parts.current?.cluster.reconnect?.();
  }

  #failure(): string | undefined {
    const { isUsable, current } = this.parts;
    if (!isUsable) return 'no RenderConfig is in use';
    if (current === undefined) return undefined;
    const { checker, coordinator } = current.runtime;
    const publishFailure = this.#publishFailure(current);
    const cycleFailure = coordinator.renderProblem?.split('\n')[0];
    return checker?.problem ?? current.cluster.failures[0] ?? cycleFailure ?? publishFailure;
  }

  #publishFailure({ runtime: { coordinator } }: CandidateIteration): string | undefined {
    if (coordinator.hasPublished) this.#publishFailedAt = Number.NEGATIVE_INFINITY;
    else if (coordinator.renderProblem?.startsWith(NOT_PUBLISHED) === true) this.#publishFailedAt = performance.now();
    return performance.now() < this.#publishFailedAt + PUBLISH_FAILURE_COUNTS_MS ? NOT_PUBLISHED : undefined;
  }
}
