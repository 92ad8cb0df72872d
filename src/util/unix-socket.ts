import { once } from 'node:events';
import { chmodSync, lstatSync, rmSync } from 'node:fs';
import { connect, type Server } from 'node:net';

/** The message names the socket, the problem and the fix. */
export class SocketPathError extends Error {
  override readonly name = 'SocketPathError';
  readonly code = 'USAGE';
}

/** The owner and the group may connect. The socket inherits its directory's group, which in a Pod is the fsGroup. */
const MODE = 0o660;
/** Linux limits a socket's path to 108 bytes, and Node silently truncates a longer one. */
const LONGEST_PATH = 107;

const SILENCE_MS = 500;

/**
 * Listens on a Unix socket, replacing a stale one. Returns a function that removes the socket. Throws SocketPathError.
 */
export async function listenOnSocket(server: Server, path: string): Promise<() => void> {
  if (Buffer.byteLength(path) > LONGEST_PATH)
    throw new SocketPathError(`the socket ${path} has a path of more than ${LONGEST_PATH} bytes: use a shorter one`);
  await removeAbandonedSocket(path);
  await once(server.listen(path), 'listening').catch(({ code }: NodeJS.ErrnoException) => {
    throw new SocketPathError(
      `cannot listen on the socket ${path} (${code}): its directory must exist and be writable`,
    );
  });
  chmodSync(path, MODE);
  const { ino } = lstatSync(path);
  return () => {
    if (lstatSync(path, { throwIfNoEntry: false })?.ino === ino) rmSync(path, { force: true });
  };
}

async function removeAbandonedSocket(path: string): Promise<void> {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return;
  if (!found.isSocket()) throw new SocketPathError(`${path} exists and is not a socket: use another path`);
  if (await answers(path))
    throw new SocketPathError(`another process serves the socket ${path}: stop it, or use another path`);
  rmSync(path, { force: true });
}

/**
 * Whether a process serves the socket. It sends a request, because under deploy/no-network.pl every connect seems to
 * succeed.
 */
function answers(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    const end = (answer: boolean) => (): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('error', end(false));
    // Any outcome other than an error, even silence, means that a process holds the connection.
    socket.once('data', end(true));
    socket.once('end', end(true));
    socket.setTimeout(SILENCE_MS, end(true));
    socket.once('connect', () => socket.write('GET /healthz HTTP/1.1\r\nHost: checker\r\n\r\n'));
  });
}
