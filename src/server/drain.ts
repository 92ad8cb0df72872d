import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

import type { HealthCheck } from './contract.js';

/** Tracks the requests in flight, and whether the server is shutting down. */
export interface Drain {
  /** Tracks a response until it finishes or its connection closes. */
  track(res: ServerResponse): void;
  /** Tracks a connection that can carry requests, until it closes. */
  trackConnection(socket: Socket): void;
  /** Ends each connection that has no request in flight. A request that is just arriving on it is told to retry. */
  closeIdle(): void;
  /** While it is off, each connection ends after its response. Turning it off also closes the idle ones. */
  setKeepAlive(keepsAlive: boolean): void;
  /** Fails the readiness check, and adds `Connection: close` to every response whose headers are not sent yet. */
  start(): void;
  /** Resolves when no request is in flight, or after `ms`. */
  settled(ms: number): Promise<void>;
  /** It has the same name as the kube-apiserver's check. */
  readonly check: HealthCheck;
}

/**
 * HTTP/1.1 cannot close an idle connection safely: the client may just have sent a request, and the API server does not
 * repeat a POST after EOF. It does repeat one after this response, on another connection. An idle client discards it.
 */
const RETRY_RESPONSE =
  'HTTP/1.1 503 Service Unavailable\r\nRetry-After: 0\r\nConnection: close\r\nContent-Length: 0\r\n\r\n';

export function createDrain(): Drain {
  const connections = new Set<Socket>();
  const open = new Set<ServerResponse>();
  const waiting = new Set<() => void>();
  let draining = false;
  let keepsAlive = true;

  const untrack = (res: ServerResponse): void => {
    open.delete(res);
    if (open.size === 0) for (const wake of [...waiting]) wake();
  };
  const closeIdle = (): void => {
    const busy = new Set([...open].map((res) => res.req.socket));
    for (const socket of connections) if (socket.writable && !busy.has(socket)) socket.end(RETRY_RESPONSE);
  };
  return {
    track(res) {
      open.add(res);
      res.once('close', () => untrack(res));
      if (draining || !keepsAlive) closeAfter(res);
    },
    trackConnection(socket) {
      connections.add(socket);
      socket.once('close', () => connections.delete(socket));
    },
    closeIdle,
    setKeepAlive(next) {
      keepsAlive = next;
      if (keepsAlive) return;
      for (const res of open) closeAfter(res);
      closeIdle();
    },
    start() {
      draining = true;
      for (const res of open) closeAfter(res);
    },
    settled(ms) {
      return open.size === 0 ? Promise.resolve() : waitFor(waiting, ms);
    },
    check: {
      name: 'shutdown',
      check: () => (draining ? { ok: false, reason: 'the process is shutting down' } : { ok: true }),
    },
  };
}

function waitFor(waiting: Set<() => void>, ms: number): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      clearTimeout(timer);
      waiting.delete(wake);
      resolve();
    };
    const timer = setTimeout(wake, ms);
    waiting.add(wake);
  });
}

function closeAfter(res: ServerResponse): void {
  if (!res.headersSent) res.setHeader('Connection', 'close');
}
