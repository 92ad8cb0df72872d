// Limits the servers that the Runtime API adds. Removals have no limit, because a reload can fail, and a withdrawn address can
// become another tenant's.
import { namespaceOfBackend } from '../../config/shipped-contract.js';
import { optionsOf, type Server } from './backend.js';
import { type Command, ReloadRequired } from './command.js';

/** For one namespace in one update. Each server takes up to three commands, for which all other changes wait. */
const MAX_ADDED_SERVERS = 1_000;

/** Counts the servers that one update adds. */
export class ServerQuota {
  readonly #added = new Map<string, number>();

  /** Throws ReloadRequired, and counts nothing, if the commands exceed what the backend's namespace has left. */
  take(backend: string, commands: readonly Command[]): void {
    const namespace = namespaceOfBackend(backend);
    const servers = commands.filter(({ verb }) => verb === 'add server').length;
    const total = (this.#added.get(namespace) ?? 0) + servers;
    if (total > MAX_ADDED_SERVERS) {
      const reason = `the namespace of backend ${backend} adds more than ${MAX_ADDED_SERVERS} servers at once`;
      throw new ReloadRequired('server', reason);
    }
    this.#added.set(namespace, total);
  }
}

/**
 * HAProxy reserves a socket for the health check of each server that it loads, but none for a server that is added later.
 * Those checks take the sockets of connections, and a worker that has none left crashes at the next command.
 *
 * The shipped configuration keeps a quarter of `maxconn` free, with two sockets for each connection. Checks get half of them.
 */
export function spareCheckSockets(maxconn: number): number {
  return Math.floor(maxconn / 4);
}

export function checkSocketsOf(servers: ReadonlyMap<string, Server>): number {
  return [...servers.values()].filter((server) => optionsOf(server)?.has('check')).length;
}
