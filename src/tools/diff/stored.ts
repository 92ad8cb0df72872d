import type { Mapping } from '../../manifests/manifest.js';
import type { ObjectChange, ObjectRef } from '../../render/protocol/objects.js';

/** A parsed object of the offline cluster. It may not have passed validation. */
export interface Stored extends ObjectRef {
  readonly kind: string;
  readonly value: Mapping;
}

/** Leaves out deletions. */
export function parseStored(objects: readonly ObjectChange[]): readonly Stored[] {
  return objects.flatMap(({ text, ...ref }) => {
    const value = JSON.parse(text ?? 'null') as Mapping | null;
    return value === null ? [] : [{ ...ref, kind: String(value['kind']), value }];
  });
}
