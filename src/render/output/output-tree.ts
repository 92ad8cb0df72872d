import { createHash, hash } from 'node:crypto';
import type { OutputSpec } from '../../config/render-config.js';
import { chunkAtLine, chunkOf, type ChunkTree, collectText, eachChunk, ownerOf, treeDigest } from './chunk-tree.js';
import type { FlatFile } from '../protocol/outputs.js';

/** A part of an output: text of its own template with its SHA-256, or a mounted group or part of the backend plan. */
export type OutputPiece = TextPiece | { readonly kind: 'group'; readonly tree: ChunkTree };

export interface TextPiece {
  readonly kind: 'text';
  readonly text: string;
  readonly digest: string;
}

export function textPiece(text: string): TextPiece {
  return { kind: 'text', text, digest: hash('sha256', text) };
}

/** One rendered output, kept as chunks until its full text is needed. */
export type OutputTree =
  | { readonly kind: 'file'; readonly spec: OutputSpec; readonly pieces: readonly OutputPiece[] }
  /** Each chunk is a file, keyed by its name. */
  | { readonly kind: 'directory'; readonly spec: OutputSpec; readonly files: ChunkTree };

export type Outputs = ReadonlyMap<string, OutputTree>;

/** Compares outputs by the identity of their parts, without reading their text. Equal text may compare as different. */
export function sameOutputs(left: Outputs, right: Outputs): boolean {
  return left.size === right.size && [...left].every(([name, tree]) => sameTree(tree, right.get(name)));
}

/** Like `sameOutputs`, but only for the files that are checked. */
export function sameChecked(left: Outputs, right: Outputs): boolean {
  return [...left].every(([name, tree]) => isResources(tree) || sameTree(tree, right.get(name)));
}

function sameTree(left: OutputTree, right: OutputTree | undefined): boolean {
  if (left.kind === 'directory') return right?.kind === 'directory' && left.files === right.files;
  return (
    right?.kind === 'file' &&
    left.pieces.length === right.pieces.length &&
    left.pieces.every((piece, at) => samePiece(piece, right.pieces[at]))
  );
}

function samePiece(left: OutputPiece, right: OutputPiece | undefined): boolean {
  if (left.kind === 'text') return right?.kind === 'text' && left.digest === right.digest;
  return right?.kind === 'group' && left.tree === right.tree;
}

/**
 * A SHA-256 of the names and contents of the checked files, for the key of a verdict. Rendered resources are left out,
 * because the API server validates those.
 */
export function outputsDigest(outputs: Outputs): string {
  const parts = [...outputs]
    .filter(([, tree]) => !isResources(tree))
    .map(([name, tree]) => {
      if (tree.kind === 'directory') return `${name} ${treeDigest(tree.files)}`;
      return `${name} ${tree.pieces.map(pieceDigest).join(' ')}`;
    });
  return hash('sha256', JSON.stringify(parts));
}

/** The `*` keeps a tree's digest distinct from that of a text. */
function pieceDigest(piece: OutputPiece): string {
  return piece.kind === 'group' ? `*${treeDigest(piece.tree)}` : piece.digest;
}

/**
 * Like `outputsDigest`, but over the flat text. It costs a tenth while no subtree has a digest, as after a cold render.
 * The two digests never match, so a render with unchanged files must reuse its predecessor's.
 */
export function flatDigest(outputs: Outputs): string {
  const digest = createHash('sha256');
  for (const file of filesOf(outputs, 'haproxy')) {
    const { name } = file;
    const texts = file.texts();
    const length = texts.reduce((sum, text) => sum + text.length, 0);
    digest.update(`${name.length} ${length} ${name}`);
    for (const text of texts) digest.update(text);
  }
  return digest.digest('hex');
}

function isResources({ spec }: OutputTree): boolean {
  return spec.kind === 'resources';
}

