import { selectKey } from '../protocol/keys.js';
import { type JsonBudget, makesJson, sameJson } from '../../store/json-value.js';
import { SEPARATOR } from '../../store/snapshot.js';

/**
 * A keyed contribution of one instance: a structured publication, or a line for `shared.unique`. Owner and call stand in
 * it, so that indexes hold the very object that the instance's result holds.
 */
export class Contribution {
  #readKey: string | undefined;

  constructor(
    /** Key of the instance. */
    readonly owner: string,
    /** Its place among the publications, or unique lines, of the instance, from 0. */
    readonly call: number,
    readonly cell: string,
    readonly key: string,
    /** Smallest non-empty rank wins; '' when unranked. */
    readonly rank: string,
    /** Deep-frozen canonical JSON value; of a unique contribution its text. */
    readonly value: unknown,
    /** What stands for the value where it is compared, if it is no plain JSON. */
    private readonly given?: string,
  ) {}

  /** The read of it, where it is the winner in its group: all who make that read hold the same string. */
  readKey(group: string): string {
    return (this.#readKey ??= selectKey(group, this.cell, this.key));
  }

  /** Whether it is one of this key that says just this; then it is charged to the budget as a copy of the value would be. */
  isMadeOf(cell: string, key: string, rank: string, value: unknown, budget: JsonBudget): boolean {
    return this.cell === cell && this.key === key && this.rank === rank && makesJson(value, this.value, budget);
  }

  /** The text, or canonical JSON of the value. */
  get text(): string {
    return this.given ?? JSON.stringify(this.value);
  }

  says(other: Contribution): boolean {
    const isPlain = this.given === undefined && other.given === undefined;
    return isPlain ? sameJson(this.value, other.value) : this.text === other.text;
  }
}

export function sameContribution(a: Contribution, b: Contribution): boolean {
  return a.cell === b.cell && a.key === b.key && a.rank === b.rank && sameText(a, b);
}

/** Whether both are there and say the same, or neither is there. */
export function sameText(a: Contribution | undefined, b: Contribution | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && a.says(b));
}

/** Whether a key's winner is still the same one, with a rank or without as before, and says the same. */
export function sameWinner(a: Contribution | undefined, b: Contribution | undefined): boolean {
  return a?.owner === b?.owner && isRanked(a) === isRanked(b) && sameText(a, b);
}

/** Whether it has a rank: all publications of a key do, or none does. Undefined where there is none. */
export function isRanked(contribution: Contribution | undefined): boolean | undefined {
  return contribution && contribution.rank !== '';
}

/**
 * Where it stands in its group's order, in which the first of a cell and key wins: ranked before unranked (`0rank` sorts
 * before `1`), the smaller rank, then canonical owner and call order.
 */
export function entryKey({ cell, key, rank, owner, call }: Contribution): string {
  const ordered = rank === '' ? '1' : `0${rank}`;
  return [cell, key, ordered, owner, String(call).padStart(7, '0')].join(SEPARATOR);
}
