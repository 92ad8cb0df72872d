import { hash } from 'node:crypto';
import { isRecord } from '../util/is-record.js';
import type { StoredObject } from './canonical.js';

/** Changes with the spec, the labels and the annotations of an object, and not with its status. It needs only the metadata. */
export function revisionOf({ metadata }: StoredObject): string {
  const { uid, generation, labels, annotations } = isRecord(metadata) ? metadata : ({} as StoredObject);
  return hash('sha256', JSON.stringify([uid, generation, labels, annotations]), 'base64url').slice(0, 12);
}
