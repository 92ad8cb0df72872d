import { ApiError } from '../src/cluster/client/api-error.js';
import type { ApiClient } from '../src/cluster/client/api-client.js';
import { inPool } from '../src/util/pool.js';
import type { Manifest } from './data.js';

/** Plural of the REST path. */
export const PLURALS: Readonly<Record<string, string>> = {
  EndpointSlice: 'endpointslices',
  Gateway: 'gateways',
  GatewayClass: 'gatewayclasses',
  HTTPRoute: 'httproutes',
  Ingress: 'ingresses',
  IngressClass: 'ingressclasses',
  Namespace: 'namespaces',
  ReferenceGrant: 'referencegrants',
  Secret: 'secrets',
  Service: 'services',
};
const AT_ONCE = 24;

/** The objects of a real API server, as a client of it writes them. */
export class KubeStore {
  readonly #namespaces = new Set<string>();

  constructor(readonly client: ApiClient) {}

  /** All are new. */
  async create(objects: readonly Manifest[]): Promise<void> {
    await this.#makeNamespaces(objects);
    await inPool(objects, AT_ONCE, (object) => this.#create(object));
  }

  async put(object: Manifest): Promise<void> {
    const { name } = metadataOf(object);
    try {
      await this.client.json({ method: 'PUT', path: `${pathOf(object)}/${name}`, body: withoutUid(object) });
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 404)) throw error;
      await this.#makeNamespaces([object]);
      await this.#create(object);
    }
  }

  /** Merges the spec into the stored object. A PUT of a custom resource would need its resourceVersion. */
  async patch(object: Manifest): Promise<void> {
    const path = `${pathOf(object)}/${metadataOf(object).name}`;
    const body = { spec: object['spec'] };
    await this.client.json({ method: 'PATCH', path, contentType: 'application/merge-patch+json', body });
  }

  /** Deletes everything of these objects' kinds in their namespaces, as the deletion of a namespace does. */
  async removeCollections(objects: readonly Manifest[], atOnce: number): Promise<void> {
    await inPool([...new Set(objects.map(pathOf))], atOnce, (path) =>
      this.client.json<void>({ method: 'DELETE', path }),
    );
  }

  async remove(object: Manifest): Promise<void> {
    await this.client.json({ method: 'DELETE', path: `${pathOf(object)}/${metadataOf(object).name}` });
  }

  /** All objects of these kinds, each with its kind. */
  async all(kinds: readonly { readonly apiVersion: string; readonly kind: string }[]): Promise<readonly object[]> {
    const lists = kinds.map(async ({ apiVersion, kind }) => {
      const path = `${rootOf(apiVersion)}/${PLURALS[kind] ?? ''}`;
      const { items } = await this.client.json<{ readonly items: readonly object[] }>({ path });
      return items.map((item) => ({ apiVersion, kind, ...item }));
    });
    return (await Promise.all(lists)).flat();
  }

  async #create(object: Manifest): Promise<void> {
    await this.client.json({ method: 'POST', path: pathOf(object), body: withoutUid(object) });
  }

  async #makeNamespaces(objects: readonly Manifest[]): Promise<void> {
    const names = new Set(objects.map((object) => metadataOf(object).namespace ?? ''));
    const missing = [...names].filter((name) => name !== '' && !this.#namespaces.has(name));
    await inPool(missing, AT_ONCE, async (name) => {
      await this.#create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }).catch(unlessThere);
      this.#namespaces.add(name);
    });
  }
}

function metadataOf(object: Manifest): { readonly name: string; readonly namespace?: string } {
  return object['metadata'] as unknown as { readonly name: string; readonly namespace?: string };
}

function rootOf(apiVersion: string): string {
  return `${apiVersion.includes('/') ? '/apis' : '/api'}/${apiVersion}`;
}

function pathOf(object: Manifest): string {
  const { namespace } = metadataOf(object);
  const within = namespace === undefined ? '' : `/namespaces/${namespace}`;
  return `${rootOf(String(object['apiVersion']))}${within}/${PLURALS[String(object['kind'])] ?? ''}`;
}

/** The API server gives its own. */
function withoutUid(object: Manifest): object {
  return { ...object, metadata: { ...(object['metadata'] as object), uid: undefined, creationTimestamp: undefined } };
}

function unlessThere(error: unknown): void {
  if (!(error instanceof ApiError && error.status === 409)) throw error;
}
