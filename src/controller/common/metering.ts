// Lets a component that plans an object find out whether the plan fits, by running the code that writes it in a dry run.
import { type IfFits, lines, type SafeText, text } from 'rendergate';
import type { Shared } from './cells.js';
import type { PlanReader } from './instance.js';

export interface Metered {
  ifFits: IfFits;
}

/** Publishes, declares or returns text. A planning component writes none itself, so it has room for that of a later one. */
type Work = () => SafeText | void;

/** Whether the instance has room for the work, whose effects are undone. */
export function fits({ ifFits }: Metered, work: Work): boolean {
  return ifFits(() => work() ?? text``, { dryRun: true }) !== undefined;
}

/**
 * How many of the first items fit. All effects are undone. It adds ever smaller parts to those that have fitted, so it
 * does the work once if all fit, and at most three times otherwise.
 * @param start The work that does not depend on the items.
 */
export function countThatFit<T>(
  instance: Metered,
  items: T[],
  add: (part: T[]) => SafeText | void,
  start?: () => void,
): number {
  let count = 0;
  fits(instance, () => {
    start?.();
    let step = items.length;
    while (step > 0 && count < items.length) {
      const part = items.slice(count, count + step);
      if (instance.ifFits(() => add(part) ?? text``)) count += part.length;
      step = step === 1 ? 0 : Math.ceil(step / 2);
    }
  });
  return count;
}

export function mapText(entries: { key: string; value: string }[]): SafeText {
  return lines([...entries.map(({ key, value }) => text`${key} ${value}`), text``]);
}

/**
 * The instance as a later component sees it if these are the winners of its claims. An object writes the most when it
 * loses none, so a measurement of that holds whatever other objects do.
 */
export function assumingWinners<I extends PlanReader>(instance: I, winner: (cell: string, key: string) => unknown): I {
  const select = (group: string, cell: string, key: string): unknown =>
    group === 'backend-claims' ? undefined : winner(cell, key);
  const shared = { ...instance.shared, select, selectValues: () => [], count: () => 0 } as Shared;
  return { ...instance, shared, event: () => undefined };
}
