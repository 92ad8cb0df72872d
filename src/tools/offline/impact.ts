import { EXTRA_CLASS_ENTRY_POINT } from '../../config/shipped-contract.js';
import type { ReviewResult } from '../../admission/verdict.js';
import { singleLine, titleOf } from '../../input/summary.js';
import { refKey } from '../../render/protocol/keys.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import { type Impact, IMPACT_TYPES, type ImpactReport, type ImpactType } from '../../render/protocol/traffic.js';
import type { Engine } from './engine.js';

export const ALL_IMPACTS = Number.MAX_SAFE_INTEGER;
const REVIEW_LIMIT = 1000;
/** A longer cell does not widen its column. */
const MAX_COLUMN_WIDTH = 50;

/** When a list is cut, these are kept first, in this order. */
const HARMFUL: readonly ImpactType[] = [
  'access-removed',
  'access-weakened',
  'exposed',
  'tls-removed',
  'failing',
  'detached',
  'removed',
  'owner',
];

export interface ImpactRow extends Pick<Impact, 'sign' | 'route'> {
  readonly change: string;
  readonly object: string;
}

export interface RowOptions {
  readonly max?: number;
  readonly deleted?: readonly ObjectRef[];
  /** By default, only a route that changes at several entry points names them. */
  readonly namesEntryPoints?: boolean;
}

/** Undefined unless the change is allowed and was rendered. Call it before the change is stored. */
export async function impactOf(
  { verdict, render }: ReviewResult,
  { host }: Engine,
  limit = REVIEW_LIMIT,
): Promise<ImpactReport | undefined> {
  if (verdict.kind !== 'allowed' || render === undefined) return undefined;
  return host.request('reviewImpact', { render, limit });
}

/** One sentence. An impact can have several types, so the counts can add up to more than the total. */
export function impactSummary({ isDeclared, total, counts }: ImpactReport): string {
  if (!isDeclared) return 'unknown, because no component of the configuration has the effect declareTraffic.';
  if (total === 0) return 'no route changes.';
  const byType = IMPACT_TYPES.flatMap((type) => (counts[type] ? `${counts[type]} ${type}` : []));
  return `${total} ${total === 1 ? 'route changes' : 'routes change'} (${byType.join(', ')}).`;
}

/** In the order of the report. No cell has a control character. */
export function impactRows({ impacts }: ImpactReport, options: RowOptions = {}): ImpactRow[] {
  const { max = Infinity, deleted = [], namesEntryPoints = false } = options;
  const gone = new Set(deleted.map(refKey));
  const kept = new Set(impacts.toSorted((a, b) => priorityOf(a) - priorityOf(b)).slice(0, max));
  const byRoute = new Map<string, Set<string>>();
  for (const { route, entryPoint } of impacts) byRoute.getOrInsert(route, new Set()).add(entryPoint);
  const isNamed = (route: string, entryPoint: string): boolean =>
    namesEntryPoints || byRoute.get(route)?.size !== 1 || EXTRA_CLASS_ENTRY_POINT.test(entryPoint);
  return impacts
    .filter((impact) => kept.has(impact))
    .map(({ sign, route, entryPoint, summary, object }) => ({
      sign,
      route: singleLine(isNamed(route, entryPoint) ? `${route} via ${entryPoint}` : route),
      change: singleLine(summary),
      object: `${titleOf(object)}${gone.has(refKey(object)) ? ' deleted' : ''}`,
    }));
}

function priorityOf({ types }: Impact): number {
  const at = HARMFUL.findIndex((type) => types.includes(type));
  return at < 0 ? HARMFUL.length : at;
}

/** The rows in aligned columns, and a count of those that are left out. */
export function impactLines(report: ImpactReport, options?: RowOptions): string[] {
  const rows = impactRows(report, options);
  const [routeWidth = 0, changeWidth = 0] = (['route', 'change'] as const).map((column) =>
    rows.reduce((width, row) => Math.min(MAX_COLUMN_WIDTH, Math.max(width, row[column].length)), 0),
  );
  const lines = rows.map(
    ({ sign, route, change, object }) =>
      `${sign} ${route.padEnd(routeWidth)}   ${change.padEnd(changeWidth)}   ${object}`,
  );
  const more = report.total - rows.length;
  return more === 0 ? lines : [...lines, `... and ${more} more; in all, ${impactSummary(report)}`];
}
