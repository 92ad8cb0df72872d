import type { IsInForce } from '../../template/backend-name.js';
import { SEPARATOR } from '../../store/snapshot.js';
import { EMPTY_RESULT, type InstanceResult } from '../stages/instance-result.js';
import type { ChunkTree } from '../output/chunk-tree.js';
import type { Contribution } from './contribution.js';
import { type WinnerChange, winnerIn, winnersIn } from './contribution-index.js';
import { EMPTY_GROUP, GroupDraft, type GroupState } from './group-state.js';
import { mentionsOf } from './mentions.js';
import type { DeclarationFault, HasLost } from './plan-faults.js';

/** A partition is kept like a group of its own, under this name. It has only text. */
export function partitionKey(group: string, partition: string | undefined): string {
  return partition === undefined ? group : group + SEPARATOR + partition;
}

export function parsePartitionKey(key: string): { group: string; partition: string | undefined } {
  const [group = '', partition] = key.split(SEPARATOR);
  return { group, partition };
}

/** The groups of a session: the base's state of each, or a draft once the session has written to it. */
export class GroupDrafts {
  readonly #drafts = new Map<string, GroupDraft>();

  constructor(
    private readonly base: ReadonlyMap<string, GroupState>,
    /** Undefined if no component declares backends. */
    private readonly isInForce: IsInForce | undefined,
  ) {}

  winner(group: string, cell: string, key: string): Contribution | undefined {
    const draft = this.#drafts.get(group);
    return draft === undefined
      ? winnerIn(this.#base(group).publications.entries, cell, key)
      : draft.publications.winner(cell, key);
  }

  winners(group: string, cell: string): readonly Contribution[] {
    const draft = this.#drafts.get(group);
    return draft === undefined
      ? winnersIn(this.#base(group).publications.entries, cell)
      : draft.publications.winners(cell);
  }

  count(group: string, cell: string): number {
    const draft = this.#drafts.get(group);
    return draft === undefined
      ? (this.#base(group).publications.counts.get(cell) ?? 0)
      : draft.publications.count(cell);
  }

  trees(group: string): { readonly texts: ChunkTree; readonly uniqueTexts: ChunkTree } {
    return this.#drafts.get(group) ?? this.#base(group);
  }

  /** The groups and partitions that were ever written to. */
  keys(): ReadonlySet<string> {
    return new Set([...this.base.keys(), ...this.#drafts.keys()]);
  }

  /** Replaces one instance's output; returns the publications whose winner changed. */
  install(group: string, owner: string, before = EMPTY_RESULT, after = EMPTY_RESULT): readonly WinnerChange[] {
    const draftOf = ({ partition }: InstanceResult): GroupDraft => this.draft(partitionKey(group, partition));
    if (before.partition === after.partition) return draftOf(after).install(owner, before, after);
    return [
      ...draftOf(before).install(owner, before, EMPTY_RESULT),
      ...draftOf(after).install(owner, EMPTY_RESULT, after),
    ];
  }

  /** Creates the group's draft on first use. */
  draft(group: string): GroupDraft {
    return this.#drafts.getOrInsertComputed(group, () => new GroupDraft(this.#base(group), this.isInForce));
  }

  /** The rank conflicts in the selected groups. What `previous` has is not at fault. */
  rankFaults(
    isSelected: (group: string) => boolean,
    previous: ReadonlyMap<string, GroupState>,
    hasLost: HasLost,
  ): readonly DeclarationFault[] {
    return [...this.#drafts].flatMap(([group, draft]) =>
      isSelected(group) ? draft.rankFaults(group, previous.get(group) ?? EMPTY_GROUP, hasLost) : [],
    );
  }

  /** Rewrites the chunks that refer to a backend whose winner has changed. */
  followBackend(name: string): void {
    for (const group of this.keys()) {
      const { mentions } = this.#drafts.get(group) ?? this.#base(group);
      if (mentionsOf(mentions, name).length > 0) this.draft(group).followBackend(name);
    }
  }

  toStates(): ReadonlyMap<string, GroupState> {
    const groups = new Map(this.base);
    for (const [name, draft] of this.#drafts) groups.set(name, draft.toState());
    return groups;
  }

  #base(group: string): GroupState {
    return this.base.get(group) ?? EMPTY_GROUP;
  }
}
