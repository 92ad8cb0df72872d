import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import type { EndpointSlice } from '../../cluster/client/endpoint-slices.js';
import { Reflector } from '../../cluster/watch/reflector.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { Notifier } from '../../util/notifier.js';
import { HEARTBEAT_MS, type HeartbeatDemand } from '../publish/heartbeat.js';

export interface StartingProxiesOptions {
  readonly client: ApiClient;
  readonly namespace: string;
  /** The Service of the followers, whose EndpointSlices include Pods that are not Ready. */
  readonly service: string;
  readonly log: Logger;
}

/**
 * Notices the proxies that have just appeared. They wait for a new heartbeat, and cannot ask for one, because they may write
 * nothing. Each counts for a limited time, so one that never becomes Ready causes no lasting load.
 */
export class StartingProxies implements HeartbeatDemand {
  readonly changed = new Notifier();
  /** For each EndpointSlice, when each of its starting Pods was first seen. */
  readonly #slices = new Map<string, ReadonlyMap<string, number>>();

  get isAwaited(): boolean {
    const times = [...this.#slices.values()].flatMap((pods) => [...pods.values()]);
    return times.some((seenAt) => performance.now() < seenAt + HEARTBEAT_MS);
  }

  /** `slice` is undefined if it was deleted. */
  observe(key: string, slice: EndpointSlice | undefined): void {
    const known = this.#slices.get(key);
    const pods = startingIn(slice);
    if (pods.length === 0) this.#slices.delete(key);
    else this.#slices.set(key, new Map(pods.map((pod) => [pod, known?.get(pod) ?? performance.now()])));
    if (pods.some((pod) => known?.has(pod) !== true)) this.changed.notify();
  }
}

function startingIn(slice: EndpointSlice | undefined): readonly string[] {
  return (slice?.endpoints ?? [])
    .filter(
      ({ conditions = {} }) => (conditions.serving ?? conditions.ready) === false && conditions.terminating !== true,
    )
    .map(({ targetRef, addresses }) => targetRef?.name ?? String(addresses));
}

/** Watches until the term ends. */
export function watchStartingProxies(options: StartingProxiesOptions, term: AbortSignal): HeartbeatDemand {
  const { client, namespace, service, log } = options;
  const proxies = new StartingProxies();
  const observe = (objects: readonly ObjectChange[]): void => {
    for (const { name, text } of objects)
      proxies.observe(name, text === undefined ? undefined : (JSON.parse(text) as EndpointSlice));
  };
  const reflector = new Reflector({
    client,
    log,
    untilListed: 'a new proxy waits up to five seconds for a heartbeat',
    resource: {
      alias: `endpointslices/${service}`,
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      resource: 'endpointslices',
      optional: false,
      namespace,
      labelSelector: `kubernetes.io/service-name=${service}`,
    },
    sink: { listed: (_alias, objects) => observe(objects), changed: observe },
  });
  if (!term.aborted) reflector.start();
  term.addEventListener('abort', () => void reflector.close(), { once: true });
  return proxies;
}
