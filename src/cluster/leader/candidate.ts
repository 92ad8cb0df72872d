/** What the election needs to know about a replica. */
export interface Candidate {
  /** Why it could not publish the cluster's current state, if so. Of two replicas, the one without a problem should lead. */
  problem(): string | undefined;
  /** Whether it takes a vacant Lease only after the others have had their turn. */
  yields(): boolean;
  /** Reopens its watches, which may be silent or backing off. */
  refresh(): void;
}

export const HEALTHY_CANDIDATE: Candidate = {
  problem: () => undefined,
  yields: () => false,
  refresh: () => undefined,
};
