import type { ApiClient } from '../../cluster/client/api-client.js';
import { type Listed, listObjects, type ListTarget, resourcePath } from '../../cluster/client/list-objects.js';

/** Both methods throw ApiError. */
export interface ObjectReader {
  list(target: ListTarget): Promise<Listed>;
  get(path: string): Promise<unknown>;
}

export function directReader(client: ApiClient): ObjectReader {
  return { list: (target) => listObjects(client, target), get: (path) => client.json({ path }) };
}

/** Shows each resource as it was at its first list, and each object as it was at its first read. So several copies agree. */
export class SnapshotReader implements ObjectReader {
  readonly #lists = new Map<string, Promise<Listed>>();
  readonly #objects = new Map<string, Promise<unknown>>();
  /** By resource. Undefined while every list has failed. */
  readonly #versions = new Map<string, Promise<string | undefined>>();

  constructor(private readonly client: ApiClient) {}

  list(target: ListTarget): Promise<Listed> {
    const { alias, kind, store, labelSelector, fieldSelector } = target;
    const key = JSON.stringify([resourcePath(target), alias, kind, store, labelSelector, fieldSelector]);
    return this.#lists.getOrInsertComputed(key, () => this.#listAtFirstVersion(target));
  }

  get(path: string): Promise<unknown> {
    return this.#objects.getOrInsertComputed(path, () => this.client.json({ path }));
  }

  #listAtFirstVersion(target: ListTarget): Promise<Listed> {
    const resource = resourcePath({ ...target, namespace: undefined });
    const earlier = this.#versions.get(resource) ?? Promise.resolve(undefined);
    const listed = earlier.then((atVersion) => listObjects(this.client, { ...target, atVersion }));
    const own = listed.then(({ version }) => version || undefined).catch(() => undefined);
    const first = earlier.then((version) => version ?? own);
    this.#versions.set(resource, first);
    return listed;
  }
}
