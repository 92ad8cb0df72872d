/** A change of one stored object; `text` is its JSON, undefined when it is gone. */
export interface ObjectChange {
  readonly alias: string;
  readonly namespace: string;
  readonly name: string;
  readonly text: string | undefined;
}

/** A watched resource, or what one of its namespaces has of it. */
export interface ListedPart {
  readonly alias: string;
  readonly namespace?: string | undefined;
  /** The API server does not know the resource, which is optional. */
  readonly isAbsent?: boolean;
}

export interface ObjectRef {
  readonly alias: string;
  readonly namespace: string;
  readonly name: string;
}

/** An object that is kept out of the render, or at its last accepted revision, because it breaks it (docs/architecture.md#reconcile). */
export interface QuarantineEntry extends ObjectRef {
  /** Faults by identity: object, template line and text without place. */
  readonly faults: readonly string[];
  /** One line for a person: why. */
  readonly reason: string;
  /** Whether an older, accepted revision is served in its place. */
  readonly servedOld: boolean;
  /** Of the refused revision; undefined where no API server has stored it. */
  readonly uid?: string;
}

/** What a quarantined object needs to survive a restart: its accepted revision, if it had one. */
export interface QuarantineRecord extends QuarantineEntry {
  readonly accepted: string | undefined;
  /** SHA-256 of the refused revision: another revision is given a try. */
  readonly refused: string;
  /** Keys of what its instances read: a change of one of them gives it another try, after a restart too. */
  readonly reads: readonly string[];
}

export interface StoredQuarantine {
  readonly entries: readonly QuarantineRecord[];
}
