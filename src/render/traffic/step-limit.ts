import type { Pausable } from '../../util/pausable.js';

/** Bounds what one tenant's routes cost a review or a cycle. It is enough for several thousand routes. */
const MAX_STEPS = 100_000;

export type Spend = (steps: number) => void;

export interface SearchResult<T> {
  readonly found: readonly T[];
  /** False if the search ran out of steps. */
  readonly isComplete: boolean;
}

class OutOfSteps extends Error {}

/** Collects the results of a search until it has spent its steps. It can pause after each list that the search yields. */
export function* withinSteps<T>(
  search: (spend: Spend) => Iterable<readonly T[]>,
  limit = MAX_STEPS,
): Pausable<SearchResult<T>> {
  let stepsLeft = limit;
  const spend: Spend = (steps) => {
    stepsLeft -= steps;
    if (stepsLeft < 0) throw new OutOfSteps();
  };
  const found: T[] = [];
  try {
    for (const results of search(spend)) {
      found.push(...results);
      yield;
    }
  } catch (error) {
    if (!(error instanceof OutOfSteps)) throw error;
  }
  return { found, isComplete: stepsLeft >= 0 };
}
