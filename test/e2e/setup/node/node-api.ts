import { KubeConfig, type KubernetesListObject, type KubernetesObject, makeInformer } from '@kubernetes/client-node';
import { ApiClient } from '../../../../src/cluster/client/api-client.js';
import { ignoreMissing } from '../../../../src/cluster/client/api-error.js';

/** The API calls of the node's components. */
export class NodeApi {
  readonly #config = new KubeConfig();
  readonly #client: ApiClient;

  constructor(kubeconfig: string) {
    this.#config.loadFromFile(kubeconfig);
    this.#client = new ApiClient({ kubeconfig });
  }

  informer<T extends KubernetesObject>(path: string): ReturnType<typeof makeInformer<T>> {
    const informer = makeInformer<T>(this.#config, path, () => this.#client.json<KubernetesListObject<T>>({ path }));
    informer.on('error', () => void setTimeout(() => void informer.start(), 200));
    return informer;
  }

  create<T>(path: string, body: object): Promise<T> {
    return this.#client.json<T>({ method: 'POST', path, body });
  }

  async patchStatus(resource: string, object: KubernetesObject, status: object): Promise<void> {
    const path = `${pathOf(resource, object)}/status`;
    const contentType = 'application/merge-patch+json';
    await this.#client.json({ method: 'PATCH', path, contentType, body: { status } }).catch(ignoreMissing);
  }

  async deleteNow(resource: string, object: KubernetesObject): Promise<void> {
    const body = { gracePeriodSeconds: 0 };
    await this.#client.json({ method: 'DELETE', path: pathOf(resource, object), body }).catch(ignoreMissing);
  }
}

/** The path of a namespaced object of the core group. */
export function pathOf(resource: string, { metadata: { namespace = '', name = '' } = {} }: KubernetesObject): string {
  return `/api/v1/namespaces/${namespace}/${resource}/${name}`;
}
