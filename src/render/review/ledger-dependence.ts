import { type Pausable, some } from '../../util/pausable.js';
import { RenderSession } from '../session/render-session.js';
import type { OpenReview } from './open-review.js';
import { readsOfReview } from './review-footprint.js';
import { sameAnswer } from './same-answer.js';

/** Whether the review would read other values without the ledger. The two states differ only in `parentTouched`. */
export function* readsLedger(session: RenderSession, { parent, stored, parentTouched }: OpenReview): Pausable<boolean> {
  if (parent === stored) return false;
  let sessions: readonly [RenderSession, RenderSession] | undefined;
  return yield* some(readsOfReview(session), (input) => {
    if (!parentTouched.some((touched) => touched.has(input))) return false;
    sessions ??= [new RenderSession(session.context, parent), new RenderSession(session.context, stored)];
    return !sameAnswer(input, ...sessions);
  });
}
