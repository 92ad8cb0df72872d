import { connect, createServer, type Server, type Socket } from 'node:net';
import type { ObjectCache, V1EndpointSlice, V1Service } from '@kubernetes/client-node';
import { AddressPool } from './address-pool.js';
import type { NodeApi } from './node-api.js';

/** Assigns load balancer addresses, and forwards connections from each Service address to a ready endpoint. */
export class Services {
  readonly #listeners = new Map<string, readonly Server[]>();
  readonly #pool = new AddressPool();

  constructor(
    private readonly api: NodeApi,
    private readonly slices: ObjectCache<V1EndpointSlice>,
  ) {}

  async update(service: V1Service): Promise<void> {
    const { uid = '' } = service.metadata ?? {};
    this.#close(uid);
    const { clusterIP = 'None', ports = [] } = service.spec ?? {};
    if (clusterIP === 'None') return;
    const previous = this.#pool.get(uid);
    const ip = this.#pool.assign(service);
    const tcpPorts = ports.filter(({ protocol }) => protocol === 'TCP');
    const listeners = (ip === undefined ? [clusterIP] : [clusterIP, ip]).flatMap((address) =>
      tcpPorts.map(({ port, name = '' }) =>
        createServer({ allowHalfOpen: true, noDelay: true }, (client) => this.#forward(client, service, name)).listen(
          port,
          address,
        ),
      ),
    );
    this.#listeners.set(uid, listeners);
    if (ip !== previous || (ip !== undefined && service.status?.loadBalancer?.ingress === undefined)) {
      const ingress = ip === undefined ? null : [{ ip }];
      await this.api.patchStatus('services', service, { loadBalancer: { ingress } });
    }
  }

  remove({ metadata: { uid = '' } = {} }: V1Service): void {
    this.#close(uid);
    this.#pool.release(uid);
  }

  /** Established connections stay open. */
  #close(uid: string): void {
    for (const listener of this.#listeners.get(uid) ?? []) listener.close();
    this.#listeners.delete(uid);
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
