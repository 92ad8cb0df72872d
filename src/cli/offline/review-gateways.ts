import type { ChangedObject } from '../../input/changed-objects.js';
import type { Gateways } from '../../input/gateway/gateways.js';
import { type Summary, titleOf, warn } from '../../input/summary.js';
import { gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { Offline } from './offline.js';

const NOT_IN_USE = 'rendergate has no GatewayClass';

/** For an installation that serves only Ingresses: Gateway API objects are treated like kinds that are not watched. */
export function skipGatewayApi(
  objects: readonly ChangedObject[],
  gateways: Gateways,
  summary: Summary,
): readonly ChangedObject[] {
  for (const message of new Set(objects.flatMap((object) => gateways.whyNotServed(object)?.message ?? [])))
    warn(`Gateways and HTTPRoutes were not checked: ${message}`);
  return objects.flatMap((object) => {
    if (gatewayKindOf(object) === undefined) return [object];
    if (!object.isInDirectory) return [{ ...object, rejection: undefined, skipped: NOT_IN_USE }];
    summary.skip({ subject: titleOf(object), reason: NOT_IN_USE });
    return [];
  });
}

/** An object that is reviewed before its parent exists would pass unchecked. Lower ranks go first. */
export function reviewRank(object: ChangedObject): number {
  const kind = gatewayKindOf(object);
  return Number(kind === 'HTTPRoute') - Number(kind === 'GatewayClass');
}

/** HAProxy has not seen a stored route that is in no output, such as one that no listener accepts. */
export async function whyNotRendered(
  object: ChangedObject,
  stored: ObjectChange,
  { runtime }: Offline,
): Promise<string | undefined> {
  if (gatewayKindOf(object) !== 'HTTPRoute' || stored.text === undefined) return undefined;
  const { instances } = await runtime.host.request('explain', { object: stored });
  return instances.some(({ wrote }) => wrote.length > 0) ? undefined : 'no listener serves it';
}
