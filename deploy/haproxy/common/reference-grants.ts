import { listOf } from './fields.js';
import type { ObjectReference } from './gateway-api.js';
import type { Resources } from './instance.js';
import type { Optional } from './kubernetes.js';

/**
 * Whether an object may refer to another. A reference across namespaces needs a ReferenceGrant in the target's namespace.
 * Ask before looking the target up, so that the answer does not reveal whether it exists.
 * @param to The core group is ''.
 */
export function isGranted(
  resources: Partial<Pick<Resources, 'referencegrants'>>,
  from: { group: string; kind: string; namespace: string },
  to: { group: string; kind: string; namespace: string; name: string },
): boolean {
  if (from.namespace === to.namespace) return true;
  // The watch does not exist if Gateway API support is turned off.
  return listOf(resources.referencegrants?.get(to.namespace)).some(
    ({ spec }) =>
      listOf(spec?.from).some((entry) => isKind(entry, from) && entry?.namespace === from.namespace) &&
      listOf(spec?.to).some((entry) => isKind(entry, to) && (entry?.name ?? to.name) === to.name),
  );
}

function isKind(entry: Optional<ObjectReference>, { group, kind }: { group: string; kind: string }): boolean {
  return entry?.kind === kind && (entry.group ?? '') === group;
}
