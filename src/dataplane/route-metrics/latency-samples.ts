import { createServer, type Socket } from 'node:net';
import { LATENCY_SAMPLE } from '../../config/shipped-contract.js';
import { listenOnSocket } from '../../util/unix-socket.js';

export type OnSample = (backend: string, seconds: number) => void;

const LENGTH = /(\d{1,5}) /y;
const MAX_LENGTH_PREFIX = 6;

/** Receives HAProxy's sampled log messages on a Unix socket. Returns a function that stops. Throws SocketPathError. */
export async function receiveLatencySamples(path: string, onSample: OnSample): Promise<() => void> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('close', () => sockets.delete(socket)).on('error', () => undefined));
    let rest = '';
    socket.setEncoding('latin1').on('data', (text: string) => {
      const unread = readSamples(rest + text, onSample);
      if (unread === undefined) socket.destroy();
      else rest = unread;
    });
  });
  await listenOnSocket(server, path);
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}

/** Reads messages that are framed by their length (RFC 6587). Returns the incomplete rest, or undefined for other text. */
export function readSamples(text: string, onSample: OnSample): string | undefined {
  for (let at = 0; ;) {
    LENGTH.lastIndex = at;
    const length = LENGTH.exec(text)?.[1];
    if (length === undefined) return text.length - at < MAX_LENGTH_PREFIX ? text.slice(at) : undefined;
    const [start, end] = [LENGTH.lastIndex, LENGTH.lastIndex + Number(length)];
    if (end > text.length) return text.slice(at);
    const [, backend, status, ms] = LATENCY_SAMPLE.exec(text.slice(start, end)) ?? [];
    // The duration of a WebSocket is no latency.
    if (backend !== undefined && status !== '101') onSample(backend, Number(ms) / 1000);
    at = end;
  }
}