/** The full text of the files, in the order of the configuration. `haproxy` leaves out rendered resources. */
export function flatFiles(outputs: Outputs, which: 'all' | 'haproxy' = 'all'): readonly FlatFile[] {
  return filesOf(outputs, which).map(({ name, texts, sensitive }) => ({ name, text: texts().join(''), sensitive }));
}

/** The digest of a file output. Only chunks that changed are hashed. */
export function fileDigest(pieces: readonly OutputPiece[]): string {
  return hash('sha256', pieces.map(pieceDigest).join(' '));
}

/** The texts of the named files, in that order, each in pieces of any size. */
export function textsOfFiles(outputs: Outputs, names: readonly string[]): readonly (readonly string[])[] {
  return names.map((name) => {
    for (const tree of outputs.values()) {
      if (tree.kind === 'file' && tree.spec.name === name) return textsOf(tree.pieces);
      if (tree.kind === 'file' || !name.startsWith(tree.spec.name)) continue;
      const chunk = chunkOf(tree.files, name.slice(tree.spec.name.length));
      if (chunk !== undefined) return [chunk.text];
    }
    return [];
  });
}

interface OutputFile {
  readonly name: string;
  readonly sensitive: boolean;
  /** Its text in pieces of any size. */
  readonly texts: () => readonly string[];
}

function filesOf(outputs: Outputs, which: 'all' | 'haproxy'): readonly OutputFile[] {
  return [...outputs.values()].flatMap((tree) => {
    if (which === 'haproxy' && isResources(tree)) return [];
    const { name, sensitive } = tree.spec;
    if (tree.kind === 'file') {
      const { pieces } = tree;
      return [{ name, sensitive, texts: () => textsOf(pieces) }];
    }
    const files: OutputFile[] = [];
    eachChunk(tree.files, (node) => files.push({ name: name + node.key, sensitive, texts: () => [node.text] }));
    return files;
  });
}

function textsOf(pieces: readonly OutputPiece[]): readonly string[] {
  const texts: string[] = [];
  for (const piece of pieces) {
    if (piece.kind === 'text') texts.push(piece.text);
    else collectText(piece.tree, texts);
  }
  return texts;
}

/**
 * What wrote a line: an instance, or the output's own template. An instance's `line` counts from 0 within its chunk.
 */
export type LineOwner =
  | {
      readonly kind: 'instance';
      readonly owner: string;
      /** The chunk's key. It equals `owner`, unless the text was passed to a call such as `backend()`. */
      readonly key: string;
      readonly line: number;
      readonly text: string;
    }
  /** `line` counts from 0 over the template's own text only, mounted groups left out. */
  | { readonly kind: 'template'; readonly line: number };

/** Finds the writer of line `line` (from 1) of a file output, in O(log n). */
export function lineOwner(tree: OutputTree, line: number): LineOwner | undefined {
  if (tree.kind === 'directory') return undefined;
  let rest = line - 1;
  let own = 0;
  for (const piece of tree.pieces) {
    const lines = piece.kind === 'text' ? piece.text.split('\n').length - 1 : (piece.tree?.lines ?? 0);
    if (rest < lines || (piece.kind === 'text' && piece === tree.pieces.at(-1))) {
      if (piece.kind === 'text') return { kind: 'template', line: own + rest };
      const found = chunkAtLine(piece.tree, rest);
      if (found === undefined) return undefined;
      return {
        kind: 'instance',
        owner: found.chunk.owner,
        key: found.chunk.key,
        line: found.line,
        text: found.chunk.text.split('\n')[found.line] ?? '',
      };
    }
    rest -= lines;
    if (piece.kind === 'text') own += lines;
  }
  return undefined;
}

/** The instance that wrote a file of a directory output. */
export function fileOwner(outputs: Outputs, file: string): string | undefined {
  for (const tree of outputs.values()) {
    if (tree.kind !== 'directory' || !file.startsWith(tree.spec.name)) continue;
    const owner = ownerOf(tree.files, file.slice(tree.spec.name.length));
    if (owner !== undefined) return owner;
  }
  return undefined;
}
