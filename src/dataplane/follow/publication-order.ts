import { comparePositions, type OccurrenceIndex } from '../publish/published-occurrence.js';

/**
 * Keeps a proxy from moving backwards. It hears of publications from the Secrets, which can be behind, and from several
 * servers, of which one can have lost the Lease without knowing it.
 */
export class PublicationOrder {
  #held: OccurrenceIndex | undefined;
  /** An older term whose leader is heard, while that of the held publication is not. */
  #rival: { readonly term: number; readonly since: number; readonly until: number } | undefined;

  /** @param timeoutMs Longer than a deposed leader can go on. */
  constructor(private readonly timeoutMs: number) {}

  received(index: OccurrenceIndex): void {
    this.#held = index;
  }

  /** A leader stands behind this publication at this moment. */
  claimed(index: OccurrenceIndex): void {
    const term = termOf(index);
    const now = performance.now();
    if (this.#held !== undefined && term >= termOf(this.#held)) this.#rival = undefined;
    else this.#rival = { term, since: this.#rival?.term === term ? this.#rival.since : now, until: now };
  }

  /** The newest that may follow the held one. Of equal ones, the first. */
  choose(offers: readonly OccurrenceIndex[]): OccurrenceIndex | undefined {
    const held = this.#held;
    const [newest] = offers.toSorted((a, b) => comparePositions(b.position, a.position));
    if (newest === undefined || held === undefined) return newest;
    return comparePositions(newest.position, held.position) >= 0 || this.#hasTakenOver(newest) ? newest : undefined;
  }

  /** Terms start lower if the Lease is lost after a leader whose clock was ahead. */
  #hasTakenOver(index: OccurrenceIndex): boolean {
    const rival = this.#rival;
    if (rival?.term !== termOf(index) || rival.term === this.#held?.position?.term) return false;
    return rival.until - rival.since >= this.timeoutMs;
  }
}

function termOf({ position }: OccurrenceIndex): number {
  return position?.term ?? 0;
}
