// Pods that speak HTTP/1.1 and HTTP/2, with and without TLS, and report everything that they receive.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import * as http2 from 'node:http2';
import type { Socket } from 'node:net';
import type { Pair } from '../../support/client-pairs.js';
import type { Network } from '../network.js';
import { times } from '../objects.js';
import type { Header } from './connection.js';

export interface Arrival {
  readonly path: string;
  /** With names in lower case. */
  readonly headers: readonly Header[];
}

export interface Observer {
  readonly name: string;
  readonly isAuthService: boolean;
  onRequest(arrival: Arrival): void;
  /** A connection began with something other than TLS or HTTP. */
  onOtherData(data: Buffer): void;
}

const TLS_HANDSHAKE = 0x16;

export class Pods {
  /** By `connectionOf`. */
  readonly #observers = new Map<string, Observer>();
  readonly #sockets = new Set<Socket>();
  readonly #servers;

  constructor(
    private readonly network: Network,
    pair: Pair,
  ) {
    const answer = this.#answer.bind(this);
    const options = { maxHeaderSize: 131_072, keepAliveTimeout: 0 };
    this.#servers = {
      http1: createServer(options, answer),
      http2: http2.createServer(answer),
      tls: Object.assign(http2.createSecureServer({ ...pair, allowHTTP1: true }, answer), options),
    };
  }

  /** Returns a new address. `choose` gives the Pod for each connection: always the same, or as kube-proxy does. */
  async start(name: string, choose: () => Observer): Promise<string> {
    const { address } = await this.network.startTcpPod(name, (socket) => this.#accept(socket, choose()));
    return address;
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket, observer: Observer): void {
    this.#sockets.add(socket);
    this.#observers.set(connectionOf(socket), observer);
    socket.on('error', () => socket.destroy()).once('close', () => this.#sockets.delete(socket));
    socket.once('data', (data) => {
      const method = /^(GET|POST|OPTIONS|PRI) /.exec(data.toString('latin1', 0, 8))?.[1];
      if (method === undefined && data[0] !== TLS_HANDSHAKE) {
        observer.onOtherData(data);
        return void socket.destroy();
      }
      socket.pause().unshift(data);
      const protocol = method === undefined ? 'tls' : method === 'PRI' ? 'http2' : 'http1';
      this.#servers[protocol].emit('connection', socket);
      if (protocol === 'http1') socket.resume();
    });
  }

  #answer(
    { socket, url = '', rawHeaders, headers }: IncomingMessage | http2.Http2ServerRequest,
    response: ServerResponse | http2.Http2ServerResponse,
  ): void {
    const observer = this.#observers.get(connectionOf(socket));
    if (observer === undefined) return void response.destroy();
    // HAProxy's probes for `health-check-path`. No client asks for this path.
    if (url === '/healthz') return void response.end();
    const all = times(rawHeaders.length / 2, (at): Header => [
      `${rawHeaders[2 * at]}`.toLowerCase(),
      `${rawHeaders[2 * at + 1]}`,
    ]);
    observer.onRequest({ path: url, headers: all.filter(([name]) => !name.startsWith(':')) });
    if (observer.isAuthService) {
      // It never sets X-Groups, so a client's copy would have nothing to compete with.
      response.statusCode = headers['x-token'] === 'valid' ? 200 : 401;
      response.setHeader('x-user', 'alice');
    } else {
      response.statusCode = Number(headers['x-status'] ?? 200);
      response.setHeader('x-pod', observer.name);
    }
    response.setHeader('content-length', 0);
    response.end();
  }
}

function connectionOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
