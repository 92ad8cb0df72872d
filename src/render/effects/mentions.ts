import { type BTree, emptyTree, SEPARATOR } from '../../store/snapshot.js';
import { referencesIn } from '../../template/backend-name.js';
import type { Written } from '../output/tree-draft.js';

/** A chunk that names backends, as it was written. */
export interface Mention extends Written {
  readonly tree: 'texts' | 'uniqueTexts';
  readonly key: string;
}

/** A group's chunks that name backends by what `backend()` gave: by backend, tree and key. Persistent. */
export type Mentions = BTree<Mention>;

export const NO_MENTIONS: Mentions = emptyTree();

export function mentionsOf(mentions: Mentions, backend: string): readonly Mention[] {
  return mentions.getRange(backend + SEPARATOR, `${backend}\u0001`).map((pair) => pair[1]);
}

/** Takes in that a chunk was replaced; gives the mentions as they are then. A session writes to a clone of its own. */
export function moveMentions(
  own: () => Mentions,
  { tree, key }: Pick<Mention, 'tree' | 'key'>,
  before: string,
  after: Written | undefined,
): void {
  for (const { name } of referencesIn(before)) own().delete([name, tree, key].join(SEPARATOR));
  if (after === undefined) return;
  for (const { name } of referencesIn(after.text))
    own().set([name, tree, key].join(SEPARATOR), { tree, key, text: after.text, owner: after.owner });
}
