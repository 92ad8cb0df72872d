import type { ObjectChange } from '../protocol/objects.js';

/** Characters per message. A message that does not fit in the thread's heap would crash the whole process. */
const PORTION = 4 * 1024 * 1024;

export function portions(changes: readonly ObjectChange[]): readonly (readonly ObjectChange[])[] {
  const all: ObjectChange[][] = [];
  let left = 0;
  for (const change of changes) {
    const length = change.text?.length ?? 0;
    if (all.length === 0 || left < length) {
      all.push([]);
      left = PORTION;
    }
    all.at(-1)?.push(change);
    left -= length;
  }
  return all;
}
