type Search = (this: { length: number }, ...args: unknown[]) => unknown;

/** How many items or characters a search has passed, from its result and its arguments. */
type Distance = (length: number, result: unknown, from: unknown) => number;

const forward: Distance = (length, result, from) =>
  (typeof result === 'number' && result >= 0 ? result : length) - Number(from ?? 0);
const backward: Distance = (length, result, from) => Number(from ?? length) - Number(result);

/** Counts what the built-in searches of arrays and strings pass while `work` runs. A timer would depend on the machine. */
function searchedBy(work: () => unknown): number {
  let searched = 0;
  const restores = [Array.prototype, String.prototype].flatMap((prototype) =>
    Object.entries({ includes: forward, indexOf: forward, lastIndexOf: backward }).map(([name, distance]) => {
      const methods = prototype as unknown as Record<string, Search>;
      const original = methods[name];
      methods[name] = function (...args) {
        const result = original.apply(this, args);
        searched += distance(this.length, result, args[1]);
        return result;
      };
      return () => (methods[name] = original);
    }),
  );
  try {
    work();
  } finally {
    for (const restore of restores) restore();
  }
  return searched;
}

/** By which factor that count grows when the input becomes ten times as large. */
export function growthOfSearches(size: number, work: (size: number) => unknown): number {
  return searchedBy(() => work(10 * size)) / searchedBy(() => work(size));
}
