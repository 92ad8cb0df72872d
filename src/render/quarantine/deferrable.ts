import { sameContent } from '../../store/object-store.js';
import type { ObjectRef } from '../protocol/objects.js';
import { storedIn } from '../session/render-state.js';
import type { Renderer } from '../worker/renderer.js';

/** Objects that were created or updated since the accepted root. Deferring any other would remove it. */
export function deferrable(renderer: Renderer): readonly ObjectRef[] {
  const { accepted, stores } = renderer;
  if (accepted === undefined) return [];
  return renderer.suspects().filter((ref) => {
    const stored = stores.find(ref.alias, ref.namespace, ref.name);
    return stored !== undefined && !sameContent(stored, storedIn(accepted, ref));
  });
}
