import type { BackendReference } from '../../template/backend-name.js';
import type { ChunkTree } from '../output/chunk-tree.js';
import { type Contribution, sameWinner } from './contribution.js';
import {
  type ContributionIndex,
  type Contributions,
  emptyIndex,
  firstIn,
  type WinnerChange,
} from './contribution-index.js';
import { contributionsOver } from './contribution-draft.js';
import { backendHead, BACKENDS, declaredBackend, type DeclaredPlan, needOf, profileHead } from './declared-plan.js';
import type { ReadableRender } from '../session/tracked-reads.js';
import { backendKey, profileKey } from '../protocol/keys.js';
import { conflictFaults, type DeclarationFault, type HasLost, missingFaults } from './plan-faults.js';
import { TreeDraft } from '../output/tree-draft.js';

/**
 * The backends and profiles that all groups declare together (decision 0023, "Output and supported effects"): persistent, so
 * that a change costs what it touches. Losers stay in their index, where the next one takes a winner's place.
 */
export interface BackendPlan {
  /** Declarations that may come into force, by name: the first in canonical order is. */
  readonly backends: ContributionIndex;
  /** Declarations of profiles: a cell for each, a key for each different text; more than one is a conflict. */
  readonly profiles: ContributionIndex;
  /** Who needs a profile: a cell for each, the backends in force that name it as keys, '' for its own sake. */
  readonly needs: ContributionIndex;
  readonly backendTexts: ChunkTree;
  readonly profileTexts: ChunkTree;
}

export const NO_BACKENDS: BackendPlan = {
  backends: emptyIndex(),
  profiles: emptyIndex(),
  needs: emptyIndex(),
  backendTexts: undefined,
  profileTexts: undefined,
};

/** What the plan asks of the session it belongs to. */
export interface PlanHost {
  /** The winner of a publication. */
  winner(group: string, cell: string, key: string): Contribution | undefined;
  /** What the instance declares by its last run. */
  declared(owner: string): DeclaredPlan | undefined;
  /** The input has another answer: `backendKey`, `profileKey`. */
  tell(input: string): void;
  readonly hasLost: HasLost;
}

/** A render of which all have run: its plan can be asked, too. */
export interface PlannedRender extends ReadableRender {
  readonly backendPlan: Pick<PlanDraft, 'isInForce' | 'backends' | 'profiles'>;
}

interface Due {
  readonly group: string;
  readonly before: DeclaredPlan | undefined;
  readonly after: DeclaredPlan | undefined;
}

/** A backend that has another declaration in force than before the session. */
export interface BackendMove {
  readonly before: Contribution | undefined;
  readonly after: Contribution | undefined;
}

const NOTHING: DeclaredPlan = { backends: [], profiles: [], standalone: [] };

/** A session's private copy of the plan. What instances declare is noted while they run and settled when all have. */
export class PlanDraft {
  readonly #due = new Map<string, Due>();
  /** By instance that has gained or lost a publication: its group. */
  readonly #owners = new Map<string, string>();
  /** Profiles that were declared or needed otherwise since they were last found in order. */
  readonly #unsettled = new Set<string>();
  /** By name: what was in force before this session, and at its last settlement. */
  readonly #moves = new Map<string, { readonly first: Contribution | undefined; last: Contribution | undefined }>();
  readonly #moved = new Set<string>();
  /** By profile: the text that was told of last. */
  readonly #told = new Map<string, string | undefined>();
  #backends: Contributions | undefined;
  #profiles: Contributions | undefined;
  #needs: Contributions | undefined;
  readonly #backendTexts: TreeDraft;
  readonly #profileTexts: TreeDraft;

  /** Nobody has seen anything of the plan yet: no move is of interest. */
  #isUnseen: boolean;

  constructor(
    private readonly base: BackendPlan,
    isCold: boolean,
    private readonly host: PlanHost,
  ) {
    this.#isUnseen = isCold;
    this.#backendTexts = new TreeDraft(base.backendTexts);
    this.#profileTexts = new TreeDraft(base.profileTexts);
  }

