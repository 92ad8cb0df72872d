import type { Contribution } from '../effects/contribution.js';
import { backendsOf, profilesOf } from '../stages/instance-result.js';
import { backendKey, parseInputKey, profileKey, rankingKey, selectKey } from '../protocol/keys.js';
import type { InputAccess } from '../protocol/messages.js';
import type { RenderSession } from '../session/render-session.js';
import type { ChangedInstance } from '../stages/planned-instance.js';

/** For a larger change, comparing it with others would cost more than it saves. */
const MAX_FOOTPRINT = 2_000;

export function isSmall(session: RenderSession): boolean {
  return session.executedKeys.length + session.touched.size <= MAX_FOOTPRINT;
}

/**
 * Such an instance adds nothing that the checker sees. If its counts tied reviews together, all changes that it counts would
 * be rendered three times.
 */
function onlySetsStatus({ instance, before, after }: ChangedInstance): boolean {
  return (
    instance.spec.effects.every((effect) => effect === 'statusPatch') &&
    [before, after].every((result) => result?.text === '' && result.uniques.length === 0)
  );
}

/** Whether the ranking of a publication's key counts as a read. */
type RankingFilter = (group: string, publication: Contribution) => boolean;

/**
 * Every input that its executed instances have read, and those that its publications and declarations compete for. A large
 * change has so many that a search should stop at its first match.
 */
export function* readsOfReview(session: RenderSession, counts: RankingFilter = () => true): Generator<string> {
  for (const key of session.executedKeys) yield* readsOfInstance(session, key);
  yield* contestedInputs(session, counts);
}

function readsOfInstance(session: RenderSession, key: string): readonly string[] {
  const reads = session.graph.frameOf(key);
  const change = session.changed.get(key);
  return change !== undefined && onlySetsStatus(change)
    ? reads.filter((input) => parseInputKey(input)[0] !== 'count')
    : reads;
}

/** Undefined if the inputs are too many to send to the main thread. */
export function accessOf(session: RenderSession): InputAccess | undefined {
  if (!isSmall(session)) return undefined;
  const reads = new Set(readsOfReview(session));
  return reads.size > MAX_FOOTPRINT ? undefined : { reads: [...reads], writes: [...session.touched] };
}

/** The publications whose winner changed, and the rankings, backends and profiles that the changed instances compete for. */
function* contestedInputs(session: RenderSession, counts: RankingFilter): Generator<string> {
  for (const { group, cell, key } of session.winnerChanges) yield selectKey(group, cell, key);
  for (const { instance, after } of session.changed.values()) {
    if (after === undefined) continue;
    const { group } = instance.spec;
    for (const one of after.publications) if (counts(group, one)) yield rankingKey(group, one.cell, one.key);
    yield* backendsOf(after).map(backendKey);
    yield* profilesOf(after).map(profileKey);
  }
}
