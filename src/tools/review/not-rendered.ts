import { watchOf } from '../../cluster/webhook/owner-references.js';
import type { TypeMeta } from '../../input/schemas.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { Engine } from '../offline/engine.js';

/** HAProxy has not seen a stored route that is in no output, such as one that no listener accepts. */
export async function whyNotRendered(
  type: TypeMeta,
  stored: ObjectChange,
  { host, config }: Engine,
): Promise<string | undefined> {
  const watched = watchOf(type, config.watchedResources);
  if (watched?.ownership.by !== 'parent' || stored.text === undefined) return undefined;
  // The instances of its own parent write the text for an object such as a ListenerSet.
  if (config.watchedResources.some(({ ownership }) => ownership?.owners.includes(watched.alias))) return undefined;
  const { instances } = await host.request('explain', { object: stored });
  return instances.some(({ wrote }) => wrote.length > 0) ? undefined : 'no listener serves it';
}
