import type { CheckOutcome } from '../check/checker.js';
import { refKey } from '../render/protocol/keys.js';
import type { BlamedObject, ObjectRef } from '../render/protocol/objects.js';
import { blameNamed, blameUnplaced, blameWith, deferred } from './blame.js';
import { traceRefusal } from './check-render.js';
import { CulpritSearch, type Refusal } from './culprit-search.js';
import { type Attempt, check, type Rendered, renderWithout, type Settled, toDefer } from './settle-steps.js';

/** Ends a search, because a check or a render has shown nothing about who is at fault. */
export class Inconclusive extends Error {
  constructor(readonly settled: Settled) {
    super('the search is inconclusive');
  }
}

/** Finds the objects at fault by leaving out suspects, for a refusal whose lines prove nothing. */
export class BlameSearch {
  /** What the checker said when each object alone was added. */
  readonly #explained = new Map<string, BlamedObject>();
  /** The objects whose lines are refused even without the suspects. */
  #stillNamed: readonly BlamedObject[] = [];

  constructor(
    private readonly refused: Rendered,
    private readonly options: Attempt,
  ) {}

  /** `named` wrote the refused lines. Returns the objects to quarantine, if the cause is found. Throws Inconclusive. */
  async run(named: readonly BlamedObject[]): Promise<readonly BlamedObject[] | undefined> {
    for (const suspects of await this.#suspectLists(named)) {
      const search = new CulpritSearch({
        suspects,
        checkWithout: (objects, accused) => this.#checkWithout(objects, accused, objects.length === suspects.length),
        toDefer: (objects) => toDefer(objects, objects.length, this.options),
      });
      const result = await search.run();
      if (result === undefined) continue;
      const culprits = result.culprits.flatMap(
        ({ object, findings }) => this.#explained.get(refKey(object)) ?? blameUnplaced([object], findings),
      );
      return [...culprits, ...deferred(result.undecided)];
    }
    if (named.length === 0) return undefined;
    // No object's change explains the refusal. For example, the line refers to a deleted object, or the checker is new.
    return this.#stillNamed.length > 0 ? this.#stillNamed : named;
  }

  /** A search needs a configuration that passes without all suspects, so each list is tried in turn. */
  async #suspectLists(named: readonly ObjectRef[]): Promise<readonly (readonly ObjectRef[])[]> {
    const { host, recovery } = this.options;
    const unverified = recovery === undefined ? null : await host.request('auditSuspects', null);
    const changed = (unverified ?? (await host.request('suspects', null))).toReversed();
    // To quarantine a deletion is to serve the deleted object. If a line is named, its writer is left out instead.
    const ordered = (objects: readonly ObjectRef[]): Promise<readonly ObjectRef[]> =>
      host.request('orderSuspects', { objects, onlyStored: named.length > 0 });
    const first = await ordered(changed);
    if (named.length === 0) return [first];

    // A deletion or the content of a URL can change the text of an object that has not changed itself.
    const writers = await host.request('changedWriters', { render: this.refused.render });
    const withWriters = await ordered([...changed, ...without(writers, changed)]);
    // A program may refuse a configuration without any object.
    const lists = [first, withWriters, without(withWriters, named)];
    return lists.filter((list, at) => list.length !== lists[at - 1]?.length);
  }

  /** Checks the refused render without these objects, and leaves the quarantine as it was. */
  async #checkWithout(objects: readonly ObjectRef[], accused: ObjectRef | undefined, isAll: boolean): Promise<Refusal> {
    const { host, signal } = this.options;
    const tried = await renderWithout(blameUnplaced(objects, []), this.options);
    const outcome = tried.kind === 'rendered' ? await this.#check(tried, accused, isAll) : tried;
    // The templates of further objects may have failed for lack of these.
    const { quarantined } = tried.kind === 'rendered' ? tried : await host.request('status', null);
    await host.request('unquarantine', { objects: without(quarantined, this.refused.quarantined) });
    if (signal.aborted) throw new Inconclusive({ kind: 'cancelled' });
    if (outcome.kind === 'passed') return undefined;
    if (outcome.kind === 'refused') return outcome.findings;
    if (outcome.kind === 'unavailable' || outcome.again !== undefined) throw new Inconclusive(outcome);
    return [{ severity: 'alert', mentions: [], text: 'it cannot be rendered' }];
  }

  /** The next render releases this one, so a refusal is read at once. */
  async #check(tried: Rendered, accused: ObjectRef | undefined, isWithoutAll: boolean): Promise<CheckOutcome> {
    const { outcome, plan } = await check(tried, this.options);
    if (outcome.kind !== 'refused' || (accused === undefined && !isWithoutAll)) return outcome;
    const reported = { render: tried.render, scope: plan.scope, findings: outcome.findings };
    const refusal = await traceRefusal(this.options, reported, { lane: 'reconcile', signal: this.options.signal });
    if (accused === undefined) this.#stillNamed = blameNamed(refusal);
    else this.#explained.set(refKey(accused), blameWith(accused, await refusal.explain(accused)));
    return outcome;
  }
}

function without(objects: readonly ObjectRef[], others: readonly ObjectRef[]): readonly ObjectRef[] {
  const keys = new Set(others.map(refKey));
  return objects.filter((object) => !keys.has(refKey(object)));
}
