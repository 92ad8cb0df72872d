import { winnersIn } from '../effects/contribution-index.js';
import { objectOfInstance, parseInstanceKey } from '../protocol/keys.js';
import type { WinningPublication } from '../protocol/validation.js';
import type { RenderState } from '../session/render-state.js';

export function winningPublications({ groups }: RenderState): readonly WinningPublication[] {
  return [...groups].flatMap(([group, { publications }]) =>
    [...publications.counts.keys()]
      .sort()
      .flatMap((cell) => winnersIn(publications.entries, cell))
      .map(({ cell, key, value, owner }) => {
        const id = parseInstanceKey(owner);
        return { group, cell, key, value, component: id.component, owner: objectOfInstance(id) };
      }),
  );
}
