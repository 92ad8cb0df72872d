import { contentDependencies } from './content-dependencies.js';
import { FreshContents } from './fresh-contents.js';
import { inputsOfChanges, reachesReadersOf } from './changed-inputs.js';
import type { ContentVerdicts } from '../protocol/need.js';
import type { RenderContext } from '../session/render-context.js';
import { RenderSession } from '../session/render-session.js';
import type { RenderState } from '../session/render-state.js';
import type { Cursors, StoreSet } from './store-set.js';

/** So many times in a row at most a render is not accepted because of what has moved. */
const MAX_POSTPONED = 3;

/** What becomes of the new contents of URLs that a render has read, once it is checked (decision 0023, "Render transaction"). */
export class CandidateContents {
  readonly fresh: FreshContents;
  #postponed = 0;

  constructor(
    private readonly context: RenderContext,
    private readonly stores: StoreSet,
    accepted: () => RenderState | undefined,
  ) {
    this.fresh = new FreshContents(context.contents, () => accepted()?.contents);
  }

  /**
   * Undefined: they can't be accepted, since their readers saw what has moved meanwhile; another render comes to it. Not more
   * often than a few times in a row: somebody who changes an object all the time must not hold up the others.
   */
  accept(state: RenderState, cursors: Cursors): ContentVerdicts | undefined {
    const { contents } = state;
    const fresh = this.fresh.in(contents);
    if (fresh.length > 0 && this.#postponed < MAX_POSTPONED && this.#hasMoved(state, cursors, fresh)) {
      this.#postponed++;
      return undefined;
    }
    this.#postponed = 0;
    return this.fresh.accept(fresh, contents);
  }

  #hasMoved(state: RenderState, cursors: Cursors, fresh: readonly string[]): boolean {
    if (fresh.some((key) => this.context.contents.read(key) !== state.contents.get(key))) return true;
    const reading = this.stores.changesSince(cursors);
    if (reading.kind === 'gap') return true;
    return reachesReadersOf(fresh, inputsOfChanges(reading.changes, this.stores, this.context.plan), state);
  }

  /**
   * The check refuses the render. Those that stand behind what the blamed objects have read, or all of them where no object is to
   * blame (undefined), are taken back: what was accepted before stands in their place. Says whether there are any.
   */
  refuse(state: RenderState, blamedReads: (() => readonly string[]) | undefined): boolean {
    const fresh = this.fresh.in(state.contents);
    if (fresh.length === 0) return false;
    const refused =
      blamedReads === undefined
        ? fresh
        : contentDependencies(blamedReads(), new Set(fresh), new RenderSession(this.context, state));
    this.fresh.refuse(refused, state.contents);
    return refused.length > 0;
  }
}
