import type { ObjectRef } from '../protocol/objects.js';
import type { RenderPlan } from '../session/plan.js';
import type { ReadableRender } from '../session/tracked-reads.js';

/**
 * The object that supplied the content of a file in a directory output, if a template has named one: it publishes the
 * object's reference under the file's key in the cell `CELL source`.
 */
export function fileSource(
  plan: RenderPlan,
  render: ReadableRender,
  group: string,
  file: string,
): ObjectRef | undefined {
  for (const [cell, directory] of plan.directories.get(group) ?? []) {
    if (!file.startsWith(directory.name)) continue;
    const named = render.winner(group, `${cell} source`, file.slice(directory.name.length))?.value;
    const { alias, namespace, name } = Object(named) as Partial<Record<keyof ObjectRef, unknown>>;
    if (typeof alias !== 'string' || typeof namespace !== 'string' || typeof name !== 'string') continue;
    const isWatched = plan.config.watchedResources.some((watched) => watched.alias === alias);
    if (isWatched && render.snapshot(alias).find(namespace, name) !== undefined) return { alias, namespace, name };
  }
  return undefined;
}
