import { apiVersionsOf } from '../../config/render-config.js';
import { LINEAGE_LABEL } from '../apply/applied-object.js';
import type { ApiClient } from '../client/api-client.js';
import { ignoreMissing } from '../client/api-error.js';
import { listObjects, type ListTarget } from '../client/list-objects.js';

interface GroupList {
  readonly groups?: readonly { readonly versions: readonly { readonly groupVersion: string }[] }[];
}

interface ResourceList {
  readonly resources?: readonly { readonly name: string }[];
}

/** Tells whether the cluster has the API group of a target. Callers within `maxAgeMs` of each other share one request. */
export function groupDiscovery(
  client: ApiClient,
  maxAgeMs: number,
  signal: AbortSignal,
): (target: ListTarget) => Promise<boolean> {
  let latest: { readonly at: number; readonly served: Promise<readonly string[]> } | undefined;
  return async (target) => {
    if (latest === undefined || performance.now() - latest.at > maxAgeMs)
      latest = { at: performance.now(), served: groupVersions(client, signal) };
    const served = await latest.served;
    return apiVersionsOf(target).some((apiVersion) => served.includes(apiVersion));
  };
}

async function groupVersions(client: ApiClient, signal: AbortSignal): Promise<readonly string[]> {
  const { groups = [] } = await client.json<GroupList>({ path: '/apis', signal });
  return ['v1', ...groups.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion))];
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
  const served = await groupVersions(client, signal);
  for (const apiVersion of apiVersionsOf(target)) {
    if (!served.includes(apiVersion)) continue;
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
