import { Map as ImmutableMap } from 'immutable';
import { BTree, SEPARATOR } from '../../store/snapshot.js';
import { compareEntries, type Contribution, type EntryPlace } from './contribution.js';

export type Entries = InstanceType<typeof BTree<EntryPlace, Contribution>>;

export function emptyEntries(): Entries {
  return new BTree<EntryPlace, Contribution>(undefined, compareEntries);
}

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
  readonly entries: Entries;
  /** Number of keys by cell: what `shared.count` reads in O(1). Persistent, because there can be a cell per object. */
  readonly counts: ImmutableMap<string, number>;
}

export function emptyIndex(): ContributionIndex {
  return { entries: emptyEntries(), counts: ImmutableMap() };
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

export function winnerIn(entries: Entries, cell: string, key: string): Contribution | undefined {
  const found = entries.getPairOrNextHigher({ cell, key })?.[1];
  return found !== undefined && found.cell === cell && found.key === key ? found : undefined;
}

/** The winner of the cell's first key. */
export function firstIn(entries: Entries, cell: string): Contribution | undefined {
  const found = entries.getPairOrNextHigher({ cell, key: '' })?.[1];
  return found?.cell === cell ? found : undefined;
}

/** Winners of a cell in key order. */
export function winnersIn(entries: Entries, cell: string): readonly Contribution[] {
  const winners: Contribution[] = [];
  entries.forRange({ cell, key: '' }, { cell: cell + SEPARATOR, key: '' }, false, (_, contribution) => {
    if (winners.at(-1)?.key !== contribution.key) winners.push(contribution);
  });
  return winners;
}

/** All contributions to one key, the winner first. */
export function contenders(entries: Entries, cell: string, key: string): readonly Contribution[] {
  return entries.getRange({ cell, key }, { cell, key: key + SEPARATOR }).map((pair) => pair[1]);
}
