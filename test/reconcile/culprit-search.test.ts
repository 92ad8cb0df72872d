import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { CulpritSearch } from '../../src/reconcile/culprit-search.js';

const range = (count: number) => Array.from({ length: count }, (_, at) => at);
const without = (bad: number[]) => (present: Set<number>) => !bad.some((at) => present.has(at));

/** Suspects are numbers. `passes` gets those that are in the configuration. */
async function search(count: number, passes: (present: Set<number>) => boolean, defersAfter = Infinity) {
  const suspects = range(count).map((at) => ({ alias: 'sites', namespace: 'shop', name: String(at) }));
  const numbers = (objects) => objects.map(({ name }) => Number(name));
  let checks = 0;
  const result = await new CulpritSearch({
    suspects,
    checkWithout: async (objects) => {
      checks++;
      const absent = new Set(numbers(objects));
      return passes(new Set(range(count).filter((at) => !absent.has(at)))) ? undefined : [];
    },
    toDefer: async (refused) => (refused.length < defersAfter ? [] : suspects),
  }).run();
  const culprits = result && new Set(numbers(result.culprits.map(({ object }) => object)));
  return { checks, culprits, undecided: numbers(result?.undecided ?? []) };
}

it('finds one bad object among a thousand in a dozen checks', async () => {
  const { culprits, checks } = await search(1_000, without([700]));
  expect(culprits).toEqual(new Set([700]));
  expect(checks).toBeLessThanOrEqual(13);
});

it('needs about three checks for each in a run of bad objects', async () => {
  const { culprits, checks } = await search(1_000, without(range(200)));
  expect(culprits).toEqual(new Set(range(200)));
  expect(checks).toBeLessThanOrEqual(630);
});

it('finds exactly the bad objects, however many they are', async () => {
  const property = fc.asyncProperty(fc.subarray(range(40), { minLength: 1 }), async (bad) => {
    expect(await search(40, without(bad))).toMatchObject({ culprits: new Set(bad), undecided: [] });
  });
  await fc.assert(property);
});

it('blames only objects that fail beside a rest that passes, with conflicts, needs and deferrals', async () => {
  const pairs = fc.array(fc.tuple(fc.nat(29), fc.nat(29)), { maxLength: 8 });
  const faults = fc.record({ bad: fc.array(fc.nat(29), { minLength: 1 }), conflicts: pairs, needs: pairs });
  const property = fc.asyncProperty(
    faults,
    fc.constantFrom(2, 5, Infinity),
    async ({ bad, conflicts, needs }, limit) => {
      const passes = (present) =>
        without(bad)(present) &&
        !conflicts.some(([one, other]) => present.has(one) && present.has(other)) &&
        !needs.some(([one, needed]) => present.has(one) && !present.has(needed));
      const { culprits, undecided } = await search(30, passes, limit);
      const served = range(30).filter((at) => !culprits.has(at) && !undecided.includes(at));
      expect(passes(new Set(served))).toBe(true);
      expect([...culprits].filter((at) => passes(new Set([...served, at])))).toEqual([]);
      expect(culprits.size).toBeLessThanOrEqual(limit);
    },
  );
  await fc.assert(property, { numRuns: 300 });
});

it('clears two objects that need each other, around a bad one', async () => {
  const { culprits } = await search(20, (present) => !present.has(9) && present.has(2) === present.has(17));
  expect(culprits).toEqual(new Set([9]));
});

it('blames nobody when nobody is suspect, or when the check fails without all of them', async () => {
  for (const count of [0, 8]) expect((await search(count, () => false)).culprits).toBeUndefined();
});
