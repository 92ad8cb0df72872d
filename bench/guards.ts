import type { Row } from './table.js';

/**
 * Rows that miss their target. Each has an upper bound at today's figure, with room for the variation between runs.
 * docs/reference/performance.md gives the figures and their causes, and bench/README.md the bounds.
 */
export const GUARDS: Readonly<Record<string, number>> = {
  'instructions-ingress': 2.05,
  'instructions-compatible': 2.43,
  'shape-rewrites-create': 3,
  'create-10000-to-300': 2,
  'external-auth-cpu': 5.5,
  'traefik-edit-300': 3,
  'traefik-server-start-3000': 5.5,
  'release-anonymous-memory-3000': 1.05,
};

/** The guard becomes the row's bound, and its own bound becomes the target. */
export function withGuard(row: Row): Row {
  const { name, value, bound, interval } = row;
  const guard = GUARDS[name];
  if (guard === undefined || value === null || bound === null) return row;
  // As with any bound, a timing misses its guard only if its whole interval does.
  const lowest = interval?.[0] ?? value;
  // A wide interval does not show that a target is met, so the value itself has to meet it.
  const meetsTarget = value <= Number(bound.replace('<=', ''));
  return { ...row, bound: `<= ${guard}`, ok: lowest <= guard, target: bound, meetsTarget };
}
