import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { closeAtEnd } from './cleanup.js';

export interface Listening {
  readonly port: number;
  close(): void;
}

/** Starts a server on a free loopback port. It closes with the test or block that started it. */
export async function startServer(
  server: Server & { closeAllConnections?(): void },
  address = '127.0.0.1',
): Promise<Listening> {
  await once(server.listen(0, address), 'listening');
  const close = closeAtEnd(() => {
    server.close();
    server.closeAllConnections?.();
  });
  return { port: (server.address() as AddressInfo).port, close };
}

/** The same for a test that needs only the port. */
export async function listen(server: Server): Promise<number> {
  return (await startServer(server)).port;
}
