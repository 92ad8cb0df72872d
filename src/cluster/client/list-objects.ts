import type { WatchedResource } from '../../config/render-config.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { ApiClient } from './api-client.js';
import { hasStatus } from './api-error.js';

interface ListPage {
  readonly metadata: { readonly resourceVersion?: string; readonly continue?: string };
  readonly items: readonly { readonly metadata: { readonly name: string; readonly namespace?: string } }[] | null;
}

export interface Listed {
  readonly changes: readonly ObjectChange[];
  /** The resourceVersion to watch from. */
  readonly version: string;
}

/** A resource to list and watch, optionally limited by namespace or selectors. */
export interface ListTarget extends Pick<
  WatchedResource,
  | 'alias'
  | 'apiVersion'
  | 'kind'
  | 'resource'
  | 'optional'
  | 'otherVersions'
  | 'store'
  | 'labelSelector'
  | 'fieldSelector'
> {
  readonly namespace?: string | undefined;
  /** `listObjects` returns the objects as they were at this resourceVersion. Default: the newest. */
  readonly atVersion?: string | undefined;
}

/** One target for each configured namespace, so that no cluster-wide permission is needed. */
export function targetsOf(resource: WatchedResource): readonly ListTarget[] {
  return resource.namespaces?.map((namespace) => ({ ...resource, namespace })) ?? [resource];
}

/** client-go's page size. */
const PAGE = '500';

/** The collection path, for all namespaces unless the target names one. */
export function resourcePath({
  apiVersion,
  resource,
  namespace,
}: Omit<ListTarget, 'alias' | 'kind' | 'optional'>): string {
  const within = namespace === undefined ? '' : `namespaces/${namespace}/`;
  return `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion}/${within}${resource}`;
}

export function selectorQuery({
  labelSelector,
  fieldSelector,
}: Pick<ListTarget, 'labelSelector' | 'fieldSelector'>): Readonly<Record<string, string>> {
  return {
    ...(labelSelector === undefined ? {} : { labelSelector }),
    ...(fieldSelector === undefined ? {} : { fieldSelector }),
  };
}

/** Asks for metadata only if the store is on-demand. */
export function acceptOf({ store }: ListTarget, as: string): { readonly accept?: string } {
  return store === 'onDemand' ? { accept: `application/json;as=${as};g=meta.k8s.io;v=v1` } : {};
}

/** All objects of a resource, page by page. Throws ApiError. */
export async function listObjects(client: ApiClient, resource: ListTarget, signal?: AbortSignal): Promise<Listed> {
  const changes: ObjectChange[] = [];
  const { atVersion } = resource;
  const start = atVersion === undefined ? {} : { resourceVersion: atVersion, resourceVersionMatch: 'Exact' };
  for (let token = '', version = ''; ;) {
    const page = await client.json<ListPage>({
      path: resourcePath(resource),
      ...acceptOf(resource, 'PartialObjectMetadataList'),
      query: { limit: PAGE, ...selectorQuery(resource), ...(token === '' ? start : { continue: token }) },
      ...(signal === undefined ? {} : { signal }),
    });
    for (const item of page.items ?? []) changes.push(changeOf(resource, item));
    version = page.metadata.resourceVersion ?? version;
    token = page.metadata.continue ?? '';
    if (token === '') return { changes, version };
  }
}

/** Reads the current resourceVersion by listing the metadata of at most one object. Throws ApiError. */
export async function currentVersion(client: ApiClient, target: ListTarget, signal: AbortSignal): Promise<string> {
  // Selectors would make the server scan for a match. The name selector stays: a Role with resourceNames requires it.
  const byName = target.fieldSelector?.split(',').find((term) => term.trim().startsWith('metadata.name='));
  const { metadata } = await client.json<ListPage>({
    path: resourcePath(target),
    accept: 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json',
    query: { limit: '1', ...(byName === undefined ? {} : { fieldSelector: byName }) },
    signal,
  });
  return metadata.resourceVersion ?? '';
}

/** Whether the error is a 404 for an optional resource. */
export function isAbsence({ optional }: ListTarget, error: unknown): boolean {
  return optional && hasStatus(error, 404);
}

function changeOf(target: ListTarget, item: NonNullable<ListPage['items']>[number]): ObjectChange {
  const { name, namespace = '' } = item.metadata;
  return { alias: target.alias, namespace, name, text: objectText(target, item) };
}

/** Adds apiVersion and kind. List items lack them, and metadata-only objects have those of PartialObjectMetadata. */
export function objectText({ apiVersion, kind, store }: ListTarget, object: object): string {
  return JSON.stringify(store === 'onDemand' ? { ...object, apiVersion, kind } : { apiVersion, kind, ...object });
}
