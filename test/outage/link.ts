import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { NODE_IP } from '../e2e/setup/node/network.js';
import { until } from '../support/until.js';

/**
 * `dropped`: connections are reset. `hung`: nothing passes until the repair. `silent`: the same, but new connections work, as
 * behind a load balancer with one hung backend. `slow`: everything after the TLS handshake is delayed.
 */
export const LINK_MODES = ['dropped', 'hung', 'silent', 'slow'] as const;
export type LinkMode = (typeof LINK_MODES)[number];

interface Connection {
  readonly client: Socket;
  isSilent: boolean;
  /** The first is the ClientHello. */
  clientChunks: number;
}

/** A TCP relay that can fail. */
export class Link {
  readonly #server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => this.#accept(client));
  readonly #connections = new Set<Connection>();
  readonly #modes = new Set<LinkMode>();

  private constructor(
    private readonly upstream: { readonly host: string; readonly port: number },
    private readonly slowMs: number,
  ) {}

  static async open(host: string, port: number, slowMs: number): Promise<Link> {
    const link = new Link({ host, port }, slowMs);
    await once(link.#server.listen(0, NODE_IP), 'listening');
    return link;
  }

  get address(): string {
    return `${NODE_IP}:${(this.#server.address() as AddressInfo).port}`;
  }

  fail(mode: LinkMode): void {
    this.#modes.add(mode);
    if (mode === 'dropped') this.reset();
    if (mode !== 'silent') return;
    for (const connection of this.#connections) connection.isSilent = true;
  }

  /** Ends the open connections. */
  reset(): void {
    for (const { client } of this.#connections) client.resetAndDestroy();
  }

  /** What was held back arrives late, as after TCP's retransmissions. */
  repair(): void {
    this.#modes.clear();
    for (const connection of this.#connections) connection.isSilent = false;
  }

  #accept(client: Socket): void {
    if (this.#modes.has('dropped')) return void client.resetAndDestroy();
    const connection: Connection = { client, isSilent: false, clientChunks: 0 };
    this.#connections.add(connection);
    client.on('data', () => connection.clientChunks++);
    client.on('close', () => this.#connections.delete(connection));
    const upstream = connect({ ...this.upstream, noDelay: true, allowHalfOpen: true });
    this.#forward(client, upstream, connection);
    this.#forward(upstream, client, connection);
  }

  #forward(from: Socket, to: Socket, connection: Connection): void {
    let queue = Promise.resolve();
    const enqueue = (deliver: () => void): void => {
      const isSlow = this.#modes.has('slow') && connection.clientChunks > 1;
      const due = isSlow ? delay(this.slowMs / 2) : undefined;
      queue = queue.then(async () => {
        await due;
        await until(() => !connection.isSilent && !this.#modes.has('hung'));
        deliver();
      });
    };
    from.on('error', () => undefined);
    from.on('data', (chunk) => enqueue(() => to.write(chunk)));
    for (const event of ['end', 'close']) from.on(event, () => enqueue(() => to.destroySoon()));
  }
}
