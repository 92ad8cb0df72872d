import type { Pausable } from '../../util/pausable.js';
import { type Contribution, isRanked } from '../effects/contribution.js';
import type { RenderSession } from '../session/render-session.js';
import type { WinnerChanges } from './winner-changes.js';

/**
 * Leaves out the keys that an instance has exchanged for others with the same title, as a route does when its listener is
 * renamed. Each new key makes up for one that is gone.
 */
export function* withoutRenamedKeys(session: RenderSession, winners: WinnerChanges): Pausable<WinnerChanges> {
  const gainsByOwner = new Map<string, Map<string, number>>();
  const takeGain = (lost: Contribution): boolean => {
    const gains = gainsByOwner.getOrInsertComputed(lost.owner, () => gainsOf(session, lost.owner));
    const left = gains.get(nameOf(lost)) ?? 0;
    gains.set(nameOf(lost), left - 1);
    return left > 0;
  };
  const publications = [];
  for (const change of winners.publications) {
    yield;
    const { before, after } = change;
    const isRenamed = after === undefined && typeof before?.title === 'string' && takeGain(before);
    if (!isRenamed) publications.push(change);
  }
  return { ...winners, publications };
}

/** Counts by name the ranked keys that an instance wins, and did not publish before. */
function gainsOf(session: RenderSession, owner: string): Map<string, number> {
  const gains = new Map<string, number>();
  const change = session.changed.get(owner);
  if (change?.after === undefined) return gains;
  const known = new Set(change.before?.publications.map(idOf));
  for (const claim of change.after.publications.filter(isRanked)) {
    const isWon = session.winner(change.instance.spec.group, claim.cell, claim.key)?.owner === owner;
    if (isWon && !known.has(idOf(claim))) gains.set(nameOf(claim), (gains.get(nameOf(claim)) ?? 0) + 1);
  }
  return gains;
}

function idOf({ cell, key }: Contribution): string {
  return JSON.stringify([cell, key]);
}

function nameOf({ cell, title }: Contribution): string {
  return JSON.stringify([cell, title]);
}
