import { Map as ImmutableMap } from 'immutable';
import { once } from '../../graph/once.js';
import { SEPARATOR } from '../../store/snapshot.js';
import { compareEntries, type Contribution, isRanked, sameWinner } from './contribution.js';
import { type ContributionIndex, type Contributions, emptyEntries, type WinnerChange } from './contribution-index.js';

/** The contributions to one key, the winner first. */
type Contenders = Contribution[];

/**
 * The contributions to an index that was empty, as in every cold render. Plain Maps cost a fraction of an ordered tree,
 * so the tree is built only once, after the commit.
 */
export class FreshContributions implements Contributions {
  /** Winners by cell and key. */
  readonly #cells = new Map<string, Map<string, Contribution>>();
  /** The keys with several contributions, by cell and key. */
  readonly #contended = new Map<string, Contenders>();
  /** Winners of a cell in key order, until the cell changes. */
  readonly #ordered = new Map<string, readonly Contribution[]>();
  readonly mixed = new Map<string, Contribution>();

  count(cell: string): number {
    return this.#cells.get(cell)?.size ?? 0;
  }

  winner(cell: string, key: string): Contribution | undefined {
    return this.#cells.get(cell)?.get(key);
  }

  winners(cell: string): readonly Contribution[] {
    return this.#ordered.getOrInsertComputed(cell, () =>
      sortedEntries(this.#cells.get(cell) ?? new Map<string, Contribution>()).map(([, winner]) => winner),
    );
  }

  first(cell: string): Contribution | undefined {
    return this.winners(cell)[0];
  }

  contenders(cell: string, key: string): readonly Contribution[] {
    const winner = this.winner(cell, key);
    if (winner === undefined) return [];
    return this.#contended.get(cell + SEPARATOR + key) ?? [winner];
  }

  has({ cell, key, owner, call }: Contribution): boolean {
    return this.contenders(cell, key).some((held) => held.owner === owner && held.call === call);
  }

  replace(before: readonly Contribution[], after: readonly Contribution[]): readonly WinnerChange[] {
    // The fast path, for nearly every instance of a cold render.
    if (before.length === 0) return this.#insertAll(after);
    const first = new Map<string, Map<string, Contribution | undefined>>();
    const note = ({ cell, key }: Contribution): void => {
      const keys = first.getOrInsertComputed(cell, () => new Map());
      if (!keys.has(key)) keys.set(key, this.winner(cell, key));
    };
    for (const contribution of before) {
      note(contribution);
      this.#remove(contribution);
    }
    for (const contribution of after) {
      note(contribution);
      this.#insert(contribution, this.winner(contribution.cell, contribution.key));
    }
    return this.#changesSince(first);
  }

  #insertAll(contributions: readonly Contribution[]): readonly WinnerChange[] {
    const changes: WinnerChange[] = [];
    for (const contribution of contributions) {
      const { cell, key, owner } = contribution;
      const before = this.winner(cell, key);
      const after = this.#insert(contribution, before);
      this.#ordered.delete(cell);
      // If an earlier contribution of this same call was the winner, merge both changes into one.
      const own = before?.owner === owner ? changes.findIndex((change) => change.after === before) : -1;
      const seen = own < 0 ? before : changes[own]?.before;
      if (own >= 0) changes.splice(own, 1);
      if (!sameWinner(seen, after)) changes.push({ cell, key, before: seen, after });
    }
    return changes;
  }

  #changesSince(first: ReadonlyMap<string, ReadonlyMap<string, Contribution | undefined>>): WinnerChange[] {
    const changes: WinnerChange[] = [];
    for (const [cell, keys] of first) {
      this.#ordered.delete(cell);
      for (const [key, before] of keys) {
        const after = this.winner(cell, key);
        if (!sameWinner(before, after)) changes.push({ cell, key, before, after });
      }
    }
    return changes;
  }

  /** Returns the new winner. `before` is the current one. */
  #insert(contribution: Contribution, before: Contribution | undefined): Contribution {
    const { cell, key } = contribution;
    if (before !== undefined) return this.#contend(contribution, before);
    this.#cells.getOrInsertComputed(cell, () => new Map()).set(key, contribution);
    return contribution;
  }

  #contend(contribution: Contribution, before: Contribution): Contribution {
    const { cell, key } = contribution;
    if (isRanked(contribution) !== isRanked(before)) this.mixed.set(cell + SEPARATOR + key, contribution);
    const contenders = this.#contended.get(cell + SEPARATOR + key) ?? [before];
    // Search from the end, because a cold render inserts in canonical order.
    contenders.splice(
      contenders.findLastIndex((other) => compareEntries(other, contribution) < 0) + 1,
      0,
      contribution,
    );
    this.#setContenders(cell, key, contenders);
    const [winner = contribution] = contenders;
    return winner;
  }

  #remove({ cell, key, owner, call }: Contribution): void {
    const left = this.contenders(cell, key).filter((held) => held.owner !== owner || held.call !== call);
    this.#setContenders(cell, key, left);
  }

  #setContenders(cell: string, key: string, contenders: Contenders): void {
    const [winner] = contenders;
    if (winner === undefined) this.#cells.get(cell)?.delete(key);
    else this.#cells.get(cell)?.set(key, winner);
    const place = cell + SEPARATOR + key;
    if (contenders.length > 1) this.#contended.set(place, contenders);
    else this.#contended.delete(place);
  }

  /** The index is built lazily, so `replace` must not be called afterwards. */
  toIndex(): ContributionIndex {
    return deferredIndex(() => this.#buildIndex());
  }

  #buildIndex(): ContributionIndex {
    const entries = emptyEntries();
    const counts = new Map<string, number>();
    for (const [cell, keys] of sortedEntries(this.#cells)) {
      if (keys.size > 0) counts.set(cell, keys.size);
      for (const [key] of sortedEntries(keys))
        for (const contribution of this.contenders(cell, key)) entries.set(contribution, contribution);
    }
    return { entries, counts: ImmutableMap(counts) };
  }
}

/** In a method, the getters would share a scope with `this`, and keep all its Maps alive after the index is built. */
function deferredIndex(build: () => ContributionIndex): ContributionIndex {
  const built = once(build);
  return {
    get entries() {
      return built().entries;
    },
    get counts() {
      return built().counts;
    },
  };
}

function sortedEntries<T>(map: ReadonlyMap<string, T>): [string, T][] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1));
}
