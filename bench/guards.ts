import { atLeast, atMost, type Row } from './table.js';

/**
 * Rows that miss their target, or vary too much to hold it in every run. Each is bounded at today's figure, with room
 * for that variation. docs/reference/performance.md gives the figures and their causes.
 */
export const GUARDS: Readonly<Record<string, number>> = {
  'tls-allow-3000': 17,
  'tls-deny-3000': 17,
  'tls-allow-3000-socket': 17,
  'tls-deny-3000-socket': 17,
  'live-endpoint': 8,
  'live-create-p99': 7.5,
  'throughput-3000-to-30': 0.75,
  'throughput-header-3000-to-30': 0.85,
  'throughput-to-minimal': 0.65,
  'throughput-route-to-minimal': 0.7,
  'traefik-start-3000': 5.5,
  'first-verdict-to-0.2': 1.1,
  'traefik-create-3000': 0.15,
  'failover-failed-open-connections': 10,
  'ejection-idle-cpu': 5,
  'external-auth-to-nginx': 0.55,
  'load-render-goodput-5x': 0.7,
  'burst-time': 25,
  'burst-livez-p99': 135,
  'graph-memory': 3.4,
  'start-3000': 2.3,
  'object-to-output-3000-unchecked': 35,
  'tracing-throughput': 0.88,
};

/** The guard becomes the row's bound, and its own bound becomes the target. */
export function withGuard(row: Row): Row {
  const { name, value, unit, bound, note } = row;
  const guard = GUARDS[name];
  if (guard === undefined || value === null || bound === null) return row;
  const compare = bound.startsWith('>=') ? atLeast : atMost;
  return { ...compare(name, value, guard, unit, note), target: bound, meetsTarget: row.ok === true };
}
