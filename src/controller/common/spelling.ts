import { editDistance } from 'rendergate';

/** The name that takes the fewest edits to reach, if that is at most `maxEdits`. Of equally near ones, the first. */
export function nearestName(given: string, names: readonly string[], maxEdits: number): string | undefined {
  let nearest: string | undefined;
  let fewestEdits = maxEdits + 1;
  for (const name of names) {
    if (Math.abs(name.length - given.length) >= fewestEdits) continue;
    const edits = editDistance(given, name);
    if (edits >= fewestEdits) continue;
    nearest = name;
    fewestEdits = edits;
  }
  return nearest;
}
