import type { ObjectRef } from '../protocol/objects.js';

export interface Dependent {
  readonly ref: ObjectRef;
  /** The inputs through which others read it. */
  readonly provides: readonly string[];
  readonly reads: readonly string[];
}

/** Sorts objects so that each follows those that it reads. In a cycle, the one with the fewest readers comes last. */
export function inDependencyOrder(objects: readonly Dependent[]): readonly ObjectRef[] {
  const providers = byInput(objects, ({ provides }) => provides);
  const entered = new Set<Dependent>();
  const sorted = new Set<ObjectRef>();
  // A depth-first search with its own stack, because tenants decide how long a chain is.
  const stack = leastReadFirst(objects).toReversed();
  for (let object = stack.pop(); object !== undefined; object = stack.pop()) {
    if (entered.has(object)) {
      sorted.add(object.ref);
      continue;
    }
    entered.add(object);
    stack.push(object);
    for (const input of foreignReads(object)) {
      const unvisited = (providers.get(input) ?? []).filter((provider) => !entered.has(provider));
      providers.set(input, unvisited);
      for (const provider of unvisited) stack.push(provider);
    }
  }
  return [...sorted];
}

function leastReadFirst(objects: readonly Dependent[]): readonly Dependent[] {
  const readers = byInput(objects, foreignReads);
  const countReaders = ({ provides }: Dependent): number =>
    provides.reduce((sum, input) => sum + (readers.get(input)?.length ?? 0), 0);
  return objects
    .map((object) => ({ object, count: countReaders(object) }))
    .sort((one, other) => one.count - other.count)
    .map(({ object }) => object);
}

function foreignReads({ provides, reads }: Dependent): readonly string[] {
  const own = new Set(provides);
  return reads.filter((input) => !own.has(input));
}

function byInput(
  objects: readonly Dependent[],
  inputsOf: (object: Dependent) => readonly string[],
): Map<string, Dependent[]> {
  const index = new Map<string, Dependent[]>();
  for (const object of objects) {
    for (const input of new Set(inputsOf(object))) index.getOrInsert(input, []).push(object);
  }
  return index;
}
