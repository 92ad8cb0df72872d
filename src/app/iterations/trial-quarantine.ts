import type { StoredQuarantine } from '../../render/protocol/objects.js';
import type { QuarantineStore } from '../quarantine-store.js';

/** Keeps what a configuration on trial quarantines out of the shared store. If it is refused, the next one must not inherit that. */
export class TrialQuarantine implements QuarantineStore {
  #isActive = false;
  #withheld: StoredQuarantine | undefined;

  constructor(private readonly shared: QuarantineStore) {}

  readonly read = (): StoredQuarantine | undefined => this.shared.read();

  readonly write = (stored: StoredQuarantine, isLeader: boolean): void => {
    const isShared = this.#isActive || isLeader;
    this.#withheld = isShared ? undefined : stored;
    if (isShared) this.shared.write(stored, isLeader);
  };

  activate(): void {
    this.#isActive = true;
    if (this.#withheld !== undefined) this.write(this.#withheld, false);
  }
}
