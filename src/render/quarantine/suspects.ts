import { sameContent } from '../../store/object-store.js';
import { inputsOfChange, rawAlias, refKey } from '../protocol/keys.js';
import { type ObjectRef, refOf } from '../protocol/objects.js';
import { storedIn } from '../session/render-state.js';
import type { Renderer } from '../worker/renderer.js';

/** Objects that changed or left quarantine since the accepted root, newest first. Without a root, all objects. */
export function suspects({ stores, quarantine, acceptedCursors }: Renderer): readonly ObjectRef[] {
  const reading = acceptedCursors && stores.changesSince(acceptedCursors);
  const refs: readonly ObjectRef[] =
    reading?.kind === 'exact'
      ? [...reading.changes.toReversed(), ...quarantine.released()]
      : [...stores.snapshots()].flatMap(([alias, all]) => [...all.identities()].map((id) => ({ ...id, alias })));
  return [...new Map(refs.map((ref) => [refKey(ref), refOf(ref)])).values()].filter((ref) => !quarantine.has(ref));
}

/** Objects that were created or updated since the accepted root. Deferring any other would remove it. */
export function deferrable(renderer: Renderer): readonly ObjectRef[] {
  const { accepted, stores } = renderer;
  if (accepted === undefined) return [];
  return suspects(renderer).filter((ref) => {
    const stored = stores.find(ref.alias, ref.namespace, ref.name);
    return stored !== undefined && !sameContent(stored, storedIn(accepted, ref));
  });
}

/** Quarantined objects that have read the stored revision of this one. */
export function quarantinedReaders({ quarantine, stores }: Renderer, ref: ObjectRef): readonly ObjectRef[] {
  const before = stores.find(ref.alias, ref.namespace, ref.name);
  const { paths } = stores.store(ref.alias).snapshot();
  const inputs = [ref.alias, rawAlias(ref.alias)].flatMap((alias) =>
    inputsOfChange({ ...ref, alias, before, after: before }, paths),
  );
  return quarantine.readersOf(new Set(inputs)).map(refOf);
}
