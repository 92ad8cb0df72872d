import { MAIN_FILE } from '../../config/render-config.js';
import type { Outputs } from '../output/output-tree.js';
import { CombinedEdits, editsBetween, isOpaque } from '../scope/interference.js';
import { RenderSession } from '../session/render-session.js';
import { RenderFailure } from '../stages/template-fault.js';
import type { Renderer } from '../worker/renderer.js';
import type { OpenReview } from './open-review.js';
import { outputsOf } from './overlay-outputs.js';
import { readsOfReview } from './review-footprint.js';
import { sameAnswer } from './same-answer.js';

/** Whether the review would read other values without the ledger. The two states differ only in `parentTouched`. */
export function readsLedger(session: RenderSession, { parent, stored, parentTouched }: OpenReview): boolean {
  if (parent === stored) return false;
  const suspect = readsOfReview(session).filter((input) => parentTouched.some((some) => some.has(input)));
  if (suspect.length === 0) return false;
  const [left, right] = [new RenderSession(session.context, parent), new RenderSession(session.context, stored)];
  return suspect.some((input) => !sameAnswer(input, left, right));
}

/**
 * Whether the checker may accept the review's text only beside that of the ledger. Raw lines and the files of other programs can
 * refer to text that no template has read.
 */
export function mayReferToLedger(renderer: Renderer, review: OpenReview, outputs: Outputs): boolean {
  const { parent, stored, base } = review;
  if (!review.includesLedger || parent === stored) return false;
  if (!outputs.has(MAIN_FILE)) return true;
  if (!review.raw) return false;
  try {
    const own = editsBetween(outputsOf(renderer, parent, base), outputs);
    const all = new CombinedEdits(editsBetween(outputsOf(renderer, stored, base), outputs));
    return isOpaque(own, outputs) || all.hasSharedUnits || !all.preserves(own);
  } catch (error) {
    if (error instanceof RenderFailure) return true;
    throw error;
  }
}
