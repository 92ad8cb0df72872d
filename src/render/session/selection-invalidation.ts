import { type Contribution, isRanked, sameText, sameWinner } from '../effects/contribution.js';
import type { WinnerChange } from '../effects/contribution-index.js';
import {
  countKey,
  exceedsKey,
  isSelectable,
  rankingKey,
  selectKey,
  selectsKey,
  selectValuesKey,
} from '../protocol/keys.js';

export type GroupWinnerChange = WinnerChange & { readonly group: string };
type PreviousWinner = Omit<GroupWinnerChange, 'after'>;

export interface InvalidationHost {
  winner(group: string, cell: string, key: string): Contribution | undefined;
  count(group: string, cell: string): number;
  touch(key: string): void;
}

/**
 * Invalidates the readers of publications at the end of a wave. Only the net change counts, not a winner or a count
 * that existed partway through the wave.
 */
export class SelectionInvalidation {
  readonly winnerChanges: GroupWinnerChange[] = [];
  /** By wave: the keys whose winner has changed, each with the winner that later waves last saw. */
  readonly #unsettled: Map<string, PreviousWinner>[];
  #changed = new Set<string>();

  constructor(
    waves: number,
    private readonly host: InvalidationHost,
  ) {
    this.#unsettled = Array.from({ length: waves }, () => new Map<string, PreviousWinner>());
  }

  note(wave: number, group: string, { cell, key, before }: WinnerChange): void {
    const noted = selectKey(group, cell, key);
    if (this.#unsettled[wave]?.has(noted) === false) this.#unsettled[wave].set(noted, { group, cell, key, before });
  }

  settle(wave: number): void {
    const counts = new Map<string, { group: string; cell: string; gained: number }>();
    for (const { group, cell, key, before } of this.#unsettled[wave]?.values() ?? []) {
      const after = this.host.winner(group, cell, key);
      const counted = counts.getOrInsert(countKey(group, cell), { group, cell, gained: 0 });
      counted.gained += Number(after !== undefined) - Number(before !== undefined);
      if (!sameWinner(before, after)) this.winnerChanges.push({ group, cell, key, before, after });
      if (isRanked(before) !== isRanked(after)) this.invalidate(rankingKey(group, cell, key));
      if (sameText(before, after)) continue;
      this.invalidate(selectKey(group, cell, key));
      this.invalidate(selectValuesKey(group, cell));
      for (const value of [before?.value, after?.value])
        if (isSelectable(value)) this.invalidate(selectsKey(group, cell, key, value));
    }
    for (const [key, { group, cell, gained }] of counts) {
      if (gained === 0) continue;
      this.invalidate(key);
      const count = this.host.count(group, cell);
      for (let limit = 1; limit < Math.max(count, count - gained); limit *= 2)
        if (count > limit !== count - gained > limit) this.invalidate(exceedsKey(group, cell, limit));
    }
    this.#unsettled[wave]?.clear();
  }

  /** The inputs that were invalidated since the last call. */
  takeChanged(): ReadonlySet<string> {
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  /** Marks the readers of an input as dirty. */
  invalidate(key: string): void {
    this.#changed.add(key);
    this.host.touch(key);
  }
}
