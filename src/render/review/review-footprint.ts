import { backendsOf, profilesOf, type InstanceResult } from '../stages/instance-result.js';
import { backendKey, parseInputKey, profileKey, rankingKey, selectKey } from '../protocol/keys.js';
import type { InputAccess } from '../protocol/messages.js';
import type { RenderSession } from '../session/render-session.js';
import type { ChangedInstance } from '../stages/planned-instance.js';

/** A change with a larger footprint is checked alone: comparing would cost more than it saves. */
const MAX_FOOTPRINT = 2_000;

/**
 * The instances and keys that a review ran or wrote. Reviews with disjoint footprints may share a check
 * (docs/internals/architecture.md#admission). Undefined if it is too large to compare, or if the review changed a profile that others
 * may use.
 */
export function footprintOf(session: RenderSession): ReadonlySet<string> | undefined {
  if (session.backendPlan.hasOtherProfiles) return undefined;
  const footprint = new Set(session.executedKeys);
  for (const change of session.changed.values()) {
    const { instance, before, after } = change;
    if (onlySetsStatus(change)) footprint.delete(instance.key);
    else footprint.add(instance.key);
    for (const result of [before, after]) addCells(footprint, instance.spec.group, result);
    if (footprint.size > MAX_FOOTPRINT) return undefined;
  }
  return footprint;
}

/**
 * Such an instance adds nothing that the checker sees. If its counts tied reviews together, all changes that it counts would
 * be rendered three times and checked one by one.
 */
function onlySetsStatus({ instance, before, after }: ChangedInstance): boolean {
  return (
    instance.spec.effects.every((effect) => effect === 'statusPatch') &&
    [before, after].every((result) => result?.text === '' && result.uniques.length === 0)
  );
}

function addCells(footprint: Set<string>, group: string, result: InstanceResult | undefined): void {
  if (result === undefined) return;
  for (const { cell, key } of [...result.publications, ...result.uniques])
    footprint.add(`cell ${group} ${cell} ${key}`);
  for (const name of backendsOf(result)) footprint.add(`backend ${name}`);
}

/** Every input that its executed instances have read, and those that its publications and declarations compete for. */
export function readsOfReview(session: RenderSession): readonly string[] {
  return [...session.executedKeys.flatMap((key) => readsOfInstance(session, key)), ...contestedInputs(session)];
}

function readsOfInstance(session: RenderSession, key: string): readonly string[] {
  const [reads, change] = [session.graph.frameOf(key), session.changed.get(key)];
  return change !== undefined && onlySetsStatus(change)
    ? reads.filter((input) => parseInputKey(input)[0] !== 'count')
    : reads;
}

/** Undefined if the inputs are too many to send to the main thread. */
export function accessOf(session: RenderSession): InputAccess | undefined {
  if (session.executedKeys.length + session.touched.size > MAX_FOOTPRINT) return undefined;
  const reads = new Set(readsOfReview(session));
  return reads.size > MAX_FOOTPRINT ? undefined : { reads: [...reads], writes: [...session.touched] };
}

/**
 * A set of reviews that may share a check: none runs or writes what another one does, or reads what another one changes.
 * Otherwise one could hide a fault of another in the shared render (docs/internals/architecture.md#admission).
 */
export class IndependentReviews {
  readonly #written = new Set<string>();
  readonly #read = new Set<string>();
  readonly #changed = new Set<string>();

  /** Adds a review if it is independent of all members, and returns whether it did. */
  join(writes: readonly string[], reads: readonly string[], changes: readonly string[]): boolean {
    const conflicts =
      writes.some((key) => this.#written.has(key)) ||
      reads.some((input) => this.#changed.has(input)) ||
      changes.some((input) => this.#read.has(input));
    if (conflicts) return false;
    for (const key of writes) this.#written.add(key);
    for (const input of reads) this.#read.add(input);
    for (const input of changes) this.#changed.add(input);
    return true;
  }
}

/** The publications whose winner changed, and the rankings, backends and profiles that the changed instances compete for. */
function contestedInputs(session: RenderSession): readonly string[] {
  const changed = [...session.changed.values()];
  const results = changed.flatMap(({ after }) => after ?? []);
  return [
    ...session.winnerChanges.map(({ group, cell, key }) => selectKey(group, cell, key)),
    ...changed.flatMap(({ instance: { spec }, after }) =>
      (after?.publications ?? []).map(({ cell, key }) => rankingKey(spec.group, cell, key)),
    ),
    ...results.flatMap(backendsOf).map(backendKey),
    ...results.flatMap(profilesOf).map(profileKey),
  ];
}
