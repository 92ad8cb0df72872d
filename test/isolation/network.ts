import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { createServer as createTcpServer, type Server as TcpServer, type Socket } from 'node:net';
import { systemErrorCode } from '../../src/util/system-error.js';
import type { Pair } from '../support/client-pairs.js';
import { type DnsServer, startDnsServer } from '../support/dns-server.js';

/** Above the ports of other tests, and below the ephemeral ones. */
export const PORTS = { http: 32_080, https: 32_443, status: 32_404, pod: 32_100, tlsPod: 32_101 } as const;
export const INTERNAL_PORTS = { http: 32_081, https: 32_444 } as const;
export const GATEWAY_PORTS = { min: 30_000, max: 31_999 } as const;

/** The zone of the proxy, and another one. */
export const ZONES = { own: 'zone-a', other: 'zone-b' } as const;

/** How long a connection that was open before a rollout may still reach the old Pods. */
export const DRAIN_MS = 10_000;

export interface Pod {
  /** `namespace/service#number`, which is also the body of its responses. */
  readonly name: string;
  readonly address: string;
}

/** A /16 of the loopback network with the Pods, the clients, the proxy and a DNS server. */
export class Network {
  readonly range: string;
  readonly proxy: string;
  readonly allowedClient: string;
  readonly excludedClient: string;
  /** A proxy in front of HAProxy, which passes the requests of both clients on. */
  readonly frontProxy: string;
  /** A client that no list names. */
  readonly stranger: string;
  /** A client that only the operator's default deny list names. */
  readonly outcast: string;
  /** The Pod that answers at each address. */
  readonly #pods = new Map<string, Pod>();
  /** Pods that have left their Service and still answer, oldest first. */
  readonly #draining = new Map<Pod, number>();
  /** Addresses that Pods of the hostile tenant have taken over. */
  readonly #reused: string[] = [];
  readonly #servers: Server[];
  readonly #tcpServers: TcpServer[] = [];
  #started = 0;

  private constructor(
    private readonly prefix: string,
    lock: Server,
    readonly dns: DnsServer,
  ) {
    this.range = `${prefix}.0.0/16`;
    this.proxy = `${prefix}.0.1`;
    this.allowedClient = `${prefix}.0.2`;
    this.excludedClient = `${prefix}.0.3`;
    this.frontProxy = `${prefix}.0.4`;
    this.stranger = `${prefix}.0.5`;
    this.outcast = `${prefix}.0.6`;
    this.#servers = [lock];
  }

  /** Takes a /16 that no other run uses. A listening socket is the lock. */
  static async open(): Promise<Network> {
    for (let attempt = 1; ; attempt++) {
      const prefix = `127.${randomInt(100, 250)}`;
      try {
        const lock = await listen(createServer(), PORTS.pod, `${prefix}.0.1`);
        return new Network(prefix, lock, await startDnsServer());
      } catch (error) {
        if (systemErrorCode(error) !== 'EADDRINUSE' || attempt === 50) throw error;
      }
    }
  }

  /** `service` is `namespace/name`. With `tls`, the Pod also answers HTTPS. */
  async startPod(service: string, tls?: Pair): Promise<Pod> {
    const address = (tls === undefined && this.#reused.length > 8 && this.#reused.shift()) || (await this.#listen(tls));
    return this.#place(service, address);
  }

  /** A Pod whose connections the caller answers and closes. */
  async startTcpPod(service: string, onConnection: (socket: Socket) => void): Promise<Pod> {
    const pod = this.#place(service, this.#nextAddress());
    const server = createTcpServer({ noDelay: true }, onConnection);
    this.#tcpServers.push(server);
    await once(server.listen(PORTS.pod, pod.address), 'listening');
    return pod;
  }

  /** The Pod has left its Service, and HAProxy runs that change. */
  retire(pod: Pod): void {
    this.#draining.set(pod, performance.now());
  }

  /** The names of the Service's Pods that were retired less than `DRAIN_MS` ago. */
  draining(service: string): string[] {
    const since = performance.now() - DRAIN_MS;
    return [...this.#draining].flatMap(([{ name }, at]) => (at > since && name.startsWith(`${service}#`) ? name : []));
  }

  /** Gives the address of each drained Pod to a Pod of the hostile tenant, and returns the newest of these addresses. */
  reuseAddresses(): readonly string[] {
    for (const [pod, at] of this.#draining) {
      if (performance.now() - at < DRAIN_MS) break;
      this.#draining.delete(pod);
      this.#reused.push(this.#place('evil/app', pod.address).address);
    }
    return this.#reused.slice(-2);
  }

  /** An address without a Pod. */
  unusedAddress(number: number): string {
    return `${this.prefix}.${200 + (Math.floor(number / 250) % 50)}.${1 + (number % 250)}`;
  }

  close(): void {
    this.dns.close();
    for (const server of this.#servers) server.close().closeAllConnections();
    for (const server of this.#tcpServers) server.close();
  }

  #place(service: string, address: string): Pod {
    const pod = { name: `${service}#${++this.#started}`, address };
    this.#pods.set(address, pod);
    return pod;
  }

  #nextAddress(): string {
    const number = this.#pods.size;
    return `${this.prefix}.${1 + Math.floor(number / 250)}.${1 + (number % 250)}`;
  }

  async #listen(tls: Pair | undefined): Promise<string> {
    const address = this.#nextAddress();
    const answer: RequestListener = (_, response) => response.end(this.#pods.get(address)?.name);
    this.#servers.push(await listen(createServer(answer), PORTS.pod, address));
    if (tls !== undefined) this.#servers.push(await listen(createTlsServer(tls, answer), PORTS.tlsPod, address));
    return address;
  }
}

async function listen(server: Server, port: number, address: string): Promise<Server> {
  // A Keep-Alive header would make clients close the idle connections that the test wants open.
  server.keepAliveTimeout = 0;
  await once(server.listen(port, address), 'listening');
  return server;
}
