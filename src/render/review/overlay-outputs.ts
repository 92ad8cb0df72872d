import type { ObjectEdit } from '../../store/object-store.js';
import type { Outputs } from '../output/output-tree.js';
import type { ObjectChange } from '../protocol/objects.js';
import { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';
import type { Renderer } from '../worker/renderer.js';

const built = new WeakMap<RenderState, Outputs>();

/** The outputs of the accepted root `base`, or of an overlay on it, which builds them only on demand. Throws like a render. */
export function outputsOf({ context }: Renderer, state: RenderState, base: RenderState): Outputs {
  const known = state === base ? base.outputs : built.get(state);
  if (known !== undefined) return known;
  const session = new RenderSession(context, state);
  session.run();
  const outputs = session.outputs();
  built.set(state, outputs);
  return outputs;
}

/** The last change of each object counts. Throws IngestError. */
export function applyChanges(renderer: Renderer, session: RenderSession, changes: readonly ObjectChange[]): void {
  const byAlias = new Map<string, Map<string, ObjectEdit>>();
  for (const change of changes)
    byAlias.getOrInsert(change.alias, new Map()).set(`${change.namespace}/${change.name}`, renderer.parseEdit(change));
  for (const [alias, edits] of byAlias) {
    session.appear(alias);
    session.applyEdits(alias, [...edits.values()]);
  }
}
