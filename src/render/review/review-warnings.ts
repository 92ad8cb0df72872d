import type { Pausable } from '../../util/pausable.js';
import { type Contribution, sameText } from '../effects/contribution.js';
import { BACKENDS } from '../effects/declared-plan.js';
import { appliesNow, eventsAdded, type InstanceResult, type LogicalEvent } from '../stages/instance-result.js';
import { objectPart, parseInstanceKey } from '../protocol/keys.js';
import type { ObjectChange, ObjectRef } from '../protocol/objects.js';
import type { RenderSession } from '../session/render-session.js';
import { instancesOfObject } from '../worker/object-instances.js';
import { withoutRenamedKeys } from './renamed-keys.js';
import { type WinnerChanges, winnerChangesOf } from './winner-changes.js';

/**
 * All warnings of the reviewed object, and the new ones that the change causes for other objects.
 * @param losers The objects whose lost traffic has a warning already.
 */
export function* warningsOf(
  session: RenderSession,
  change: ObjectChange,
  losers: readonly ObjectRef[],
): Pausable<readonly string[]> {
  const ownKeys = instancesOfObject(session.context.plan, change).map(({ key }) => key);
  const own = ownKeys.flatMap((key) => resultOf(session, key)?.events ?? []).filter(appliesNow);
  const others = [...session.changed.values()]
    .filter(({ instance }) => !ownKeys.includes(instance.key))
    .flatMap(({ instance, before, after }) =>
      eventsAdded(before, after)
        .filter(appliesNow)
        .map(({ type, message }) => ({ type, message, object: objectOf(instance.key) })),
    )
    .filter(isWarning);
  const messages = [...own.filter(isWarning), ...others].map((event) => event.message);
  const explained = [change, ...losers].map(({ alias, namespace, name }) => objectPart(alias, namespace, name));
  const winners = yield* withoutRenamedKeys(session, yield* winnerChangesOf(session));
  const lost = losses(winners, new Set([...explained, ...others.map(({ object }) => object)]));
  return [...new Set([...messages, ...takeovers(winners), ...lost, ...lostBackends(session, ownKeys)])];
}

function isWarning({ type }: Pick<LogicalEvent, 'type'>): boolean {
  return type === 'Warning';
}

/**
 * One warning for each object that loses ranked keys to no successor, such as the routes of a deleted class. Objects in
 * `warned` already have a warning that explains it.
 */
function losses(winners: WinnerChanges, warned: ReadonlySet<string>): readonly string[] {
  const lost = new Map<string, Set<string>>();
  for (const { what, before, after } of claimChanges(winners)) {
    if (after !== undefined || warned.has(objectOf(before.owner))) continue;
    const title = titleOf(before);
    lost.getOrInsert(title, new Set()).add(what);
  }
  return [...lost].map(([title, keys]) => {
    const [first = ''] = [...keys].sort();
    return `${title} loses ${first}${keys.size === 1 ? '' : ` and ${keys.size - 1} more`}`;
  });
}

interface ClaimChange {
  /** The name of the key in a warning. */
  readonly what: string;
  readonly before: Contribution;
  readonly after: Contribution | undefined;
}

/** The ranked keys whose winner has changed, without those that their template keeps internal. */
function claimChanges(winners: WinnerChanges): readonly ClaimChange[] {
  return winners.publications.flatMap(({ cell, key, before, after }) => {
    if (before === undefined || before.rank === '' || before.title === null) return [];
    return [{ what: before.title ?? `${cell} ${key}`, before, after }];
  });
}

function objectOf(instance: string): string {
  const { source, namespace, name } = parseInstanceKey(instance);
  return objectPart(source, namespace, name);
}

/** Ranked keys and backends that pass from one object to another. */
function takeovers(winners: WinnerChanges): readonly string[] {
  const keys = claimChanges(winners).flatMap(({ what, before, after }) => takeover(what, before, after));
  const backends = winners.backends.flatMap(({ before, after }) =>
    sameText(before, after) ? [] : takeover(`backend ${after?.key}`, before, after),
  );
  return [...keys, ...backends];
}

function takeover(what: string, before: Contribution | undefined, after: Contribution | undefined): readonly string[] {
  if (before === undefined || after === undefined || isOfOneObject(before, after)) return [];
  return [`${titleOf(after)} takes over ${what} from ${titleOf(before)}`];
}

/** Backends that the object declares, but that another object wins with different settings. */
function lostBackends(session: RenderSession, ownKeys: readonly string[]): readonly string[] {
  const { backends } = session.backendPlan;
  const own = ownKeys.flatMap((key) => resultOf(session, key)?.declared?.backends ?? []);
  return own.flatMap((backend) => {
    const winner = backends.winner(BACKENDS, backend.key);
    if (winner === undefined || isOfOneObject(winner, backend)) return [];
    if (!backends.has(backend) || sameText(winner, backend)) return [];
    return [
      `${titleOf(backend)}: backend ${backend.key} is already declared by ${titleOf(winner)} with different settings`,
    ];
  });
}

function resultOf(session: RenderSession, instance: string): InstanceResult | undefined {
  return session.graph.valueOf(instance) as InstanceResult | undefined;
}

function isOfOneObject(a: Contribution, b: Contribution): boolean {
  return titleOf(a) === titleOf(b);
}

function titleOf({ owner }: Contribution): string {
  const { namespace, name } = parseInstanceKey(owner);
  return `${namespace}/${name}`;
}
