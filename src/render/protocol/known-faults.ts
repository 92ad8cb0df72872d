/**
 * Returns the faults that are not among the known ones. A fault stays known when its rule moves to another index of a
 * list, but each known fault excuses only one.
 */
export function newFaults<T>(faults: readonly T[], known: readonly string[], idOf: (fault: T) => string): T[] {
  const unchanged = new Set(known);
  const ids = new Set(faults.map(idOf));
  const moved = [...unchanged].filter((id) => !ids.has(id)).map(withoutIndexes);
  for (const id of ids) {
    const at = unchanged.has(id) ? -1 : moved.indexOf(withoutIndexes(id));
    if (at === -1) continue;
    moved.splice(at, 1);
    unchanged.add(id);
  }
  return faults.filter((fault) => !unchanged.has(idOf(fault)));
}

function withoutIndexes(id: string): string {
  return id.replace(/\[\d+\]/g, '[]');
}
