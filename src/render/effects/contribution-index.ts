import { Map as ImmutableMap } from 'immutable';
import { type BTree, emptyTree, SEPARATOR } from '../../store/snapshot.js';
import type { Contribution } from './contribution.js';

/** The winner of one cell and key, before and after a change. */
export interface WinnerChange {
  readonly cell: string;
  readonly key: string;
  readonly before: Contribution | undefined;
  readonly after: Contribution | undefined;
}

/**
 * All contributions of a group, ordered so that the first of each (cell, key) is its winner: by cell, key, rank (ranked
 * before unranked), then canonical owner and call order. Losers stay where they are, so the winner's removal promotes
 * the next one without executing anything.
 */
export interface ContributionIndex {
  readonly entries: BTree<Contribution>;
  /** Number of keys by cell: what `shared.count` reads in O(1). Persistent, because there can be a cell per object. */
  readonly counts: ImmutableMap<string, number>;
}

export function emptyIndex(): ContributionIndex {
  return { entries: emptyTree(), counts: ImmutableMap() };
}

/** A session's mutable view of one ContributionIndex. */
export interface Contributions {
  /** Number of keys in the cell. */
  count(cell: string): number;
  winner(cell: string, key: string): Contribution | undefined;
  /** Winners of a cell in key order. */
  winners(cell: string): readonly Contribution[];
  /** The winner of the cell's first key. */
  first(cell: string): Contribution | undefined;
  /** All contributions to one key, the winner first. */
  contenders(cell: string, key: string): readonly Contribution[];
  has(contribution: Contribution): boolean;
  /** By cell and key: one contribution of each key that may have both ranked and unranked ones. */
  readonly mixed: Map<string, Contribution>;
  /** Replaces an owner's contributions. Returns the keys whose winner or value has changed. */
  replace(before: readonly Contribution[], after: readonly Contribution[]): readonly WinnerChange[];
  toIndex(): ContributionIndex;
}

export function winnerIn(entries: BTree<Contribution>, cell: string, key: string): Contribution | undefined {
  const found = entries.getPairOrNextHigher(`${cell}${SEPARATOR}${key}${SEPARATOR}`)?.[1];
  return found !== undefined && found.cell === cell && found.key === key ? found : undefined;
}

/** The winner of the cell's first key. */
export function firstIn(entries: BTree<Contribution>, cell: string): Contribution | undefined {
  const found = entries.getPairOrNextHigher(cell + SEPARATOR)?.[1];
  return found?.cell === cell ? found : undefined;
}

/** Winners of a cell in key order. */
export function winnersIn(entries: BTree<Contribution>, cell: string): readonly Contribution[] {
  const winners: Contribution[] = [];
  const start = cell + SEPARATOR;
  entries.forRange(start, `${cell}\u0001`, false, (_, contribution) => {
    if (winners.at(-1)?.key !== contribution.key) winners.push(contribution);
  });
  return winners;
}

/** All contributions to one key, the winner first. */
export function contenders(entries: BTree<Contribution>, cell: string, key: string): readonly Contribution[] {
  const start = `${cell}${SEPARATOR}${key}`;
  return entries.getRange(start + SEPARATOR, `${start}\u0001`).map((pair) => pair[1]);
}
