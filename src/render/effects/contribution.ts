import { selectKey } from '../protocol/keys.js';
import { type JsonBudget, makesJson, sameJson } from '../../store/json-value.js';
import { SEPARATOR } from '../../store/snapshot.js';

/**
 * A keyed contribution of one instance: a publication, or a line for `shared.unique`. It includes its owner and call
 * index, so that the instance's result and the indexes can share the same object.
 */
export class Contribution {
  #readKey: string | undefined;

  constructor(
    /** Key of the instance. */
    readonly owner: string,
    /** Its index among the instance's publications or unique lines. */
    readonly call: number,
    readonly cell: string,
    readonly key: string,
    /** Smallest non-empty rank wins; '' when unranked. */
    readonly rank: string,
    /** A deep-frozen canonical JSON value, or the text of a unique line. */
    readonly value: unknown,
    /** The text to compare, if the value is not plain JSON. */
    private readonly comparedText?: string,
    /** What warnings call a ranked key. By default it is the cell and the key, and with `null` they leave it out. */
    readonly title?: string | null,
  ) {}

  /** The input key for reading it. It is cached, so that all readers share one string. */
  readKey(group: string): string {
    return (this.#readKey ??= selectKey(group, this.cell, this.key));
  }

  /** Whether it equals these arguments. If so, the budget is charged as if the value had been copied. */
  equalsCall(call: ContributionCall, budget: JsonBudget): boolean {
    return sameHeading(this, call) && makesJson(call.value, this.value, budget);
  }

  /** The text, or canonical JSON of the value. */
  get text(): string {
    return this.comparedText ?? JSON.stringify(this.value);
  }

  hasSameValue(other: Contribution): boolean {
    const isPlain = this.comparedText === undefined && other.comparedText === undefined;
    return isPlain ? sameJson(this.value, other.value) : this.text === other.text;
  }
}

/** The arguments with which a template contributes. */
export type ContributionCall = Pick<Contribution, 'cell' | 'key' | 'rank' | 'title' | 'value'>;

function sameHeading(a: ContributionCall, b: ContributionCall): boolean {
  return a.cell === b.cell && a.key === b.key && a.rank === b.rank && a.title === b.title;
}

export function sameContribution(a: Contribution, b: Contribution): boolean {
  return sameHeading(a, b) && sameText(a, b);
}

/** Whether both have the same value, or both are undefined. */
export function sameText(a: Contribution | undefined, b: Contribution | undefined): boolean {
  return a === b || (a !== undefined && b !== undefined && a.hasSameValue(b));
}

/** Whether the owner, the value and the presence of a rank are all unchanged. */
export function sameWinner(a: Contribution | undefined, b: Contribution | undefined): boolean {
  return a?.owner === b?.owner && isRanked(a) === isRanked(b) && sameText(a, b);
}

/** Either all publications of a key have a rank, or none may. */
export function isRanked(contribution: Contribution | undefined): boolean | undefined {
  return contribution && contribution.rank !== '';
}

/**
 * The sort key in the index, where the first entry of a cell and key wins: ranked before unranked (`0rank` sorts before
 * `1`), then by rank, owner and call index.
 */
export function entryKey({ cell, key, rank, owner, call }: Contribution): string {
  const ordered = rank === '' ? '1' : `0${rank}`;
  return [cell, key, ordered, owner, String(call).padStart(7, '0')].join(SEPARATOR);
}
