import { nodeByKey } from '../../graph/generation.js';
import type { Pausable } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import type { BacklogRelation } from '../protocol/messages.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { RenderSession } from '../session/render-session.js';
import { RenderFailure } from '../stages/template-fault.js';
import { compareServedTraffic } from '../traffic/compare.js';
import { loopWarnings, newLoops } from '../traffic/new-loops.js';
import { declaredFaults, outageSuspects } from '../traffic/outages.js';
import { shadowWarnings } from '../traffic/shadowed-routes.js';
import { diffOf } from '../traffic/traffic-index.js';
import { exposureWarnings, INCOMPLETE_WARNING, trafficWarnings } from '../traffic/warnings.js';
import { relationTo } from './backlog-overlay.js';
import { reviewBypasses } from './bypass-review.js';
import { readsLedger } from './ledger-dependence.js';
import type { Analysis, OpenReview } from './open-review.js';
import { denialsOf } from './review-denials.js';
import { warningsOf } from './review-warnings.js';
import { becomesUnready, RenderedBackends } from './unready-backends.js';

/** What a review works out after its templates. It grows with the change, as they do. Throws RenderFailure for a denial. */
export function* analyze(review: OpenReview, session: RenderSession): Pausable<Analysis> {
  const { body } = review;
  const relation = yield* backlogRelation(review, session);
  const willRenderAgain = body.backlog === 'compare' && relation !== undefined;
  const needsWarnings = !willRenderAgain && body.outcomeOnly !== true;

  // Apart from a loop, only a declared fault gets an object denied for its traffic.
  const needsTraffic = needsWarnings || declaredFaults(session.traffic, body.change).length > 0;
  const { config } = session.context.plan;
  const before = review.parent.traffic;
  const isUnchanged = (object: ObjectRef): boolean => refKey(object) !== refKey(body.change);
  const diff = diffOf(before, session.traffic, isUnchanged);
  const isSuspect = outageSuspects(body.change, session.base.traffic, session.traffic);
  const traffic = yield* compareServedTraffic(config, needsTraffic ? diff : diffOf(before, before), isSuspect);
  const loops = yield* newLoops(config, diff);

  // A deletion is never denied. Its author gets the Events as warnings.
  const denials = body.change.text === undefined ? [] : denialsOf(session, body.change, traffic.found, loops.found);
  if (denials.length > 0) throw new RenderFailure(denials);
  const bypasses = yield* reviewBypasses(session, before, body.change);
  if (bypasses.fault !== undefined) throw new RenderFailure([bypasses.fault]);
  if (!needsWarnings) return { warnings: [], readsLedger: review.includesLedger, relation };

  const shadowed = yield* shadowWarnings(config, diff);
  const older = new RenderedBackends(before, (key) => nodeByKey(review.parent.generation, key)?.value);
  const newer = new RenderedBackends(session.traffic, (key) => session.graph.valueOf(key));
  const { messages, losers } = trafficWarnings(config, traffic.found, (change) => becomesUnready(change, older, newer));
  const warnings = [
    ...([traffic, loops, shadowed, bypasses].every(({ isComplete }) => isComplete) ? [] : [INCOMPLETE_WARNING]),
    ...exposureWarnings(config, diff),
    ...messages,
    ...loopWarnings(loops.found),
    ...shadowed.found,
    ...(yield* warningsOf(session, body.change, losers)),
  ];
  return { warnings, readsLedger: yield* readsLedger(session, review), relation };
}

export function* backlogRelation(
  { body, backlog }: OpenReview,
  session: RenderSession,
): Pausable<BacklogRelation | undefined> {
  if (body.backlog === undefined || backlog === undefined) return undefined;
  return yield* relationTo(backlog, session, body.change);
}
