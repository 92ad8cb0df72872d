import { connect, createServer, type Server, type Socket } from 'node:net';
import type { ObjectCache, V1EndpointSlice, V1Service } from '@kubernetes/client-node';
import type { NodeApi } from './node-api.js';
import { LOAD_BALANCER_PREFIX } from './network.js';

/** Assigns load balancer addresses, and forwards connections from each Service address to a ready endpoint. */
export class Services {
  readonly #listeners = new Map<string, readonly Server[]>();
  readonly #loadBalancers = new Map<string, string>();

  constructor(
    private readonly api: NodeApi,
    private readonly slices: ObjectCache<V1EndpointSlice>,
  ) {}

  async update(service: V1Service): Promise<void> {
    this.remove(service);
    const { uid = '' } = service.metadata ?? {};
    const { clusterIP = 'None', ports = [], type } = service.spec ?? {};
    if (clusterIP === 'None') return;
    const ip = type === 'LoadBalancer' ? this.#loadBalancer(uid) : undefined;
    const listeners = (ip === undefined ? [clusterIP] : [clusterIP, ip]).flatMap((address) =>
      ports.map(({ port, name = '' }) =>
        createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client, service, name)).listen(
          port,
          address,
        ),
      ),
    );
    this.#listeners.set(uid, listeners);
    if (ip !== undefined && service.status?.loadBalancer?.ingress === undefined)
      await this.api.patchStatus('services', service, { loadBalancer: { ingress: [{ ip }] } });
  }

  /** Established connections stay open. */
  remove({ metadata: { uid = '' } = {} }: V1Service): void {
    for (const listener of this.#listeners.get(uid) ?? []) listener.close();
    this.#listeners.delete(uid);
  }

  /** As in a cloud, a Service that is created again gets another address. */
  #loadBalancer(uid: string): string {
    const ip = this.#loadBalancers.get(uid) ?? `${LOAD_BALANCER_PREFIX}.${this.#loadBalancers.size + 1}`;
    this.#loadBalancers.set(uid, ip);
    return ip;
  }

  #forward(client: Socket, { metadata }: V1Service, portName: string): void {
    const targets = this.slices
      .list(metadata?.namespace)
      .filter((slice) => slice.metadata?.labels?.['kubernetes.io/service-name'] === metadata?.name)
      .flatMap(({ ports, endpoints }: Partial<V1EndpointSlice>) => {
        const port = ports?.find(({ name = '' }) => name === portName)?.port;
        const ready = endpoints?.filter(({ conditions }) => conditions?.ready !== false) ?? [];
        return port === undefined ? [] : ready.flatMap(({ addresses }) => addresses.map((host) => ({ host, port })));
      });
    const target = targets[Math.floor(Math.random() * targets.length)];
    if (target === undefined) return void client.resetAndDestroy();
    const backend = connect({ ...target, allowHalfOpen: true, noDelay: true });
    client.on('error', () => backend.destroy()).pipe(backend);
    backend.on('error', () => client.destroy()).pipe(client);
  }
}
