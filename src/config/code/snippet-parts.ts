// A snippet named NAME/PART is a part of the snippet NAME. Several authors can so add to one snippet without knowing each other.

/** The snippet whose call renders this one: the one that it is a part of, or itself. */
export function wholeOf(name: string): string {
  return name.replace(/\/.*/, '');
}

/** For each snippet that has parts, what its call renders: itself, and then its parts in the order of their names. */
export function partsByWhole(names: Iterable<string>): ReadonlyMap<string, readonly string[]> {
  return new Map([...Map.groupBy([...names].sort(), wholeOf)].filter(([, parts]) => parts.length > 1));
}
