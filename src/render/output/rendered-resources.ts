import type { ApplySettings } from '../../config/render-config.js';
import { type ChunkNode, eachChunk } from './chunk-tree.js';
import { objectOfInstance, parseInstanceKey, refLabel } from '../protocol/keys.js';
import type { Outputs } from './output-tree.js';
import { readDocuments } from './resource-documents.js';
import type { ResourceDocument, RenderedResource } from '../protocol/outputs.js';

type Writer = Pick<RenderedResource, 'from' | 'source'>;

/** Nodes are shared between renders, so only what has changed is parsed again. */
const parsed = new WeakMap<ChunkNode, readonly ResourceDocument[]>();

/** The resources of all outputs of kind `resources`, in order. They were validated when they were rendered. */
export function renderedResources(outputs: Outputs, allowed: ApplySettings): readonly RenderedResource[] {
  const resources: RenderedResource[] = [];
  for (const tree of outputs.values()) {
    const { kind, name, sensitive } = tree.spec;
    if (kind !== 'resources' || tree.kind !== 'file') continue;
    const take = (documents: readonly ResourceDocument[], writer: Writer): void => {
      for (const one of documents) resources.push({ ...one, ...writer, sensitive: sensitive || one.kind === 'Secret' });
    };
    for (const piece of tree.pieces) {
      if (piece.kind === 'text') take(readDocuments(piece.text, allowed), { from: `output ${name}` });
      else eachChunk(piece.tree, (node) => take(documentsOf(node, allowed), writerOf(node)));
    }
  }
  return resources;
}

function documentsOf(node: ChunkNode, allowed: ApplySettings): readonly ResourceDocument[] {
  return parsed.getOrInsertComputed(node, () => readDocuments(node.text, allowed));
}

function writerOf(node: ChunkNode): Writer {
  const id = parseInstanceKey(node.owner);
  const source = objectOfInstance(id);
  return { from: `${refLabel(source)}, component ${id.component}`, source };
}
