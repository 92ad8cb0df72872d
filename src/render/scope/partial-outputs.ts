/** Outputs with the text of some objects only. Unlike a ReducedOutput, they need no knowledge of the program's syntax. */
import { SEPARATOR } from '../../store/snapshot.js';
import { type Chunk, type ChunkTree, eachChunk, treeOf } from '../output/chunk-tree.js';
import type { Outputs, OutputTree } from '../output/output-tree.js';
import { parseInstanceKey, refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';
import { chunkTreesOf, textChanges } from './text-changes.js';

type ChunkFilter = (chunk: Chunk, output: OutputTree) => boolean;

export function outputsOfObjects(outputs: Outputs, objects: readonly ObjectRef[]): Outputs {
  const keys = new Set(objects.map(refKey));
  return filterOutputs(outputs, (chunk) => keys.has(writerKey(chunk)));
}

/** Cluster-scoped objects stay, because they define what all namespaces use. */
export function outputsOfNamespace(outputs: Outputs, namespace: string): Outputs {
  return filterOutputs(outputs, ({ owner }) => ['', namespace].includes(parseInstanceKey(owner).namespace));
}

/** For independent objects: all text of those that changed, and the lines that several objects can contribute. */
export function outputsOfChanges(base: Outputs, outputs: Outputs): Outputs {
  const changes = [...textChanges(base, outputs)];
  const keys = new Set(changes.map(({ writer }) => refKey(writer)));
  // A program may refuse an empty list, which a deletion alone would leave.
  if (changes.every(({ after }) => after === undefined)) {
    for (const root of [...outputs.values()].flatMap(chunkTreesOf)) {
      if (root !== undefined) keys.add(writerKey(root));
    }
  }
  return filterOutputs(outputs, (chunk, { kind }) => {
    const isShared = kind === 'file' && chunk.key !== chunk.owner;
    return isShared || keys.has(writerKey(chunk));
  });
}

/** The `refKey` of each object that writes some text. */
export function writersOf(outputs: Outputs): ReadonlySet<string> {
  const keys = new Set<string>();
  for (const tree of [...outputs.values()].flatMap(chunkTreesOf)) {
    eachChunk(tree, (chunk) => {
      if (chunk.text.trim() !== '') keys.add(writerKey(chunk));
    });
  }
  return keys;
}

/** The `refKey` of the chunk's object, which is the key of its instance without the component. */
function writerKey({ owner }: Chunk): string {
  return owner.slice(owner.indexOf(SEPARATOR) + 1);
}

function filterOutputs(outputs: Outputs, keeps: ChunkFilter): Outputs {
  return new Map([...outputs].map(([name, output]) => [name, filterOutput(output, keeps)]));
}

function filterOutput(output: OutputTree, keeps: ChunkFilter): OutputTree {
  const filter = (tree: ChunkTree): ChunkTree => {
    const kept: Chunk[] = [];
    eachChunk(tree, (chunk) => {
      if (keeps(chunk, output)) kept.push(chunk);
    });
    return treeOf(kept);
  };
  if (output.kind === 'directory') return { ...output, files: filter(output.files) };
  const pieces = output.pieces.map((piece) => (piece.kind === 'text' ? piece : { ...piece, tree: filter(piece.tree) }));
  return { ...output, pieces };
}
