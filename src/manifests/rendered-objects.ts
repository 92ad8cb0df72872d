import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import type { WatchedResource } from '../config/render-config.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import { systemErrorCode } from '../util/system-error.js';

interface Document {
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** The objects of a resource with `renderedIn`, from the text of that output. They stand in for applied ones. */
export function renderedObjects({ alias, namespaces }: WatchedResource, output: string): ObjectChange[] {
  const documents = loadAll(output).filter(Boolean) as Document[];
  return documents.map((document) => {
    const { name, namespace = namespaces?.[0] ?? '' } = document.metadata;
    const text = JSON.stringify({ ...document, metadata: { ...document.metadata, namespace } });
    return { alias, namespace, name, text };
  });
}

/** A file of the release that is published in the directory. Empty if there is none. */
export function publishedText(directory: string, file: string): string {
  try {
    return readFileSync(join(directory, 'current', file), 'utf8');
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return '';
    throw error;
  }
}
