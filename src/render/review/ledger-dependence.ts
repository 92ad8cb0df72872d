import { RenderSession } from '../session/render-session.js';
import type { OpenReview } from './open-review.js';
import { readsOfReview } from './review-footprint.js';
import { sameAnswer } from './same-answer.js';

/** Whether the review would read other values without the ledger. The two states differ only in `parentTouched`. */
export function readsLedger(session: RenderSession, { parent, stored, parentTouched }: OpenReview): boolean {
  if (parent === stored) return false;
  const suspect = [...readsOfReview(session)].filter((input) => parentTouched.some((some) => some.has(input)));
  if (suspect.length === 0) return false;
  const [left, right] = [new RenderSession(session.context, parent), new RenderSession(session.context, stored)];
  return suspect.some((input) => !sameAnswer(input, left, right));
}
