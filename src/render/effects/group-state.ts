import type { IsInForce } from '../../template/backend-name.js';
import type { ChunkTree } from '../output/chunk-tree.js';
import { type Mention, type Mentions, mentionsOf, updateMentions, NO_MENTIONS } from './mentions.js';
import { TreeDraft, type Written } from '../output/tree-draft.js';
import { type Contributions, type ContributionIndex, emptyIndex, type WinnerChange } from './contribution-index.js';
import { contributionsOver } from './contribution-draft.js';
import type { InstanceResult } from '../stages/instance-result.js';
import type { DeclarationFault, HasLost } from './plan-faults.js';
import { rankFaults } from './rank-faults.js';
import { SEPARATOR } from '../../store/snapshot.js';

/** A group's committed output and contributions; persistent. */
export interface GroupState {
  /** Text of each instance, in canonical order. */
  readonly texts: ChunkTree;
  /** Winning unique contributions, by cell and key. */
  readonly uniqueTexts: ChunkTree;
  readonly uniques: ContributionIndex;
  readonly publications: ContributionIndex;
  readonly mentions: Mentions;
}

export const EMPTY_GROUP: GroupState = {
  texts: undefined,
  uniqueTexts: undefined,
  uniques: emptyIndex(),
  publications: emptyIndex(),
  mentions: NO_MENTIONS,
};

/** A session's copy-on-write view of a group. */
export class GroupDraft {
  readonly #texts: TreeDraft;
  readonly #uniqueTexts: TreeDraft;
  #uniques: Contributions | undefined;
  #publications: Contributions | undefined;
  #mentions: Mentions | undefined;

  constructor(
    private readonly base: GroupState,
    private readonly isInForce?: IsInForce,
  ) {
    this.#texts = new TreeDraft(base.texts, isInForce);
    this.#uniqueTexts = new TreeDraft(base.uniqueTexts, isInForce);
  }

  get texts(): ChunkTree {
    return this.#texts.tree;
  }

  get uniqueTexts(): ChunkTree {
    return this.#uniqueTexts.tree;
  }

  get publications(): Contributions {
    return (this.#publications ??= contributionsOver(this.base.publications));
  }

  get #uniqueDraft(): Contributions {
    return (this.#uniques ??= contributionsOver(this.base.uniques));
  }

  /** Replaces one instance's output; returns the publications whose winner changed. */
  install(owner: string, before: InstanceResult, after: InstanceResult): readonly WinnerChange[] {
    if (before.text !== after.text)
      this.#write('texts', owner, before.text, after.text === '' ? undefined : { text: after.text, owner });
    if (before.uniques.length + after.uniques.length > 0) this.#installUniques(before, after);
    if (before.publications.length + after.publications.length === 0) return [];
    return this.publications.replace(before.publications, after.publications);
  }

  rankFaults(group: string, previous: GroupState, hasLost: HasLost): readonly DeclarationFault[] {
    const publications = this.#publications;
    if (publications === undefined || publications.mixed.size === 0) return [];
    return rankFaults(group, publications, previous.publications, hasLost);
  }

  #installUniques(before: InstanceResult, after: InstanceResult): void {
    for (const change of this.#uniqueDraft.replace(before.uniques, after.uniques)) {
      const { cell, key, after: winner } = change;
      const written = winner === undefined ? undefined : { text: String(winner.value), owner: winner.owner };
      this.#write('uniqueTexts', cell + SEPARATOR + key, (change.before?.value ?? '') as string, written);
    }
  }

  #write(tree: Mention['tree'], key: string, before: string, after: Written | undefined): void {
    this.#draftOf(tree).set(key, after);
    if (this.isInForce !== undefined)
      updateMentions(() => (this.#mentions ??= this.base.mentions.clone()), { tree, key }, before, after);
  }

  #draftOf(tree: Mention['tree']): TreeDraft {
    return tree === 'texts' ? this.#texts : this.#uniqueTexts;
  }

  get mentions(): Mentions {
    return this.#mentions ?? this.base.mentions;
  }

  /** Rewrites the chunks that refer to a backend whose winner has changed. */
  followBackend(name: string): void {
    for (const { tree, key, text, owner } of mentionsOf(this.mentions, name))
      this.#draftOf(tree).set(key, { text, owner });
  }

  toState(): GroupState {
    return {
      texts: this.texts,
      uniqueTexts: this.uniqueTexts,
      uniques: this.#uniques?.toIndex() ?? this.base.uniques,
      publications: this.#publications?.toIndex() ?? this.base.publications,
      mentions: this.#mentions?.clone() ?? this.base.mentions,
    };
  }
}
