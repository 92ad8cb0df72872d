import { type BTree, emptyTree, SEPARATOR } from '../../store/snapshot.js';
import { referencesIn } from '../../template/backend-name.js';
import type { Written } from '../output/tree-draft.js';

/** A chunk that refers to backends, with the references still unresolved. */
export interface Mention extends Written {
  readonly tree: 'texts' | 'uniqueTexts';
  readonly key: string;
}

/** A persistent index of a group's chunks that contain results of `backend()`, by backend, tree and key. */
export type Mentions = BTree<Mention>;

export const NO_MENTIONS: Mentions = emptyTree();

export function mentionsOf(mentions: Mentions, backend: string): readonly Mention[] {
  return mentions.getRange(backend + SEPARATOR, `${backend}\u0001`).map((pair) => pair[1]);
}

/** Updates the index for a replaced chunk. `own` returns the session's private copy, and is called only if needed. */
export function updateMentions(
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
