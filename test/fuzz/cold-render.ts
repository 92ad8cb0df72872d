import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { RenderContext } from '../../src/render/session/render-context.js';
import { Renderer } from '../../src/render/worker/renderer.js';
import { type Comparison, Difference } from './comparison.js';
import { stateDifference } from './same-state.js';

/** The same engine on the final state alone comes to the same files, and to the same graph and indexes. */
export function compareWithCold(
  warm: Renderer,
  context: RenderContext,
  objects: readonly ObjectChange[],
  compare: Comparison,
): void {
  const cold = new Renderer(context);
  cold.stores.apply(objects);
  const reply = cold.reconcile({ timeoutMs: undefined });
  if (reply.kind !== 'rendered') throw new Difference(`a cold render of the same state ends as ${reply.kind}`);
  cold.accept(reply.render);
  if (warm.accepted === undefined || cold.accepted === undefined) throw new Difference('nothing is accepted');
  compare.files(warm.acceptedFiles(), cold.acceptedFiles(), undefined);
  const different = stateDifference(warm.accepted, cold.accepted);
  if (different !== undefined) throw new Difference(`warm and cold ${different}`);
}
