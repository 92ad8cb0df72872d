import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { type ChunkTree, treeOf, withChunk, withoutChunk } from '../../../src/render/output/chunk-tree.js';
import { diffChunks } from '../../../src/render/scope/chunk-diff.js';

type Edit = readonly [key: string, text: string | undefined];

const edited = (from: ChunkTree, edits: readonly Edit[]): ChunkTree =>
  edits.reduce(
    (tree, [key, text]) => (text ? withChunk(tree, { key, text, owner: '' }) : withoutChunk(tree, key)),
    from,
  );

it('lists exactly the chunks whose text differs', async () => {
  const edits = fc.array(fc.tuple(fc.nat(60).map(String), fc.constantFrom('a', 'b', undefined)), { size: 'medium' });
  await fc.assert(
    fc.property(edits, edits, (first, second) => {
      const tree = edited(undefined, first);
      const old = new Map(first);
      const next = new Map([...first, ...second]);
      const keys = [...next.keys()].filter((key) => old.get(key) !== next.get(key)).sort();
      const changes = [...diffChunks(tree, edited(tree, second))];
      expect(changes.map(({ before, after }) => [(before ?? after)?.key, before?.text, after?.text])).toEqual(
        keys.map((key) => [key, old.get(key), next.get(key)]),
      );
    }),
  );
});

it('skips shared subtrees', () => {
  const tree = treeOf(Array.from({ length: 4_000 }, (_, at) => ({ key: `${1_000 + at}`, text: 'a', owner: '' })));
  const next = edited(tree, [
    ['3000', undefined],
    ['1500x', 'b'],
  ]);
  let visits = 0;
  const watch = (node: ChunkTree): void => {
    if (node === undefined) return;
    const { left, right } = node;
    [left, right].forEach(watch);
    Object.defineProperty(node, 'left', {
      get: () => {
        visits++;
        return left;
      },
    });
  };
  watch(tree);
  expect([...diffChunks(tree, next)]).toHaveLength(2);
  expect(visits).toBeLessThan(200);
});
