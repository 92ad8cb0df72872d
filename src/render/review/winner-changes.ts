import type { Pausable } from '../../util/pausable.js';
import type { BackendMove } from '../effects/backend-plan.js';
import { isRanked, sameWinner } from '../effects/contribution.js';
import { BACKENDS } from '../effects/declared-plan.js';
import { selectKey } from '../protocol/keys.js';
import { RenderSession } from '../session/render-session.js';
import type { GroupWinnerChange } from '../session/selection-invalidation.js';
import { backendsOf } from '../stages/instance-result.js';

export interface WinnerChanges {
  /** May lack unranked keys and those that had no winner, which no object can lose. */
  readonly publications: readonly GroupWinnerChange[];
  /** May lack those that had no winner. */
  readonly backends: readonly BackendMove[];
}

/** The winners that differ from those of the session's base. What a rebased session has recorded includes other people's changes. */
export function* winnerChangesOf(session: RenderSession): Pausable<WinnerChanges> {
  if (!session.hasMoved) return { publications: session.winnerChanges, backends: session.backendPlan.moves };
  const base = new RenderSession(session.context, session.base);
  const publications = new Map<string, GroupWinnerChange>();
  const names = new Set(session.backendPlan.moves.flatMap(({ before, after }) => (before ?? after)?.key ?? []));
  const hadBackends = base.backendPlan.backends.count(BACKENDS) > 0;
  for (const change of session.changed.values()) {
    yield;
    const { group } = change.instance.spec;
    for (const result of [change.before, change.after]) {
      if (result === undefined) continue;
      for (const name of hadBackends ? backendsOf(result) : []) names.add(name);
      for (const { cell, key } of result.publications.filter(isRanked)) {
        const before = base.winner(group, cell, key);
        if (before === undefined) continue;
        const after = session.winner(group, cell, key);
        if (!sameWinner(before, after))
          publications.set(selectKey(group, cell, key), { group, cell, key, before, after });
      }
    }
  }
  const backends = [...names].map((name) => ({
    before: base.backendPlan.backends.winner(BACKENDS, name),
    after: session.backendPlan.backends.winner(BACKENDS, name),
  }));
  return { publications: [...publications.values()], backends };
}
