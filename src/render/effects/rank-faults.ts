import { type Contribution, isRanked } from './contribution.js';
import { type ContributionIndex, type Contributions, winnerIn } from './contribution-index.js';
import { objectLabel, parseInstanceKey, rankingKey } from '../protocol/keys.js';
import type { DeclarationFault, HasLost } from './plan-faults.js';

/**
 * Publications of which some have a rank and others, of the same cell and key, have none: no order is told between them. As
 * the key was published before the session, so it stays, and with a rank where it was not: whoever publishes it otherwise is
 * at fault, so that a newcomer takes nothing from others.
 */
export function rankFaults(
  group: string,
  publications: Contributions,
  before: ContributionIndex,
  hasLost: HasLost,
): readonly DeclarationFault[] {
  return [...publications.mixed]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([place, { cell, key }]) => {
      const input = rankingKey(group, cell, key);
      const all = publications.contenders(cell, key);
      const standing = winnerIn(before.entries, cell, key) ?? all.find(({ owner }) => !hasLost(owner, input));
      const isKept = isRanked(standing) ?? true;
      const [kept] = all.filter((one) => isRanked(one) === isKept);
      const others = all.filter((one) => isRanked(one) !== isKept);
      if (kept === undefined || others.length === 0) {
        publications.mixed.delete(place);
        return [];
      }
      // Without those who contradict themselves there may be nothing wrong with the rest.
      const torn = others.filter(({ owner }) => all.some((one) => one.owner === owner && isRanked(one) === isKept));
      return (torn.length > 0 ? torn : others).map((one) => ({
        ...{ owner: one.owner, input, given: { publication: one.call } },
        reason: reasonOf(one, torn.length > 0 ? one : kept),
      }));
    });
}

function reasonOf({ owner, cell, key, rank }: Contribution, kept: Contribution): string {
  const [own, other] = rank === '' ? ['without a rank', 'with one'] : ['with a rank', 'without one'];
  const { component, source, namespace, name } = parseInstanceKey(kept.owner);
  const who = kept.owner === owner ? 'itself' : `component ${component} of ${objectLabel(source, namespace, name)}`;
  const what = `publishes ${JSON.stringify(key)} in the cell ${JSON.stringify(cell)} ${own}, and ${who} ${other}`;
  return `${what}; give all publications of a key a rank, or none`;
}
