import type { Logger } from 'pino';
import type { ApiClient } from '../client/api-client.js';
import { Reflector } from '../watch/reflector.js';
import { messageOf } from '../../util/system-error.js';

/** The sorted names of the cluster's IngressClasses, divided by whether they belong to `controller`. */
export interface ClassOwnership {
  readonly controller: string;
  readonly own: readonly string[];
  readonly foreign: readonly string[];
}

interface IngressClassList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: { readonly controller: string };
  }[];
}

const RESOURCE = {
  alias: 'ingressclasses',
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  resource: 'ingressclasses',
  optional: false,
};

/** Reads IngressClasses for the webhook's matchConditions. The watch starts on first use: not every configuration may read them. */
export class IngressClasses {
  #watch: Reflector | undefined;

  constructor(
    private readonly client: ApiClient,
    private readonly log: Logger,
    private readonly onChange: () => void,
  ) {}

  /** Undefined if there is no controller or the classes cannot be read. Then no Ingress may bypass the webhook. */
  async ownership(controller: string | undefined, signal: AbortSignal): Promise<ClassOwnership | undefined> {
    if (controller === undefined) {
      await this.close();
      return undefined;
    }
    const { client, log, onChange } = this;
    const effect = 'Ingresses of other controllers do not bypass the webhook';
    const sink = { listed: onChange, changed: onChange };
    this.#watch ??= new Reflector({ client, log, sink, resource: RESOURCE, untilListed: effect });
    this.#watch.start();
    try {
      const path = `/apis/${RESOURCE.apiVersion}/${RESOURCE.resource}`;
      const { items } = await client.json<IngressClassList>({ path, signal });
      const names = (isOwn: boolean): string[] =>
        items
          .filter(({ spec }) => (spec.controller === controller) === isOwn)
          .map(({ metadata }) => metadata.name)
          .sort();
      return { controller, own: names(true), foreign: names(false) };
    } catch (error) {
      signal.throwIfAborted();
      log.warn({ problem: messageOf(error), effect }, 'cannot list IngressClasses');
      return undefined;
    }
  }

  async close(): Promise<void> {
    await this.#watch?.close();
    this.#watch = undefined;
  }
}
