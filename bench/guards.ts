import { atMost, type Row } from './table.js';

/**
 * Rows that miss their target. Each has an upper bound at today's figure, with room for the variation between runs.
 * docs/reference/performance.md gives the figures and their causes.
 */
export const GUARDS: Readonly<Record<string, number>> = {
  'instructions-ingress': 2.05,
  'instructions-compatible': 2.43,
};

/** The guard becomes the row's bound, and its own bound becomes the target. */
export function withGuard(row: Row): Row {
  const { name, value, unit, bound, note } = row;
  const guard = GUARDS[name];
  if (guard === undefined || value === null || bound === null) return row;
  return { ...atMost(name, value, guard, unit, note), target: bound, meetsTarget: row.ok === true };
}
