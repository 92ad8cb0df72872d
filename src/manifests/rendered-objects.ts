import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import type { WatchedResource } from '../config/render-config.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import { systemErrorCode } from '../util/system-error.js';

interface Document {
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** The objects of a resource with `renderedIn`, as the published release has them. They stand in for applied ones. */
export function renderedObjects({ alias, renderedIn, namespaces }: WatchedResource, output: string): ObjectChange[] {
  if (renderedIn === undefined) return [];
  const documents = loadAll(readIfPresent(join(output, 'current', renderedIn))).filter(Boolean) as Document[];
  return documents.map((document) => {
    const { name, namespace = namespaces?.[0] ?? '' } = document.metadata;
    const text = JSON.stringify({ ...document, metadata: { ...document.metadata, namespace } });
    return { alias, namespace, name, text };
  });
}

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return '';
    throw error;
  }
}