  get backends(): Contributions {
    return (this.#backends ??= contributionsOver(this.base.backends));
  }

  get profiles(): Contributions {
    return (this.#profiles ??= contributionsOver(this.base.profiles));
  }

  get #needers(): Contributions {
    return (this.#needs ??= contributionsOver(this.base.needs));
  }

  /** Sections of profiles and of backends, each by its head. */
  get trees(): { readonly profiles: ChunkTree; readonly backends: ChunkTree } {
    return { profiles: this.#profileTexts.tree, backends: this.#backendTexts.tree };
  }

  /** Backends that have changed hands or text in this session. */
  get moves(): readonly BackendMove[] {
    return [...this.#moves.values()].map(({ first, last }) => ({ before: first, after: last }));
  }

  /** Whether a profile that others may need says something else than before this session. */
  get hasOtherProfiles(): boolean {
    return [...this.#told].some(([name, text]) => {
      const before = firstIn(this.base.profiles.entries, name)?.key;
      return before !== undefined && text !== undefined && before !== text;
    });
  }

  readonly isInForce = ({ name, owner, call }: BackendReference): boolean => {
    const winner = this.backends.winner(BACKENDS, name);
    return winner?.owner === owner && winner.call === call;
  };

  // --- While instances run

  install(group: string, owner: string, before: DeclaredPlan | undefined, after: DeclaredPlan | undefined): void {
    if (before === undefined && after === undefined) return;
    const held = this.#due.get(owner);
    this.#due.set(owner, { group, before: held === undefined ? before : held.before, after });
  }

  /** A publication has another winner: backends that wait for it may come into force, or have to go. */
  followPublication(group: string, { before, after }: WinnerChange): void {
    for (const winner of [before, after]) if (winner !== undefined) this.#owners.set(winner.owner, group);
  }

  // --- When all have run

  /**
   * Brings the winners up to date, and what they need. Gives what is wrong with the plan; it is asked again then, when the
   * objects at fault have been changed. Names of backends that have another declaration in force go to `onMoved`.
   */
  settle(onMoved: (backend: string) => void): readonly DeclarationFault[] {
    for (const [owner, group] of this.#owners) {
      const declared = this.#due.has(owner) ? undefined : this.host.declared(owner);
      if (declared !== undefined) this.install(group, owner, declared, declared);
    }
    for (const [owner, due] of this.#due) this.#replace(owner, due);
    this.#owners.clear();
    this.#due.clear();
    for (const name of this.#moved) {
      this.#tellOfMove(name);
      onMoved(name);
    }
    this.#moved.clear();
    const faults = [...this.#unsettled].sort().flatMap((name) => this.#settleProfile(name));
    // Texts that name backends may be put together now, and a fault may then take one of these away.
    this.#isUnseen = false;
    return faults;
  }

  #replace(owner: string, { group, before = NOTHING, after = NOTHING }: Due): void {
    const held = before.backends.filter((backend) => !isConditional(backend) || this.backends.has(backend));
    const eligible = after.backends.filter((backend) => this.#isEligible(group, owner, backend));
    for (const change of this.backends.replace(held, eligible)) this.#moveBackend(change);
    for (const { cell } of this.profiles.replace(before.profiles, after.profiles)) this.#unsettled.add(cell);
    this.#replaceNeeds(before.standalone, after.standalone);
  }

  #isEligible(group: string, owner: string, backend: Contribution): boolean {
    const { when } = declaredBackend(backend);
    return when === undefined || when.keys.some((key) => this.host.winner(group, when.cell, key)?.owner === owner);
  }

  #moveBackend({ key: name, before, after }: WinnerChange): void {
    this.#replaceNeeds(needOf(before), needOf(after));
    const written = after === undefined ? undefined : { text: declaredBackend(after).text, owner: after.owner };
    this.#backendTexts.set(backendHead(name), written);
    if (this.#isUnseen) return;
    this.#moved.add(name);
    if (!this.#moves.has(name)) this.#moves.set(name, { first: before, last: before });
  }

  #replaceNeeds(before: readonly Contribution[], after: readonly Contribution[]): void {
    if (before.length + after.length === 0) return;
    for (const { cell } of this.#needers.replace(before, after)) this.#unsettled.add(cell);
  }

  #tellOfMove(name: string): void {
    const move = this.#moves.get(name);
    const now = this.backends.winner(BACKENDS, name);
    if (move === undefined || sameWinner(move.last, now)) return;
    move.last = now;
    this.host.tell(backendKey(name));
  }

  #settleProfile(name: string): readonly DeclarationFault[] {
    if (this.profiles.count(name) > 1)
      return conflictFaults(this.profiles, name, this.base.profiles, this.host.hasLost);
    const profile = this.profiles.first(name);
    const isNeeded = this.#needers.count(name) > 0;
    this.#tellOfProfile(name, profile);
    if (profile === undefined && isNeeded) return missingFaults(this, this.#needers.winners(name));
    const written = profile !== undefined && isNeeded ? { text: profile.key, owner: profile.owner } : undefined;
    this.#profileTexts.set(profileHead(name), written);
    this.#unsettled.delete(name);
    return [];
  }

  #tellOfProfile(name: string, now: Contribution | undefined): void {
    if (this.#isUnseen) return;
    const last = this.#told.has(name) ? this.#told.get(name) : firstIn(this.base.profiles.entries, name)?.key;
    this.#told.set(name, now?.key);
    if (last !== now?.key) this.host.tell(profileKey(name));
  }

  toPlan(): BackendPlan {
    const { profiles, backends } = this.trees;
    return {
      backends: this.#backends?.toIndex() ?? this.base.backends,
      profiles: this.#profiles?.toIndex() ?? this.base.profiles,
      needs: this.#needs?.toIndex() ?? this.base.needs,
      backendTexts: backends,
      profileTexts: profiles,
    };
  }
}

function isConditional(backend: Contribution): boolean {
  return declaredBackend(backend).when !== undefined;
}
