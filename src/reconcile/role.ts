/** Whether a cycle runs as the leader or as a follower. A role ends when its signal aborts. */
export interface Role {
  /** The leader publishes and reports. A follower only keeps its graph warm. */
  readonly leads: boolean;
  /** Aborts with the leadership term, or when the program ends. */
  readonly signal: AbortSignal;
}

/** The role of this replica. Without leader election it always leads. */
export class Roles {
  #current: Role;

  constructor(
    isElected: boolean,
    private readonly closing: AbortSignal,
    private readonly onChange: () => void,
  ) {
    this.#current = { leads: !isElected, signal: closing };
  }

  get current(): Role {
    return this.#current;
  }

  /** Leads until the term aborts, and then follows. `onChange` is called synchronously for both changes. */
  lead(term: AbortSignal): void {
    if (term.aborted || this.closing.aborted) return;
    const leader = { leads: true, signal: AbortSignal.any([term, this.closing]) };
    leader.signal.addEventListener('abort', () => {
      if (this.#current === leader) this.#change({ leads: false, signal: this.closing });
    });
    this.#change(leader);
  }

  #change(role: Role): void {
    this.#current = role;
    this.onChange();
  }
}
