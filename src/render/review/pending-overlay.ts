import { refKey } from '../protocol/keys.js';
import type { ObjectChange, ObjectRef } from '../protocol/objects.js';
import type { Renderer } from '../worker/renderer.js';
import { RenderSession } from '../session/render-session.js';
import { type RenderState, storedIn } from '../session/render-state.js';

/** Expired entries are reverted in batches. A single one costs twice as much, and a larger batch would delay reviews. */
const REVERT_BATCH = 8;
/**
 * The overlay is rebuilt at this age. Otherwise `touched` would grow forever while the root stays and the ledger is never
 * empty.
 */
const MAX_AGE_MS = 60_000;

/**
 * The accepted root with the ledger's changes on top, which is the parent state of reviews
 * (docs/internals/architecture.md#admission). It is updated incrementally, or a burst of n reviews would render n * n changes. It is
 * never committed or checked.
 */
export class PendingOverlay {
  /** By ledger number, oldest first. */
  readonly #entries = new Map<number, ObjectChange>();
  /** The newest entry of each object. */
  readonly #newest = new Map<string, ObjectChange>();
  #base: RenderState | undefined;
  #since = 0;
  #state: RenderState | undefined;
  /** Entries that are not in the state yet. */
  readonly #added = new Map<string, ObjectChange>();
  /** Expired entries that are still in the state, oldest first, with the `performance.now()` of their expiry. */
  readonly #expired = new Map<string, { readonly change: ObjectChange; readonly since: number }>();
  /** Every input that has differed from the accepted root since the last reset. */
  #touched = new Set<string>();

  constructor(
    private readonly renderer: Renderer,
    private readonly lagMs: number,
  ) {}

  /** If `made` rendered this change on the current state, its result becomes the next state without another render. */
  remember(number: number, change: ObjectChange, made?: ReviewedSession): void {
    const isCurrent = made !== undefined && this.#isCurrent(made);
    const key = refKey(change);
    this.#entries.set(number, change);
    this.#newest.set(key, change);
    this.#expired.delete(key);
    if (isCurrent) this.#adopt(made);
    else this.#added.set(key, change);
  }

  forget(number: number): void {
    const change = this.#entries.get(number);
    if (change === undefined) return;
    this.#entries.delete(number);
    const key = refKey(change);
    if (this.#newest.get(key) !== change) return;
    this.#newest.delete(key);
    this.#added.delete(key);
    this.#expired.set(key, { change, since: performance.now() });
  }

  /** Dropping a ledger that cannot be rendered is safe, because it only makes reviews stricter. */
  clear(): void {
    this.#entries.clear();
    this.#newest.clear();
    this.#reset(undefined);
  }

  /** A superset of the inputs that differ from the accepted root. */
  get touched(): ReadonlySet<string> {
    return this.#touched;
  }

  /**
   * The parent state for a review of this object, without the given entries. Throws RenderFailure, RenderStopped or
   * IngestError, after which the overlay has to be cleared.
   */
  over(base: RenderState, reviewed: ObjectRef, without: readonly number[]): RenderState {
    const isOld = performance.now() - this.#since > MAX_AGE_MS;
    if (this.#entries.size === 0 || this.#base !== base || isOld) this.#reset(base);
    if (this.#entries.size === 0) return base;
    this.#update(base, this.#due(refKey(reviewed)));
    const state = this.#state ?? base;
    const omitted = without.flatMap((number) => this.#entries.get(number) ?? []);
    if (omitted.length === 0) return state;
    return this.#rendered(state, omitted, base, new Set(omitted));
  }

  /** Another state with the entries on top, except these. Few remain beside the backlog, so the result is not kept. */
  onto(stored: RenderState, without: readonly number[]): { state: RenderState; touched: ReadonlySet<string> } {
    const omitted = new Set(without.map((number) => this.#entries.get(number)));
    const changes = [...this.#newest.values()].filter((change) => !omitted.has(change));
    const touched = new Set<string>();
    return { state: changes.length > 0 ? this.#rendered(stored, changes, stored, NOTHING, touched) : stored, touched };
  }

  /** Whether the state has other entries than these, including expired ones. */
  holdsOthers(without: readonly number[]): boolean {
    return this.#expired.size > 0 || [...this.#entries.keys()].some((number) => !without.includes(number));
  }

  /** Whether catching up should not wait for an idle moment. */
  get isBehind(): boolean {
    return this.#added.size > 0 || this.#expired.size >= REVERT_BATCH;
  }

  /** Does one small step of the next review's work. Returns false if there is none. */
  catchUp(base: RenderState): boolean {
    if (this.#base !== base) return false;
    const changes = [...this.#added.values()].slice(0, 1);
    if (changes.length === 0)
      for (const { change } of this.#expired.values()) if (changes.push(change) === REVERT_BATCH) break;
    this.#update(base, changes);
    return changes.length > 0;
  }

  /** New entries must be visible. Expired ones may stay for a moment, because they only make reviews stricter. */
  #due(reviewed: string): readonly ObjectChange[] {
    const due = [...this.#added.values()];
    const before = performance.now() - this.lagMs;
    for (const [key, { change, since }] of this.#expired) if (since <= before || key === reviewed) due.push(change);
    return due;
  }

  #update(base: RenderState, changes: readonly ObjectChange[]): void {
    if (changes.length === 0) return;
    this.#state = this.#rendered(this.#state ?? base, changes, base);
    for (const key of changes.map(refKey)) {
      this.#added.delete(key);
      this.#expired.delete(key);
    }
  }

  #rendered(
    from: RenderState,
    changes: readonly ObjectChange[],
    base: RenderState,
    without: ReadonlySet<ObjectChange> = NOTHING,
    touched = this.#touched,
  ): RenderState {
    const session = new RenderSession(this.renderer.context, from);
    for (const ref of changes) {
      const newest = this.#newest.get(refKey(ref));
      const edit = newest === undefined || without.has(newest) ? reverted(ref, base) : this.renderer.parseEdit(newest);
      session.appear(ref.alias);
      session.applyEdits(ref.alias, [edit]);
    }
    session.runWithoutOutputs();
    session.touched.forEach((key) => touched.add(key));
    // Each review builds the outputs itself.
    return session.toState(from.outputs);
  }

  #isCurrent({ session, base, parent }: ReviewedSession): boolean {
    if (this.#entries.size === 0) this.#reset(base);
    // It has been rebased since that render.
    if (session.base !== parent) return false;
    return this.#base === base && parent === (this.#state ?? base) && this.#added.size === 0;
  }

  #adopt({ session, parent }: ReviewedSession): void {
    session.touched.forEach((key) => this.#touched.add(key));
    this.#state = session.toState(parent.outputs);
  }

  /** All entries have to be rendered again on the new base. */
  #reset(base: RenderState | undefined): void {
    this.#base = base;
    this.#since = performance.now();
    this.#state = undefined;
    // Replaced instead of cleared, because a suspended review may still use the old set.
    this.#touched = new Set();
    this.#added.clear();
    this.#expired.clear();
    for (const [key, change] of this.#newest) this.#added.set(key, change);
  }
}

/** A review's finished session. */
export interface ReviewedSession {
  readonly session: RenderSession;
  readonly parent: RenderState;
  /** The accepted root when the review started. */
  readonly base: RenderState;
}

const NOTHING: ReadonlySet<ObjectChange> = new Set();

/** The edit that reverts a change to the accepted root. */
function reverted(change: ObjectChange, base: RenderState): ReturnType<Renderer['parseEdit']> {
  const { namespace, name } = change;
  return { namespace, name, object: storedIn(base, change) };
}
