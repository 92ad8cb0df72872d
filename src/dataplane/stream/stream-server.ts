import { once } from 'node:events';
import { createSecureServer, type Http2SecureServer, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import { messageOf } from '../../util/system-error.js';
import type { FollowerIdentity, FollowerReport } from '../follow/followers.js';
import type { StreamTls } from './credentials.js';
import type { EndpointIndex } from './endpoint-table.js';
import { FollowerWatch } from './follower-watch.js';
import { HandshakeLimit } from './handshake-limit.js';
import { ENDPOINTS_PATH, MAX_BASES, PART_PATH, type ServerState, WATCH_PATH, watchQuerySchema } from './messages.js';

export interface StreamServerOptions {
  readonly publication: () => ServerState['publication'];
  readonly part: (digest: string, bases: readonly string[]) => Promise<Buffer | undefined>;
  /** Undefined unless the watch of EndpointSlices is live. */
  readonly endpoints: () => Pick<EndpointIndex, 'version' | 'packed'> | undefined;
  /** A follower has connected or reports something new. */
  readonly onReport: () => void;
  readonly onLeft: () => void;
  readonly log: Pick<Logger, 'debug' | 'warn'>;
}

const MAX_CONCURRENT_REQUESTS = 32;
/** In MiB: the largest part for each of those requests. */
const MAX_SESSION_MEMORY = 32;

/** Serves publications and endpoints to followers that have a client certificate. */
export class StreamServer {
  readonly #listener = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => this.#accept(socket));
  readonly #handshakes = new HandshakeLimit();
  readonly #sockets = new Set<Socket>();
  readonly #watches = new Set<FollowerWatch>();
  /** The newest watch of each follower, by its Pod's name and by its address with the health port. */
  readonly #byFollower = new Map<string | undefined, FollowerWatch>();
  #secure: { readonly tls: StreamTls; readonly server: Http2SecureServer } | undefined;

  constructor(private readonly options: StreamServerOptions) {}

  get hasFollowers(): boolean {
    return this.#watches.size > 0;
  }

  /** Of the connected followers. One without a Pod name has its address. */
  get reports(): readonly (FollowerReport & { readonly name: string })[] {
    const newest = new Set(this.#byFollower.values());
    return [...newest].map(({ query, address, report }) => ({ ...report, name: query.pod || String(address) }));
  }

  /** Returns the port. Connections are closed until there are credentials. */
  async listen(port: number, host: string | undefined): Promise<number> {
    await once(this.#listener.listen(port, host), 'listening');
    this.#listener.on('error', (error) => this.options.log.warn({ problem: error.message }, 'cannot accept a proxy'));
    return (this.#listener.address() as AddressInfo).port;
  }

  /** New credentials end all connections, so that none outlives the trust in its certificate. */
  setTls(tls: StreamTls): void {
    if (isDeepStrictEqual(tls, this.#secure?.tls)) return;
    const server = createSecureServer({
      ...tls,
      requestCert: true,
      rejectUnauthorized: true,
      minVersion: 'TLSv1.3',
      maxSessionMemory: MAX_SESSION_MEMORY,
      settings: { maxConcurrentStreams: MAX_CONCURRENT_REQUESTS },
    });
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.on('error', () => undefined);
      this.#answer(stream, headers[':path'] ?? '').catch((error: unknown) => {
        this.options.log.debug({ problem: messageOf(error) }, 'request of a proxy ended');
        stream.destroy();
      });
    });
    this.#secure = { tls, server };
    this.#disconnect();
  }

  /** Tells all followers of a new publication, or of withdrawals from it. */
  announce(): void {
    for (const watch of this.#watches) watch.send();
  }

  /** Undefined unless that follower is connected. */
  reportOf({ name, address, port }: FollowerIdentity): FollowerReport | undefined {
    return (this.#byFollower.get(name) ?? this.#byFollower.get(`${address} ${port}`))?.report;
  }

  close(): void {
    this.#listener.close();
    this.#disconnect();
  }

  #disconnect(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket): void {
    socket.on('error', () => undefined);
    if (this.#secure === undefined || !this.#handshakes.admit(socket)) return void socket.destroy();
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    this.#secure.server.emit('connection', socket);
  }

  async #answer(stream: ServerHttp2Stream, target: string): Promise<void> {
    const [path = '', query] = target.split('?');
    if (path === WATCH_PATH) return this.#watch(stream, new URLSearchParams(query));
    const body = await this.#bodyAt(path, new URLSearchParams(query));
    stream.respond({ ':status': body === undefined ? 404 : 200, 'content-type': 'application/octet-stream' });
    stream.end(body);
  }

  async #bodyAt(path: string, query: URLSearchParams): Promise<Buffer | undefined> {
    if (path === ENDPOINTS_PATH) return this.options.endpoints()?.packed();
    if (!path.startsWith(PART_PATH)) return undefined;
    const bases = query.getAll('base');
    return this.options.part(path.slice(PART_PATH.length), bases.length > MAX_BASES ? [] : bases);
  }

  async #watch(stream: ServerHttp2Stream, query: URLSearchParams): Promise<void> {
    const { publication, endpoints, onReport, onLeft } = this.options;
    const state = (): ServerState => ({ publication: publication(), endpointsVersion: endpoints()?.version() });
    const watch = new FollowerWatch(stream, watchQuerySchema.parse(Object.fromEntries(query)), state);
    // From here on, the watch closes the connection if it falls silent.
    if (stream.session !== undefined) this.#handshakes.authenticated(stream.session.socket);
    const keys = [watch.query.pod, `${watch.address} ${watch.query.healthPort}`];
    for (const key of keys) this.#byFollower.set(key, watch);
    this.#watches.add(watch);
    try {
      await watch.run(onReport);
    } finally {
      this.#watches.delete(watch);
      for (const key of keys) if (this.#byFollower.get(key) === watch) this.#byFollower.delete(key);
      onLeft();
    }
  }
}
