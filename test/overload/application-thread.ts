// The HTTP and gRPC servers of one namespace. The thread posts their ports.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { parentPort } from 'node:worker_threads';
import { readSlowly, writeEndlessly } from './application.js';

const PATHS = {
  '/slow': (_, response) => delay(200).then(() => response.end('done')),
  '/poll': (_, response) => delay(2_000).then(() => response.end('news')),
  '/prompt': (request, response) => request.resume().on('end', () => delay(2_000).then(() => response.end('answer'))),
  '/events': (_, response) => {
    const timer = setInterval(() => response.write('data: 1\n\n'), 500).unref();
    response.setHeader('content-type', 'text/event-stream').on('close', () => clearInterval(timer));
  },
  '/download': (_, response) => writeEndlessly(response),
  '/upload': (request) => readSlowly(request),
  '/hung': () => undefined,
};

function answer(request, response): void {
  request.on('error', String);
  if (request.url in PATHS) PATHS[request.url](request, response);
  // Without a length, as most pages have.
  else request.resume().on('end', () => response.write('a page', () => response.end()));
}

function echo(request, response): void {
  response.setHeader('content-type', 'application/grpc');
  request.on('error', String).pipe(response);
}

/** The accept queue holds a flood, so that the kernel drops no connection. */
async function listen(server: Server): Promise<number> {
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: 4_096 }), 'listening');
  return (server.address() as AddressInfo).port;
}

parentPort?.postMessage({
  http: await listen(createServer({ requestTimeout: 0, keepAliveTimeout: 600_000 }, answer)),
  grpc: await listen(createHttp2Server(echo)),
});
