import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import type { EndpointSlice } from '../../cluster/client/endpoint-slices.js';
import { Reflector } from '../../cluster/watch/reflector.js';
import type { ObjectChange } from '../../render/protocol/objects.js';

export interface FollowerSlicesOptions {
  readonly client: ApiClient;
  readonly namespace: string;
  /** The Service of the followers, whose EndpointSlices include Pods that are not Ready. */
  readonly service: string;
  readonly onChange: () => void;
  readonly log: Logger;
}

/** Watches which proxies exist. */
export class FollowerSlices {
  readonly reflector: Reflector;
  readonly #slices = new Map<string, EndpointSlice>();

  constructor(private readonly options: FollowerSlicesOptions) {
    const { client, namespace, service, log } = options;
    this.reflector = new Reflector({
      client,
      log,
      untilListed: 'every change is written to the published Secrets',
      resource: {
        alias: `endpointslices/${service}`,
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        resource: 'endpointslices',
        optional: false,
        namespace,
        labelSelector: `kubernetes.io/service-name=${service}`,
      },
      sink: {
        listed: (_part, objects) => {
          this.#slices.clear();
          this.#observe(objects);
        },
        changed: (objects) => this.#observe(objects),
      },
    });
  }

  /** Undefined unless the watch is live. */
  get current(): readonly EndpointSlice[] | undefined {
    return this.reflector.isLive ? [...this.#slices.values()] : undefined;
  }

  #observe(objects: readonly ObjectChange[]): void {
    for (const { name, text } of objects) {
      if (text === undefined) this.#slices.delete(name);
      else this.#slices.set(name, JSON.parse(text) as EndpointSlice);
    }
    this.options.onChange();
  }
}
