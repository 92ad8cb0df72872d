import type { Contribution } from './contribution.js';
import { type ContributionIndex, type Contributions, firstIn } from './contribution-index.js';
import { backendHead, BACKENDS, declaredBackend, profileHead } from './declared-plan.js';
import { objectLabel, parseInstanceKey, profileKey } from '../protocol/keys.js';

/** The fault of an instance that ran, but whose declaration conflicts with others or lacks a profile. */
export interface DeclarationFault {
  /** The key of the instance. */
  readonly owner: string;
  /** The input whose change may resolve the fault. */
  readonly input: string;
  /** The declaration: a section of the backend plan by its header, or a publication by its call index. */
  readonly given: { readonly section: string } | { readonly publication: number };
  readonly reason: string;
}

/**
 * Whether the instance's object is quarantined for a conflict over this input. A cold render uses this to keep the
 * previous winner, so that a restart does not hand the key to the loser.
 */
export type HasLost = (owner: string, input: string) => boolean;

/**
 * The faults for a profile with conflicting declarations. The previous declaration wins, or else the first in canonical
 * order, so that a new object cannot displace an existing one.
 */
export function conflictFaults(
  profiles: Contributions,
  name: string,
  before: ContributionIndex,
  hasLost: HasLost,
): readonly DeclarationFault[] {
  const input = profileKey(name);
  const variants = profiles.winners(name);
  const previous = firstIn(before.entries, name)?.key;
  const eligible = variants.filter(({ key }) =>
    profiles.contenders(name, key).some(({ owner }) => !hasLost(owner, input)),
  );
  const kept = variants.find(({ key }) => key === previous) ?? earliest(eligible) ?? earliest(variants);
  const others = variants.filter((variant) => variant !== kept).flatMap(({ key }) => profiles.contenders(name, key));
  const reason = `declares the profile ${name} differently from ${labelOf(kept)}; make the settings equal, or use different names`;
  const given = { section: profileHead(name) };
  return others.map(({ owner }) => ({ owner, input, given, reason }));
}

function earliest(variants: readonly Contribution[]): Contribution | undefined {
  return [...variants].sort((a, b) => (a.owner < b.owner ? -1 : 1))[0];
}

/**
 * The faults of backends whose profile is not declared. It includes the runners-up that also lack their profile, or
 * each render would find only the next one.
 */
export function missingFaults(
  { backends, profiles }: { readonly backends: Contributions; readonly profiles: Contributions },
  needs: readonly Contribution[],
): readonly DeclarationFault[] {
  return needs.flatMap(({ key: name }) => {
    const contenders = backends.contenders(BACKENDS, name);
    const firstValid = contenders.findIndex((backend) => hasProfile(backend, profiles));
    return contenders.slice(0, firstValid < 0 ? undefined : firstValid).map((backend) => {
      const { profile } = declaredBackend(backend);
      const reason = `backend ${name} takes its settings from the profile ${profile}, which nothing declares`;
      return { owner: backend.owner, input: profileKey(profile), given: { section: backendHead(name) }, reason };
    });
  });
}

function hasProfile(backend: Contribution, profiles: Contributions): boolean {
  const { profile } = declaredBackend(backend);
  return profile === '' || profiles.count(profile) > 0;
}

function labelOf(contribution: Contribution | undefined): string {
  const { source, namespace, name } = parseInstanceKey(contribution?.owner ?? '');
  return objectLabel(source, namespace, name);
}
