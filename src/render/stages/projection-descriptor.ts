import type { ComponentSpec } from '../../config/render-config.js';
import type { RenderPlan } from '../session/plan.js';

/** The props of a resource projection: which object to look up, and where to publish it. */
export interface ProjectionDescriptor {
  /** A value for each path of the alias's `indexBy`. */
  readonly get: readonly string[];
  readonly cell: string;
  readonly key: string;
  /** Among the publications of a key, the smallest rank wins. */
  readonly rank?: string;
}

const FIELDS: readonly string[] = ['get', 'cell', 'key', 'rank'];

/** Why the props are not a valid descriptor in canonical form, or undefined if they are. */
export function descriptorProblem(
  { config, directories }: RenderPlan,
  { group }: ComponentSpec,
  alias: string,
  { get, cell, key, rank, ...rest }: Readonly<Record<string, unknown>>,
): string | undefined {
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined)
    return `has the field ${JSON.stringify(unknown.slice(0, 60))}; there are ${FIELDS.join(', ')}`;
  const paths = config.watchedResources.find((watched) => watched.alias === alias)?.indexBy ?? [];
  if (paths.length === 0) return 'cannot select an object: give the resource an indexBy';
  if (!Array.isArray(get) || get.length !== paths.length || !get.every(isText))
    return `needs a string in "get" for each path of its indexBy (${paths.join(', ')})`;
  if (!isText(cell) || !isText(key)) return 'needs the strings "cell" and "key", under which the object is published';
  if (rank !== undefined && (!isText(rank) || rank === ''))
    return 'has a "rank" that is not a string; leave it out for none';
  const output = directories.get(group)?.get(cell);
  return output === undefined
    ? undefined
    : `has a cell whose values are the files of ${output.name}; an object cannot be published there`;
}

/** These strings become parts of graph keys, so they must not contain control characters. */
function isText(value: unknown): value is string {
  return typeof value === 'string' && !/[\u0000-\u001f\u007f-\u009f\u2028\u2029]/.test(value);
}
