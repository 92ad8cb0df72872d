import type { Mutant } from './mutants.js';

const OVERLAY = 'render/review/backlog-overlay.js';

/** Each mutant lets a review miss a part of the backlog. */
export const BACKLOG_MUTANTS: readonly Mutant[] = [
  {
    what: 'backlog: a review that reads a delivered change uses the accepted root',
    file: OVERLAY,
    find: '(yield* hasAny(this.writes, allReadsOf(session)))',
    replace: 'false',
  },
  {
    what: 'backlog: a review that changes what a delivered object reads uses the accepted root',
    file: OVERLAY,
    find: '(yield* hasAny(this.reads, session.touched))',
    replace: 'false',
    seed: 117,
  },
  {
    what: 'backlog: a faulty delivered object counts as deleted',
    file: OVERLAY,
    find: 'rendered.faulty.add(session, changes);',
    replace: ';',
    seed: 53,
  },
  {
    what: 'backlog: a review hides the refused text of a delivered object',
    file: OVERLAY,
    find: "? 'rewrites' : 'related'",
    replace: "? 'related' : 'related'",
    seed: 62,
  },
  {
    what: 'backlog: a delivered change that the checker refuses is blamed on the review',
    file: 'admission/webhook.js',
    find: '? result : undefined',
    replace: '? result : result',
  },
];
