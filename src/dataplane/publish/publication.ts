import { hash } from 'node:crypto';
import type { FlatFile, ListedFile } from '../../render/protocol/outputs.js';

/** What is to be published. Texts are asked for when they are needed: of most files the disk has them already. */
export interface Publication {
  /** Names are relative, with `/`: `certs/shop.pem`. What is sensitive only our own user may read. */
  readonly files: readonly ListedFile[];
  /** Texts of the files of these names, in that order, each in blocks that were never put together. */
  readonly texts: (names: readonly string[]) => Promise<readonly (readonly string[])[]>;
}

/** The publication of files that are at hand. */
export function publicationOf(files: readonly FlatFile[]): Publication {
  const texts = new Map(files.map(({ name, text }) => [name, text]));
  return {
    files: files.map(({ name, text, sensitive }) => ({ name, digest: hash('sha256', text), sensitive })),
    texts: (names) => Promise.resolve(names.map((name) => [texts.get(name) ?? ''])),
  };
}

export async function flatFilesOf({ files, texts }: Publication): Promise<readonly FlatFile[]> {
  const all = await texts(files.map(({ name }) => name));
  return files.map(({ name, sensitive }, at) => ({ name, text: (all[at] ?? []).join(''), sensitive }));
}
