/** @import { ResourceAccessor } from 'rendergate' */
import { listOf } from './fields.js';

/**
 * Whether an object may refer to another. A reference across namespaces needs a ReferenceGrant in the target's namespace.
 * Ask before looking the target up, so that the answer does not reveal whether it exists.
 * @param {{ referencegrants: ResourceAccessor }} resources
 * @param {{ group: string, kind: string, namespace: string }} from
 * @param {{ group: string, kind: string, namespace: string, name: string }} to The core group is ''.
 */
export function isGranted(resources, from, to) {
  if (from.namespace === to.namespace) return true;
  return resources.referencegrants
    .get(to.namespace)
    .some(
      ({ spec }) =>
        listOf(spec?.from).some((entry) => isKind(entry, from) && entry.namespace === from.namespace) &&
        listOf(spec?.to).some((entry) => isKind(entry, to) && (entry.name ?? to.name) === to.name),
    );
}

/**
 * @param {{ group?: unknown, kind?: unknown } | null} entry
 * @param {{ group: string, kind: string }} wanted
 */
function isKind(entry, { group, kind }) {
  return entry?.kind === kind && (entry.group ?? '') === group;
}
