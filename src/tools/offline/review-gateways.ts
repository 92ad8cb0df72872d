import { watchOf } from '../../cluster/webhook/owner-references.js';
import type { ChangedObject } from '../../input/changed-objects.js';
import type { TypeMeta } from '../../input/schemas.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { Engine } from './engine.js';

export function reviewRank({ rank }: ChangedObject): number {
  return rank;
}

/** HAProxy has not seen a stored route that is in no output, such as one that no listener accepts. */
export async function whyNotRendered(
  type: TypeMeta,
  stored: ObjectChange,
  { runtime, config }: Engine,
): Promise<string | undefined> {
  if (watchOf(type, config.watchedResources)?.ownership.by !== 'parent' || stored.text === undefined) return undefined;
  const { instances } = await runtime.host.request('explain', { object: stored });
  return instances.some(({ wrote }) => wrote.length > 0) ? undefined : 'no listener serves it';
}
