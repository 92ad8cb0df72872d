import { constants } from 'node:crypto';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import type { IncomingMessage, RequestListener, Server as HttpServer, ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { Server as HttpsServer } from 'node:https';
import { type AddressInfo, Server as TcpServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext, type SecureContextOptions } from 'node:tls';

import type { CertificatePair } from '../cluster/certificates/certificate-pair.js';
import { CallerGate, type ClientCheck } from './client-certificates.js';
import { ConnectionDelays } from './connection-delays.js';
import { handleConnectionErrors } from './connection-errors.js';
import type { HealthCheck, ReviewHandler } from './contract.js';
import { createDrain } from './drain.js';
import type { Drain } from './drain.js';
import { type AppOptions, createApp } from './http-app.js';

export interface ServerTimeouts {
  /** An idle connection is kept this long. */
  readonly keepAliveMs: number;
  readonly headersMs: number;
  /** From the first byte of a request to the last of its body. */
  readonly requestMs: number;
}

export interface ServerOptions extends Pick<AppOptions, 'live' | 'metrics' | 'log'> {
  /** Undefined means all addresses, including IPv6 if it is available. */
  readonly host: string | undefined;
  /** 0 takes a free port. */
  readonly port: number;
  /**
   * The plain port, which is already open. It gets the `ready` checks once HTTPS listens, and closes with this server.
   */
  readonly health: HealthServer;
  readonly tls: CertificatePair;
  /** If set, /validate requires a client certificate. Probes and siblings do not need one. */
  readonly clients?: ClientCheck | undefined;
  readonly maxBodyBytes: number;
  readonly review: ReviewHandler;
  /** As on the plain port, a check `shutdown` is added. */
  readonly ready: readonly HealthCheck[];
  /** How long `close` waits for requests in flight. */
  readonly drainMs: number;
  readonly timeouts?: ServerTimeouts;
}

export interface RunningServer {
  readonly port: number;
  readonly healthPort: number;
  /** Uses this pair for new handshakes. If it is invalid, throws and keeps the old one. */
  setTls(tls: CertificatePair): void;
  /** Like `setTls`, for the client CAs. Open connections close after their next response. */
  setClientCa(ca: string): void;
  /**
   * Stops accepting connections, waits for requests in flight, and closes every socket. Idempotent, and never rejects.
   */
  close(): Promise<void>;
}

/**
 * The API server reuses an idle connection for up to 90 s. The keep-alive must be longer, or a request could meet a
 * closing socket. Node needs headersTimeout <= requestTimeout, and counts idle time in neither.
 */
const TIMEOUTS: ServerTimeouts = { keepAliveMs: 125_000, headersMs: 20_000, requestMs: 30_000 };
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** The most that Linux allows by default. With Node's 511, the connections of a burst would wait for a repeated SYN. */
const LISTEN_BACKLOG = 4_096;
/** How long a client has to close its connection after `Drain.closeIdle`. */
const LINGER_MS = 100;

/** The plain HTTP port for probes and metrics. It opens before the HTTPS port, and some commands have only this one. */
export interface HealthServer {
  readonly healthPort: number;
  /** Its `shutdown` check is part of /readyz. */
  readonly drain: Drain;
  /** Replaces the checks of /readyz. */
  setReady(ready: readonly HealthCheck[]): void;
  /** Closes every socket. Idempotent. */
  close(): Promise<void>;
}

/**
 * Listens for HTTPS, and only then passes the readiness checks to the plain port, so that the replica is never Ready
 * before TLS works. Rejects if the port is in use, and the caller must then close the plain port.
 */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { health } = options;
  const { drain } = health;
  const main = createMainServer(options, drain);
  const port = await listen(main.server, options.host, options.port);
  health.setReady(options.ready);

  let closed: Promise<void> | undefined;
  return {
    port,
    healthPort: health.healthPort,
    setTls: (tls) => main.renew({ tls }),
    setClientCa: (clientCa) => main.renew({ clientCa }),
    close: () => (closed ??= closeBoth(main, health, options.drainMs)),
  };
}

/** Listens on the plain port, or on a free one for 0. Rejects if the port is in use. */
export async function startHealthServer(
  options: Probes &
    Pick<ServerOptions, 'host'> &
    Pick<AppOptions, 'occurrence' | 'facts'> & { readonly healthPort: number },
): Promise<HealthServer> {
  const drain = createDrain();
  let ready = [...options.ready, drain.check];
  const probes: AppOptions = {
    ...options,
    get ready() {
      return ready;
    },
  };
  const { server, sockets } = prepare(createHttpServer(timeoutOptions(TIMEOUTS)), createApp(probes), probes);
  const healthPort = await listen(server, options.host, options.healthPort);
  const close = async (): Promise<void> => {
    const ended = stopListening(server);
    destroyAll(sockets);
    await ended;
  };
  let closed: Promise<void> | undefined;
  return {
    healthPort,
    drain,
    setReady: (next) => void (ready = [...next, drain.check]),
    close: () => (closed ??= close()),
  };
}

interface Listener<S extends HttpServer> {
  readonly server: S;
  /** Every TCP connection. Node's own list omits those that are still in the handshake. */
  readonly sockets: ReadonlySet<Socket>;
}

