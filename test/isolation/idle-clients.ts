import { Agent } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import { type Site, urlOf } from './model.js';
import { DRAIN_MS } from './network.js';
import type { Connections, Traffic } from './traffic.js';

interface IdleClient extends Connections {
  readonly url: string;
  readonly due: number;
}

/**
 * Clients whose connections stay idle across a reload. After `DRAIN_MS`, they must get what a new connection gets. Later
 * histories run in the meantime.
 */
export class IdleClients {
  #clients: IdleClient[] = [];

  constructor(private readonly traffic: Traffic) {}

  get size(): number {
    return this.#clients.length;
  }

  /** Connects to every site, and then runs `action`, which must cause a reload. */
  async add(sites: readonly Site[], origin: string, action: () => Promise<void>): Promise<void> {
    const clients = [];
    for (const site of sites) {
      const agent = (): Agent => new (site.certificates ? TlsAgent : Agent)({ keepAlive: true });
      const client = { url: urlOf(site), allowed: agent(), excluded: agent(), how: ` on a connection from ${origin}` };
      await this.traffic.check(site, client);
      await this.traffic.get(site, 'excluded', client.excluded);
      clients.push(client);
    }
    await action();
    this.#clients.push(...clients.map((client) => ({ ...client, due: performance.now() + DRAIN_MS })));
  }

  /** Checks and drops the clients that are due, or whose connections HAProxy has closed. Returns their number. */
  async check(sites: readonly Site[]): Promise<number> {
    const isOpen = (agent: Agent): boolean => Object.keys(agent.freeSockets).length > 0;
    const now = performance.now();
    const ready = this.#clients.filter(({ due, allowed, excluded }) => due <= now || ![allowed, excluded].some(isOpen));
    for (const client of ready) {
      const site = sites.find((one) => urlOf(one) === client.url);
      if (site !== undefined) await this.traffic.check(site, client);
      disconnect(client);
    }
    this.#clients = this.#clients.filter((client) => !ready.includes(client));
    return ready.length;
  }

  close(): void {
    this.#clients.splice(0).forEach(disconnect);
  }
}

function disconnect({ allowed, excluded }: Connections): void {
  allowed.destroy();
  excluded.destroy();
}
