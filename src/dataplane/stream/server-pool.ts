import { lookup } from 'node:dns/promises';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../util/system-error.js';
import { addressText, type HostAndPort, parseAddress } from './address.js';
import type { StreamAccess, StreamTls } from './credentials.js';
import { ServerConnection, type ServerConnectionOptions } from './server-connection.js';

export type ServerPoolOptions = Pick<ServerConnectionOptions, 'query' | 'report' | 'onState'>;

/** One address of the StreamAccess. A DNS name stands for all servers that it resolves to. */
interface Target extends HostAndPort {
  /** Kept while DNS fails. */
  resolved: readonly HostAndPort[];
  /** Infinite during a lookup. */
  resolvedAt: number;
  failure?: ServerConnection['failure'];
}

/** Intervals between two lookups of a name. A replaced server shows as a lost connection, which makes them frequent. */
const LOOKUP_INTERVALS = { connected: 30, searching: 3 };

/** Keeps a follower connected to every server. */
export class ServerPool {
  #tls: StreamTls | undefined;
  #targets = new Map<string, Target>();
  readonly #connections = new Map<string, ServerConnection>();
  readonly #timer: NodeJS.Timeout;

  constructor(private readonly options: ServerPoolOptions) {
    this.#timer = setInterval(() => this.#refresh(), options.query.intervalMs).unref();
  }

  get connected(): readonly ServerConnection[] {
    return [...this.#connections.values()].filter(({ state }) => state !== undefined);
  }

  /** Two, if one has not yet noticed the end of its term. */
  get leaders(): readonly ServerConnection[] {
    return this.connected.filter(({ state }) => state?.index !== undefined);
  }

  /** Whether every server has answered or failed once. */
  get isSettled(): boolean {
    const isResolved = [...this.#targets.values()].every(({ resolvedAt }) => Number.isFinite(resolvedAt));
    return isResolved && [...this.#connections.values()].every(({ state, failure }) => state ?? failure);
  }

  /** The names and addresses that have failed for at least this long, each with its cause. */
  unreachable(forMs = 0): readonly string[] {
    return [...this.#targets, ...this.#connections].flatMap(([address, { failure }]) =>
      failure !== undefined && performance.now() - failure.since >= forMs ? `${address} (${failure.cause})` : [],
    );
  }

  configure({ addresses, tls }: StreamAccess): void {
    if (!isDeepStrictEqual(tls, this.#tls)) this.#disconnect();
    this.#tls = tls;
    const before = this.#targets;
    this.#targets = new Map();
    for (const text of addresses) {
      const address = parseAddress(text);
      if (address) this.#targets.set(text, before.get(text) ?? { ...address, resolved: [], resolvedAt: -Infinity });
    }
    this.#refresh();
  }

  close(): void {
    clearInterval(this.#timer);
    this.#tls = undefined;
    this.#disconnect();
  }

  #disconnect(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #refresh(): void {
    const isSearching = this.leaders.length === 0 || this.unreachable().length > 0;
    const everyMs = this.options.query.intervalMs * LOOKUP_INTERVALS[isSearching ? 'searching' : 'connected'];
    for (const target of this.#targets.values()) {
      if (performance.now() >= target.resolvedAt + everyMs) void this.#resolve(target);
    }
    this.#connect();
  }

  async #resolve(target: Target): Promise<void> {
    target.resolvedAt = Infinity;
    try {
      const found = await lookup(target.host, { all: true });
      target.resolved = found.map(({ address }) => ({ host: address, port: target.port }));
      target.failure = undefined;
    } catch (error) {
      target.failure = { since: target.failure?.since ?? performance.now(), cause: messageOf(error) };
    }
    target.resolvedAt = performance.now();
    this.#connect();
  }

  /** A server that is no longer listed is kept for as long as it answers. */
  #connect(): void {
    const tls = this.#tls;
    if (tls === undefined) return;
    const addresses = [...this.#targets.values()].flatMap(({ resolved }) => resolved);
    const wanted = new Map(addresses.map((address) => [addressText(address), address]));
    for (const [key, connection] of this.#connections) {
      if (wanted.has(key) || connection.state !== undefined) continue;
      connection.close();
      this.#connections.delete(key);
    }
    for (const [key, address] of wanted) {
      if (!this.#connections.has(key))
        this.#connections.set(key, new ServerConnection({ ...this.options, address, tls }));
    }
  }
}
