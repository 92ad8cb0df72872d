import type { BackendNames, Destination } from './backend-names.js';
import type { Counters } from './worker-connection.js';

export type OnResponses = (destination: Destination, responses: readonly number[]) => void;

/** Turns the readings of one worker's counters into the responses that are new. */
export class WorkerCounts {
  #last: ReadonlyMap<string, Counters>;
  /**
   * By canary backend: responses of the main Service that the backend has yet to count. A server counts a response at
   * its start, and the backend at its end.
   */
  readonly #borrowed = new Map<string, number[]>();
  readonly #forgotten = new Set<string>();

  /** @param start A reading whose responses are not new. */
  constructor(start: ReadonlyMap<string, Counters> = new Map()) {
    this.#last = start;
  }

  /** The backend counts from zero in the next reading. */
  forget(backend: string): void {
    this.#forgotten.add(backend);
    this.#borrowed.delete(backend);
  }

  /** @param reading Has the servers of a backend before the backend. */
  update(reading: ReadonlyMap<string, Counters>, names: BackendNames, onResponses: OnResponses): void {
    for (const [key, { backend, server, id, responses }] of reading) {
      const before = this.#forgotten.has(backend) ? undefined : this.#last.get(key);
      const difference = responses.map((count, at) => count - (before?.responses[at] ?? 0));
      const added = before?.id !== id || difference.some((count) => count < 0) ? responses : difference;
      if (!added.some(Boolean)) continue;
      if (server !== undefined) this.#borrow(backend, added);
      const destination = names.destinationOf(backend, server);
      if (destination) onResponses(destination, server === undefined ? this.#withoutBorrowed(backend, added) : added);
    }
    this.#last = reading;
    this.#forgotten.clear();
  }

  #borrow(backend: string, responses: readonly number[]): void {
    const before = this.#borrowed.get(backend);
    this.#borrowed.set(
      backend,
      responses.map((count, at) => count + (before?.[at] ?? 0)),
    );
  }

  #withoutBorrowed(backend: string, responses: readonly number[]): readonly number[] {
    const borrowed = this.#borrowed.get(backend);
    if (borrowed === undefined) return responses;
    return responses.map((count, at) => {
      const returned = Math.min(count, borrowed[at] ?? 0);
      borrowed[at] = (borrowed[at] ?? 0) - returned;
      return count - returned;
    });
  }
}
