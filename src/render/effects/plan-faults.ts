import type { Contribution } from './contribution.js';
import { type ContributionIndex, type Contributions, firstIn } from './contribution-index.js';
import { backendHead, BACKENDS, declaredBackend, profileHead } from './declared-plan.js';
import { objectLabel, parseInstanceKey, profileKey } from '../protocol/keys.js';

/** Why an instance has failed although it ran: what it gives does not go with what others do. */
export interface DeclarationFault {
  /** Key of the instance, whose object is at fault. */
  readonly owner: string;
  /** Key of the input that has another answer when it may have been mended. */
  readonly input: string;
  /** What it has given: a section of the backend plan, by its head, or a publication, by its call. */
  readonly given: { readonly section: string } | { readonly publication: number };
  readonly reason: string;
}

/**
 * Whether the instance's object was put aside for what this input tells, when there still was a render before. A cold one
 * knows by that who stands: whoever was refused for the sake of others takes nothing from them by a restart.
 */
export type HasLost = (owner: string, input: string) => boolean;

/**
 * A profile that is declared in several ways. What was in force before stays, else what comes first in canonical order:
 * whoever declares it otherwise is at fault, so that a newcomer takes nothing from others.
 */
export function conflictFaults(
  profiles: Contributions,
  name: string,
  before: ContributionIndex,
  hasLost: HasLost,
): readonly DeclarationFault[] {
  const input = profileKey(name);
  const ways = profiles.winners(name);
  const held = firstIn(before.entries, name)?.key;
  const standing = ways.filter(({ key }) => profiles.contenders(name, key).some(({ owner }) => !hasLost(owner, input)));
  const kept = ways.find(({ key }) => key === held) ?? earliest(standing) ?? earliest(ways);
  const others = ways.filter((way) => way !== kept).flatMap(({ key }) => profiles.contenders(name, key));
  const reason = `declares the profile ${name} differently from ${labelOf(kept)}; make the settings equal, or use different names`;
  const given = { section: profileHead(name) };
  return others.map(({ owner }) => ({ owner, input, given, reason }));
}

function earliest(ways: readonly Contribution[]): Contribution | undefined {
  return [...ways].sort((a, b) => (a.owner < b.owner ? -1 : 1))[0];
}

/**
 * Backends that need a profile which nobody declares. All are told of that would come next and lack one too: else each
 * render would find one more.
 */
export function missingFaults(
  { backends, profiles }: { readonly backends: Contributions; readonly profiles: Contributions },
  needs: readonly Contribution[],
): readonly DeclarationFault[] {
  return needs.flatMap(({ key: name }) => {
    const contenders = backends.contenders(BACKENDS, name);
    const sound = contenders.findIndex((backend) => isSound(backend, profiles));
    return contenders.slice(0, sound < 0 ? undefined : sound).map((backend) => {
      const { profile } = declaredBackend(backend);
      const reason = `backend ${name} takes its settings from the profile ${profile}, which nothing declares`;
      return { owner: backend.owner, input: profileKey(profile), given: { section: backendHead(name) }, reason };
    });
  });
}

function isSound(backend: Contribution, profiles: Contributions): boolean {
  const { profile } = declaredBackend(backend);
  return profile === '' || profiles.count(profile) > 0;
}

function labelOf(contribution: Contribution | undefined): string {
  const { source, namespace, name } = parseInstanceKey(contribution?.owner ?? '');
  return objectLabel(source, namespace, name);
}
