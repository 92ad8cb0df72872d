// The Pods, the authentication service and the error pages. Each answers as the script of the exchange says.
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { type Listening, startServer } from '../../support/listen.js';
import { ERROR_SERVICE } from './hosts.js';
import { type Exchange, type HeaderLines, type Message, SERVICES } from './scripts.js';

export interface Received {
  readonly pod: number;
  readonly method: string | undefined;
  readonly url: string | undefined;
  readonly headers: HeaderLines;
  readonly body: Buffer;
}

const PODS_PER_SERVICE = 3;

export class Applications {
  readonly pods = new Map<string, number[]>();
  authentication = 0;
  readonly #servers: Listening[] = [];
  #exchange: Exchange | undefined;
  #received: Received | undefined;

  async start(): Promise<void> {
    for (const service of SERVICES) {
      const ports: number[] = [];
      for (let pod = 0; pod < PODS_PER_SERVICE; pod++) {
        const port = await this.#listen((exchange, request, response, body) => {
          this.#received = { pod, method: request.method, url: request.url, headers: request.rawHeaders, body };
          write(response, exchange.status, exchange.response);
        });
        ports.push(port);
      }
      this.pods.set(service, ports);
    }
    const pages = await this.#listen(({ page }, request, response) =>
      write(response, Number(request.headers['x-code']), page),
    );
    this.pods.set(ERROR_SERVICE, [pages]);
    this.authentication = await this.#listen(({ verdict, user }, request, response) => {
      // The client's credentials must reach this service, even if a snippet replaces them for the application.
      const token = `Bearer exchanged for ${request.headers.authorization ?? 'nothing'}`;
      const headers =
        user === undefined ? {} : { 'X-User': user, 'X-Email': `${user}@example.com`, Authorization: token };
      response.writeHead(verdict, headers).end();
    });
  }

  /** Follows the script of one exchange, and tells what a Pod has received. */
  async during<T>(exchange: Exchange, send: () => Promise<T>): Promise<{ reply: T; received: Received | undefined }> {
    this.#exchange = exchange;
    this.#received = undefined;
    const reply = await send();
    return { reply, received: this.#received };
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  async #listen(
    answer: (exchange: Exchange, request: IncomingMessage, response: ServerResponse, body: Buffer) => void,
  ): Promise<number> {
    const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      buffer(request).then(
        (body) => this.#exchange && answer(this.#exchange, request, response, body),
        () => response.destroy(),
      );
    });
    const listening = await startServer(server);
    this.#servers.push(listening);
    return listening.port;
  }
}

function write(response: ServerResponse, status: number, { headers, body, isChunked }: Message): void {
  const hasLength = !isChunked && status !== 204 && status !== 304;
  response.writeHead(status, [...headers, ...(hasLength ? ['Content-Length', String(body.length)] : [])]);
  if (body.length > 1) response.write(body.subarray(0, 1));
  response.end(body.length > 1 ? body.subarray(1) : body);
}
