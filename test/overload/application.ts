import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { closeAtEnd } from '../support/cleanup.js';

export const LARGE = Buffer.alloc(16 << 20);
export const STEP_MS = 50;

/** Reads about a megabyte a second, which is less than the sender offers. */
export function readSlowly(stream): void {
  const timer = setInterval(() => stream.read(Math.min(stream.readableLength, 64 << 10) || undefined), STEP_MS).unref();
  stream.on('close', () => clearInterval(timer));
}

/** Writes until the stream closes, as fast as its receiver takes it. */
export function writeEndlessly(stream): void {
  const write = () => stream.write(LARGE.subarray(0, 256 << 10));
  stream.on('drain', write);
  write();
}

const PATHS = {
  '/slow': (_, response) => delay(200).then(() => response.end('done')),
  '/poll': (_, response) => delay(2_000).then(() => response.end('news')),
  '/events': (_, response) => {
    const timer = setInterval(() => response.write('data: 1\n\n'), 500).unref();
    response.setHeader('content-type', 'text/event-stream').on('close', () => clearInterval(timer));
  },
  '/download': (_, response) => writeEndlessly(response),
  '/upload': (request) => readSlowly(request),
  '/hung': () => undefined,
};

export function answer(request, response): void {
  request.on('error', String);
  if (request.url in PATHS) PATHS[request.url](request, response);
  // Without a length, as most pages have.
  else request.resume().on('end', () => response.write('a page', () => response.end()));
}

export function echo(request, response): void {
  response.setHeader('content-type', 'application/grpc');
  request.on('error', String).pipe(response);
}

/** Its accept queue holds a flood, so that a request never waits there. */
export async function startApplication(server: Server): Promise<number> {
  const sockets = new Set<{ destroy(): void }>();
  server.on('connection', (socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: 4_096 }), 'listening');
  closeAtEnd(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}
