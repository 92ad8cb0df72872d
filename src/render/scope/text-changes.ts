import type { ChunkTree } from '../output/chunk-tree.js';
import type { Outputs, OutputTree } from '../output/output-tree.js';
import { objectOfInstance, parseInstanceKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import { type ChunkChange, diffChunks } from './chunk-diff.js';

/** A chunk of a checked output that was added, edited or removed. */
export interface TextChange extends ChunkChange {
  readonly output: string;
  /** The object that writes it, or that wrote it last. */
  readonly writer: ObjectRef;
}

/** What the instances write differently, in the order of the files. */
export function* textChanges(before: Outputs, after: Outputs): Generator<TextChange> {
  for (const [output, tree] of after) {
    const oldTrees = chunkTreesOf(before.get(output));
    for (const [index, chunks] of chunkTreesOf(tree).entries()) {
      for (const change of diffChunks(oldTrees[index], chunks)) {
        const owner = (change.after ?? change.before)?.owner ?? '';
        yield { ...change, output, writer: objectOfInstance(parseInstanceKey(owner)) };
      }
    }
  }
}

/** Whether the templates of the checked outputs write the same text around their groups. */
export function hasSameFrame(before: Outputs, after: Outputs): boolean {
  return [...after].every(([name, tree]) => frameOf(tree) === frameOf(before.get(name)));
}

function frameOf(tree: OutputTree | undefined): string {
  if (tree?.kind !== 'file' || tree.spec.kind === 'resources') return '';
  return tree.pieces.map((piece) => (piece.kind === 'text' ? piece.digest : 'group')).join(' ');
}

/** None for rendered resources, which no checker reads. */
export function chunkTreesOf(tree: OutputTree | undefined): readonly ChunkTree[] {
  if (tree === undefined || tree.spec.kind === 'resources') return [];
  if (tree.kind === 'directory') return [tree.files];
  return tree.pieces.flatMap((piece) => (piece.kind === 'group' ? [piece.tree] : []));
}
