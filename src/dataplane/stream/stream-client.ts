import { followObject } from '../../cluster/watch/follow-object.js';
import type { Reflector } from '../../cluster/watch/reflector.js';
import { orTimeout, unlessAborted } from '../../util/limited-signal.js';
import { messageOf } from '../../util/system-error.js';
import type { LocalCopy } from '../follow/local-copy.js';
import type { PublishedSecrets } from '../follow/secret-source.js';
import {
  accessSecret,
  type CredentialsSecret,
  credentialsText,
  parseAccess,
  type StreamAccess,
} from './credentials.js';
import { type EndpointTable, unpackEndpoints } from './endpoint-table.js';
import { ENDPOINTS_PATH } from './messages.js';
import type { KnownState, ServerConnection } from './server-connection.js';
import { ServerPool, type ServerPoolOptions } from './server-pool.js';

export interface StreamClientOptions extends PublishedSecrets, Pick<ServerPoolOptions, 'query' | 'report'> {
  /** Replaces the addresses that the leader publishes. */
  readonly servers: readonly string[] | undefined;
  readonly copy: LocalCopy | undefined;
  /** Has the state if a server has just sent it. */
  readonly onChange: (state?: KnownState) => void;
}

interface FetchedTable {
  readonly table: EndpointTable;
  readonly from: ServerConnection;
  readonly version: string | undefined;
  readonly askedAt: number;
  /** When that server last had this version. */
  currentAt: number;
}

/** While a newer table is on its way, the last one is used for this many intervals. */
const TABLE_INTERVALS = 3;

/** A follower's end of the stream. */
export class StreamClient {
  readonly pool: ServerPool;
  readonly #access: Reflector;
  #isAccessRead = false;
  #fetched: FetchedTable | undefined;
  readonly #fetching = new Set<ServerConnection>();

  constructor(private readonly options: StreamClientOptions) {
    const { client, namespace, secret, query, report, copy, onChange, log } = options;
    this.pool = new ServerPool({ query, report, onState: ({ state }) => onChange(state) });
    this.#access = followObject<CredentialsSecret>({
      client,
      log,
      untilListed: 'this follower may not find the servers',
      object: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets', name: accessSecret(secret), namespace },
      onObject: (object) => {
        const access = parseAccess(credentialsText(object));
        if (access !== undefined) copy?.saveAccess(access);
        this.#connect(access);
        this.#isAccessRead = true;
        onChange();
      },
    });
  }

  /** Whether it is known if a leader can be reached. */
  get isSettled(): boolean {
    return this.pool.leaders.length > 0 || (this.#isAccessRead && this.pool.isSettled);
  }

  start(): void {
    this.#connect(this.options.copy?.readAccess());
    this.#access.start();
  }

  /** The endpoints of a server with a live watch. They are fetched only while this is being called. */
  endpoints(): EndpointTable | undefined {
    const server = this.#endpointServer();
    if (server === undefined) return undefined;

    const now = performance.now();
    const fetched = this.#fetched;
    if (fetched?.from === server && fetched.version === server.state?.endpointsVersion) fetched.currentAt = now;
    else if (!this.#fetching.has(server)) void this.#fetchEndpoints(server);
    const isRecent = fetched !== undefined && now < fetched.currentAt + TABLE_INTERVALS * this.options.query.intervalMs;
    return isRecent ? fetched.table : undefined;
  }

  /** Fetches the endpoints, although the server may not have announced a change yet. Waits for at most one interval. */
  async refreshEndpoints(signal: AbortSignal): Promise<void> {
    const server = this.#endpointServer();
    if (server === undefined) return;
    const limit = orTimeout(signal, this.options.query.intervalMs);
    await unlessAborted(this.#fetchEndpoints(server), limit);
  }

  async close(): Promise<void> {
    await this.#access.close();
    this.pool.close();
  }

  #connect(access: StreamAccess | undefined): void {
    if (access) this.pool.configure({ tls: access.tls, addresses: [...(this.options.servers ?? access.addresses)] });
  }

  /** The server that saw a change last, because the watch of another may hang without its knowledge. */
  #endpointServer(): ServerConnection | undefined {
    const changedAt = ({ state }: ServerConnection): number => state?.endpointsChangedAt ?? 0;
    const live = this.pool.connected.filter(({ state }) => state?.endpointsVersion !== undefined);
    return live.sort((a, b) => changedAt(b) - changedAt(a))[0];
  }

  async #fetchEndpoints(from: ServerConnection): Promise<void> {
    const version = from.state?.endpointsVersion;
    const askedAt = performance.now();
    this.#fetching.add(from);
    try {
      const table = await unpackEndpoints(await from.get(ENDPOINTS_PATH));
      // A slow server's answer must not replace one that has overtaken it.
      const isOvertaken = this.#fetched !== undefined && this.#fetched.askedAt > askedAt;
      if (!isOvertaken) this.#fetched = { table, from, version, askedAt, currentAt: performance.now() };
      this.options.onChange();
    } catch (error) {
      this.options.log.debug({ problem: messageOf(error) }, 'cannot fetch the endpoints');
    } finally {
      this.#fetching.delete(from);
    }
  }
}
