import type { Map as ImmutableMap } from 'immutable';
import { SEPARATOR } from '../../store/snapshot.js';
import { type Contribution, isRanked, sameContribution, sameWinner } from './contribution.js';
import { FreshContributions } from './fresh-contributions.js';
import {
  type WinnerChange,
  type ContributionIndex,
  type Contributions,
  type Entries,
  winnerIn,
  firstIn,
  winnersIn,
  contenders,
} from './contribution-index.js';

export function contributionsOver(base: ContributionIndex): Contributions {
  return base.entries.size === 0 ? new FreshContributions() : new ContributionDraft(base);
}

/** A private copy of a non-empty index. The base is never modified. */
class ContributionDraft implements Contributions {
  readonly #entries: Entries;
  #counts: ImmutableMap<string, number>;
  /** Caches winners by cell and key, because a lookup in the tree costs more than most templates. */
  readonly #winners = new Map<string, Contribution | undefined>();
  readonly mixed = new Map<string, Contribution>();

  constructor(base: ContributionIndex) {
    this.#entries = base.entries.clone();
    this.#counts = base.counts;
  }

  toIndex(): ContributionIndex {
    return { entries: this.#entries.clone(), counts: this.#counts };
  }

  count(cell: string): number {
    return this.#counts.get(cell) ?? 0;
  }

  winner(cell: string, key: string): Contribution | undefined {
    const place = cell + SEPARATOR + key;
    return this.#winners.getOrInsertComputed(place, () => winnerIn(this.#entries, cell, key));
  }

  winners(cell: string): readonly Contribution[] {
    return winnersIn(this.#entries, cell);
  }

  first(cell: string): Contribution | undefined {
    return firstIn(this.#entries, cell);
  }

  contenders(cell: string, key: string): readonly Contribution[] {
    return contenders(this.#entries, cell, key);
  }

  has(contribution: Contribution): boolean {
    return this.#entries.has(contribution);
  }

  replace(before: readonly Contribution[], after: readonly Contribution[]): readonly WinnerChange[] {
    const touched = touchedKeys(before, after);
    const winners = touched.map(({ cell, key }) => this.winner(cell, key));
    before.forEach((contribution, at) => {
      if (!sameAt(contribution, after[at])) this.#entries.delete(contribution);
    });
    after.forEach((contribution, at) => {
      if (!sameAt(contribution, before[at])) this.#entries.set(contribution, contribution);
    });
    return touched.flatMap((contribution, at) => this.#change(contribution, winners[at]));
  }

  #change(touched: Contribution, before: Contribution | undefined): WinnerChange[] {
    const { cell, key } = touched;
    const place = cell + SEPARATOR + key;
    const after = winnerIn(this.#entries, cell, key);
    this.#winners.set(place, after);
    // Ranked entries sort first, so an unranked one either was just added behind them or was the previous winner.
    if (isRanked(after) === true && (touched.rank === '' || before?.rank === '')) this.mixed.set(place, touched);
    if (before === undefined && after !== undefined) this.#counts = this.#counts.set(cell, this.count(cell) + 1);
    if (before !== undefined && after === undefined) this.#uncount(cell);
    return sameWinner(before, after) ? [] : [{ cell, key, before, after }];
  }

  #uncount(cell: string): void {
    const left = (this.#counts.get(cell) ?? 1) - 1;
    this.#counts = left === 0 ? this.#counts.delete(cell) : this.#counts.set(cell, left);
  }
}

/** One contribution for each changed key, preferring an unranked one. */
function touchedKeys(before: readonly Contribution[], after: readonly Contribution[]): Contribution[] {
  const touched = new Map<string, Contribution>();
  const note = (contribution: Contribution): void => {
    const place = contribution.cell + SEPARATOR + contribution.key;
    if (contribution.rank === '' || !touched.has(place)) touched.set(place, contribution);
  };
  before.forEach((contribution, at) => sameAt(contribution, after[at]) || note(contribution));
  after.forEach((contribution, at) => sameAt(contribution, before[at]) || note(contribution));
  return [...touched.values()];
}

/** Whether both have the same position in the index and the same value. */
function sameAt(left: Contribution, right: Contribution | undefined): boolean {
  if (left === right) return true;
  return right !== undefined && left.owner === right.owner && left.call === right.call && sameContribution(left, right);
}
