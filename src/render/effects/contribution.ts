import { selectKey } from '../protocol/keys.js';
import { type JsonBudget, makesJson, sameJson } from '../../store/json-value.js';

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

  /** The text that can name backends. Plain JSON cannot, and may be a large file that many objects publish. */
  get textWithNames(): string {
    return this.comparedText ?? '';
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

/** A place in the index. Without a rank, it comes before all contributions to its key. */
export type EntryPlace = Pick<Contribution, 'cell' | 'key'> & Partial<Pick<Contribution, 'rank' | 'owner' | 'call'>>;

/**
 * The order of the index, where the first entry of a cell and key wins: ranked before unranked, then by rank, owner and
 * call index. A contribution is its own key there, because a joined string would take more memory than all the rest.
 */
export function compareEntries(a: EntryPlace, b: EntryPlace): number {
  if (a.cell !== b.cell) return a.cell < b.cell ? -1 : 1;
  if (a.key !== b.key) return a.key < b.key ? -1 : 1;
  if (a.rank !== b.rank) return a.rank === undefined || (b.rank !== undefined && precedes(a.rank, b.rank)) ? -1 : 1;
  if (a.owner !== b.owner) return (a.owner ?? '') < (b.owner ?? '') ? -1 : 1;
  return (a.call ?? 0) - (b.call ?? 0);
}

function precedes(rank: string, other: string): boolean {
  return other === '' || (rank !== '' && rank < other);
}
