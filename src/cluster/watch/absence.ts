import { apiVersionsOf } from '../../config/render-config.js';
import { LINEAGE_LABEL } from '../apply/applied-object.js';
import type { ApiClient } from '../client/api-client.js';
import { ignoreMissing } from '../client/api-error.js';
import { listObjects, type ListTarget } from '../client/list-objects.js';

interface GroupList {
  readonly groups: readonly { readonly versions: readonly { readonly groupVersion: string }[] }[];
}

interface ResourceList {
  readonly resources?: readonly { readonly name: string }[];
}

/**
 * The first version of the target that discovery lists, or undefined. A 404 alone does not prove absence: a proxy or a
 * starting API server sends it too. Throws if discovery fails.
 */
export async function servedVersion(
  client: ApiClient,
  target: ListTarget,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { groups } = await client.json<GroupList>({ path: '/apis', signal });
  const served = groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion));
  for (const apiVersion of apiVersionsOf(target)) {
    if (apiVersion !== 'v1' && !served.includes(apiVersion)) continue;
    const path = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const { resources } = await client.json<ResourceList>({ path, signal });
    if (resources?.some(({ name }) => name === target.resource) === true) return apiVersion;
  }
  return undefined;
}

/** Whether an object that rendergate has applied matches the selector. Throws if that cannot be known. */
export async function hasApplied(
  client: ApiClient,
  targets: readonly ListTarget[],
  selector: string,
  signal: AbortSignal,
): Promise<boolean> {
  for (const target of targets) {
    const selected = { ...target, labelSelector: `${LINEAGE_LABEL},${selector}`, fieldSelector: undefined };
    const listing = listObjects(client, selected, signal);
    const listed = await (target.optional ? listing.catch(ignoreMissing) : listing);
    if (listed !== undefined && listed.changes.length > 0) return true;
  }
  return false;
}
