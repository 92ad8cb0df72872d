import type { ChangedObject } from '../../input/changed-objects.js';
import { gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { Engine } from './engine.js';

/** An object that is reviewed before its parent exists would pass unchecked. Lower ranks go first. */
export function reviewRank(object: ChangedObject): number {
  const kind = gatewayKindOf(object);
  return Number(kind === 'HTTPRoute') - Number(kind === 'GatewayClass');
}

/** HAProxy has not seen a stored route that is in no output, such as one that no listener accepts. */
export async function whyNotRendered(
  object: ChangedObject,
  stored: ObjectChange,
  { runtime }: Engine,
): Promise<string | undefined> {
  if (gatewayKindOf(object) !== 'HTTPRoute' || stored.text === undefined) return undefined;
  const { instances } = await runtime.host.request('explain', { object: stored });
  return instances.some(({ wrote }) => wrote.length > 0) ? undefined : 'no listener serves it';
}