type Probes = Pick<ServerOptions, 'live' | 'ready' | 'metrics' | 'log'>;

interface MainListener extends Listener<HttpsServer> {
  /** If the new values are invalid, throws and keeps the old ones. */
  renew(next: Partial<Secrets>): void;
}

function createMainServer(options: ServerOptions, drain: Drain): MainListener {
  const arrivals = new WeakMap<IncomingMessage, number>();
  const delays = new ConnectionDelays();
  const { clients } = options;
  const gate = clients === undefined ? undefined : new CallerGate(clients.names, HANDSHAKE_TIMEOUT_MS);
  const app = createApp({
    ...options,
    ready: [...options.ready, drain.check],
    validate: {
      review: options.review,
      // It may change with the configuration.
      get maxBodyBytes() {
        return options.maxBodyBytes;
      },
      receivedAt: (req) => arrivals.get(req) ?? performance.now(),
      ...(gate === undefined ? {} : { refusal: (req) => gate.refusal(req.socket) }),
    },
  });
  const onRequest = (req: IncomingMessage, res: ServerResponse): void => {
    // `Drain.closeIdle` has already told the client to send this request again.
    if (req.socket.writableEnded) return void req.resume();
    arrivals.set(req, performance.now() - delays.delayMs(req.socket));
    if (gate?.isStale(req.socket) === true) res.setHeader('Connection', 'close');
    drain.track(res);
    app(req, res);
  };
  let secrets: Secrets = { tls: options.tls, clientCa: clients?.ca };
  const server = createHttpsServer({
    ...contextOptions(secrets),
    ...timeoutOptions(options.timeouts ?? TIMEOUTS),
    handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    ALPNProtocols: ['http/1.1'],
    requestCert: gate !== undefined,
    rejectUnauthorized: false,
  });
  server.on('connection', (socket: Socket) => delays.accepted(socket));
  server.on('secureConnection', (socket) => {
    delays.secured(socket);
    gate?.connected(socket);
    drain.trackConnection(socket);
  });
  const renew = (next: Partial<Secrets>): void => {
    setContext(server, { ...secrets, ...next });
    secrets = { ...secrets, ...next };
    if (next.clientCa !== undefined) gate?.caChanged();
  };
  return { ...prepare(server, onRequest, options), renew };
}

/** Node emits `checkContinue` instead of `request` for `Expect: 100-continue`, which curl sends above 1 MiB. */
function prepare<S extends HttpServer>(server: S, onRequest: RequestListener, { metrics, log }: Probes): Listener<S> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });
  handleConnectionErrors(server, metrics, log);
  server.on('request', onRequest);
  server.on('checkContinue', onRequest);
  return { server, sockets };
}

function timeoutOptions({ keepAliveMs, headersMs, requestMs }: ServerTimeouts) {
  return {
    keepAliveTimeout: keepAliveMs,
    headersTimeout: headersMs,
    requestTimeout: requestMs,
    // Node checks for timeouts only at this interval. Its default of 30 s would double them.
    connectionsCheckingInterval: Math.min(1000, headersMs),
  };
}

interface Secrets {
  readonly tls: CertificatePair;
  readonly clientCa: string | undefined;
}

/**
 * Session tickets are off with client certificates, because a resumed session would keep the verdict of a replaced CA.
 */
function contextOptions({ tls: { cert, key }, clientCa }: Secrets): SecureContextOptions {
  const clients = clientCa === undefined ? {} : { ca: clientCa, secureOptions: constants.SSL_OP_NO_TICKET };
  return { cert, key, minVersion: 'TLSv1.2', ...clients };
}

function setContext(server: HttpsServer, secrets: Secrets): void {
  createSecureContext(contextOptions(secrets));
  server.setSecureContext(contextOptions(secrets));
}

async function listen(server: HttpServer, host: string | undefined, port: number): Promise<number> {
  await once(server.listen({ host, port, backlog: LISTEN_BACKLOG }), 'listening').catch(
    (cause: NodeJS.ErrnoException) => {
      const why = cause.code === 'EADDRINUSE' ? 'the port is in use' : cause.message;
      const message = `cannot listen on ${host ?? 'any address'} port ${port}: ${why}; nothing is served; choose another address or stop the process that uses it`;
      throw new Error(message, { cause });
    },
  );
  return (server.address() as AddressInfo).port;
}

/** The plain port stays open until the reviews have finished. */
async function closeBoth(main: Listener<HttpServer>, health: HealthServer, drainMs: number): Promise<void> {
  const { drain } = health;
  drain.start();
  const deadline = performance.now() + drainMs;
  const left = (): number => Math.max(0, deadline - performance.now());
  // The HTTP server's own `close` would destroy idle connections, on which a request may be arriving.
  const ended = new Promise((resolve) => TcpServer.prototype.close.call(main.server, resolve));
  await drain.settled(left());
  drain.closeIdle();
  await Promise.race([ended, sleep(Math.min(LINGER_MS, left()))]);
  destroyAll(main.sockets);
  await Promise.all([stopListening(main.server), health.close()]);
}

function stopListening(server: HttpServer): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

function destroyAll(sockets: ReadonlySet<Socket>): void {
  for (const socket of sockets) socket.destroy();
}
