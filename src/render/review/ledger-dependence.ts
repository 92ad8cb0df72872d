import { type Pausable, some } from '../../util/pausable.js';
import type { Contribution } from '../effects/contribution.js';
import {
  countKey,
  exceedsKey,
  isSelectable,
  rankingKey,
  selectKey,
  selectsKey,
  selectValuesKey,
} from '../protocol/keys.js';
import { RenderSession } from '../session/render-session.js';
import type { OpenReview } from './open-review.js';
import { readsOfReview } from './review-footprint.js';
import { sameAnswer } from './same-answer.js';

/** Whether the review would read other values without the ledger. The two states differ only in `parentTouched`. */
export function* readsLedger(session: RenderSession, { parent, stored, parentTouched }: OpenReview): Pausable<boolean> {
  if (parent === stored) return false;
  const isTouched = (input: string): boolean => parentTouched.some((touched) => touched.has(input));
  let sessions: readonly [RenderSession, RenderSession] | undefined;
  const both = (): readonly [RenderSession, RenderSession] =>
    (sessions ??= [new RenderSession(session.context, parent), new RenderSession(session.context, stored)]);
  // Without the ledger, the review would win a key that only the ledger has. That changes nothing unless the key is read.
  const matters = (group: string, publication: Contribution): boolean => {
    const { cell, key } = publication;
    if (!isTouched(rankingKey(group, cell, key))) return false;
    const [, without] = both();
    return without.winner(group, cell, key) !== undefined || isRead(group, publication, [session, without]);
  };
  return yield* some(readsOfReview(session, matters), (input) => isTouched(input) && !sameAnswer(input, ...both()));
}

/** Whether an output or an instance of one of the sessions would notice that the publication has won a new key. */
function isRead(
  group: string,
  { cell, key, value }: Contribution,
  [session, without]: readonly [RenderSession, RenderSession],
): boolean {
  const { plan } = session.context;
  if (plan.groupsWaitedFor.has(group) || plan.directories.get(group)?.has(cell) === true) return true;
  const inputs = [selectKey(group, cell, key), selectValuesKey(group, cell), countKey(group, cell)];
  if (isSelectable(value)) inputs.push(selectsKey(group, cell, key, value));
  const highestCount = without.count(group, cell) + session.count(group, cell);
  for (let limit = 1; limit < highestCount; limit *= 2) inputs.push(exceedsKey(group, cell, limit));
  return [session, without].some(({ graph, outputRuns }) => {
    const runs = [...outputRuns.all().values()];
    return inputs.some((input) => graph.has(input) || runs.some(({ reads }) => reads.includes(input)));
  });
}
