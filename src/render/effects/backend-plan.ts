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
 * The backends and profiles of all groups (docs/internals/architecture.md#rendering). It is persistent, so the cost of
 * a change does not depend on its size. Losing declarations stay indexed, and take over when the winner is removed.
 */
export interface BackendPlan {
  /** The eligible declarations by name. The first in canonical order wins, and is said to be in force. */
  readonly backends: ContributionIndex;
  /** A cell for each profile, with a key for each distinct text. More than one key is a conflict. */
  readonly profiles: ContributionIndex;
  /** A cell for each needed profile. Its keys are the winning backends that use it, and '' if it is standalone. */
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

export interface PlanHost {
  /** The winner of a publication. */
  winner(group: string, cell: string, key: string): Contribution | undefined;
  /** What the instance declared in its last run. */
  declared(owner: string): DeclaredPlan | undefined;
  /** Marks the readers of a `backendKey` or `profileKey` as dirty. */
  invalidate(input: string): void;
  readonly hasLost: HasLost;
}

/** A render whose instances have all run, so that its backend plan can be read. */
export interface PlannedRender extends ReadableRender {
  readonly backendPlan: Pick<PlanDraft, 'isInForce' | 'backends' | 'profiles'>;
}

interface PendingChange {
  readonly group: string;
  readonly before: DeclaredPlan | undefined;
  readonly after: DeclaredPlan | undefined;
}

/** A backend whose winning declaration has changed in this session. */
export interface BackendMove {
  readonly before: Contribution | undefined;
  readonly after: Contribution | undefined;
}

const NOTHING: DeclaredPlan = { backends: [], profiles: [], standalone: [] };

/** A session's private copy of the plan. It collects declarations while instances run, and applies them in `settle`. */
export class PlanDraft {
  readonly #pending = new Map<string, PendingChange>();
  /** The group of each instance that has won or lost a publication. */
  readonly #owners = new Map<string, string>();
  /** The profiles whose declarations or users have changed since they were last found valid. */
  readonly #unsettled = new Set<string>();
  /** By backend: the winner before this session, and after the last `settle`. */
  readonly #moves = new Map<string, { readonly first: Contribution | undefined; last: Contribution | undefined }>();
  readonly #moved = new Set<string>();
  /** By profile: its text after the last `settle`. */
  readonly #lastProfileTexts = new Map<string, string | undefined>();
  #backends: Contributions | undefined;
  #profiles: Contributions | undefined;
  #needs: Contributions | undefined;
  readonly #backendTexts: TreeDraft;
  readonly #profileTexts: TreeDraft;

  /** True until a cold render first settles. The plan has no readers before that, so changes need no tracking. */
  #isUnread: boolean;

  constructor(
    private readonly base: BackendPlan,
    isCold: boolean,
    private readonly host: PlanHost,
  ) {
    this.#isUnread = isCold;
    this.#backendTexts = new TreeDraft(base.backendTexts);
    this.#profileTexts = new TreeDraft(base.profileTexts);
  }

  get backends(): Contributions {
    return (this.#backends ??= contributionsOver(this.base.backends));
  }

  get profiles(): Contributions {
    return (this.#profiles ??= contributionsOver(this.base.profiles));
  }

  get #needsDraft(): Contributions {
    return (this.#needs ??= contributionsOver(this.base.needs));
  }

  /** The sections of the profiles and of the backends, keyed by their headers. */
  get trees(): { readonly profiles: ChunkTree; readonly backends: ChunkTree } {
    return { profiles: this.#profileTexts.tree, backends: this.#backendTexts.tree };
  }

  /** The backends whose owner or text has changed in this session. */
  get moves(): readonly BackendMove[] {
    return [...this.#moves.values()].map(({ first, last }) => ({ before: first, after: last }));
  }

  readonly isInForce = ({ name, owner, call }: BackendReference): boolean => {
    const winner = this.backends.winner(BACKENDS, name);
    return winner?.owner === owner && winner.call === call;
  };

  install(group: string, owner: string, before: DeclaredPlan | undefined, after: DeclaredPlan | undefined): void {
    if (before === undefined && after === undefined) return;
    const previous = this.#pending.get(owner);
    this.#pending.set(owner, { group, before: previous === undefined ? before : previous.before, after });
  }

  /** Notes a publication's new winner, which can make a `backendWhenAny` backend eligible or ineligible. */
  followPublication(group: string, { before, after }: WinnerChange): void {
    for (const winner of [before, after]) if (winner !== undefined) this.#owners.set(winner.owner, group);
  }

  /**
   * Updates the winning backends and their profiles, and calls `onMoved` for each backend whose winner changed. Returns
   * the plan's faults. It is called again after the objects at fault have been replaced.
   */
  settle(previous: BackendPlan, onMoved: (backend: string) => void): readonly DeclarationFault[] {
    for (const [owner, group] of this.#owners) {
      const declared = this.#pending.has(owner) ? undefined : this.host.declared(owner);
      if (declared !== undefined) this.install(group, owner, declared, declared);
    }
    for (const [owner, due] of this.#pending) this.#replace(owner, due);
    this.#owners.clear();
    this.#pending.clear();
    for (const name of this.#moved) {
      this.#invalidateBackend(name);
      onMoved(name);
    }
    this.#moved.clear();
    const faults = [...this.#unsettled].sort().flatMap((name) => this.#settleProfile(name, previous));
    // Texts may now resolve their backend references, and a fault may still remove one of those backends.
    this.#isUnread = false;
    return faults;
  }

  #replace(owner: string, { group, before = NOTHING, after = NOTHING }: PendingChange): void {
    const previous = before.backends.filter((backend) => !isConditional(backend) || this.backends.has(backend));
    const eligible = after.backends.filter((backend) => this.#isEligible(group, owner, backend));
    for (const change of this.backends.replace(previous, eligible)) this.#moveBackend(change);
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
    if (this.#isUnread) return;
    this.#moved.add(name);
    if (!this.#moves.has(name)) this.#moves.set(name, { first: before, last: before });
  }

  #replaceNeeds(before: readonly Contribution[], after: readonly Contribution[]): void {
    if (before.length + after.length === 0) return;
    for (const { cell } of this.#needsDraft.replace(before, after)) this.#unsettled.add(cell);
  }

  #invalidateBackend(name: string): void {
    const move = this.#moves.get(name);
    const now = this.backends.winner(BACKENDS, name);
    if (move === undefined || sameWinner(move.last, now)) return;
    move.last = now;
    this.host.invalidate(backendKey(name));
  }

  #settleProfile(name: string, previous: BackendPlan): readonly DeclarationFault[] {
    if (this.profiles.count(name) > 1) return conflictFaults(this.profiles, name, previous.profiles, this.host.hasLost);
    const profile = this.profiles.first(name);
    const isNeeded = this.#needsDraft.count(name) > 0;
    this.#invalidateProfile(name, profile);
    if (profile === undefined && isNeeded) return missingFaults(this, this.#needsDraft.winners(name));
    const written = profile !== undefined && isNeeded ? { text: profile.key, owner: profile.owner } : undefined;
    this.#profileTexts.set(profileHead(name), written);
    this.#unsettled.delete(name);
    return [];
  }

  #invalidateProfile(name: string, now: Contribution | undefined): void {
    if (this.#isUnread) return;
    const last = this.#lastProfileTexts.has(name)
      ? this.#lastProfileTexts.get(name)
      : firstIn(this.base.profiles.entries, name)?.key;
    this.#lastProfileTexts.set(name, now?.key);
    if (last !== now?.key) this.host.invalidate(profileKey(name));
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

/** The instances that declare the profile with this chunk key. Undefined if the chunk is no profile. */
export function declarersOf(profiles: Contributions, key: string): readonly string[] | undefined {
  const head = profileHead('');
  const profile = key.startsWith(head) ? profiles.first(key.slice(head.length)) : undefined;
  return profile && [...new Set(profiles.contenders(profile.cell, profile.key).map(({ owner }) => owner))];
}

function isConditional(backend: Contribution): boolean {
  return declaredBackend(backend).when !== undefined;
}
