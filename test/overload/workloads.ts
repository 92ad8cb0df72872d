// The traffic of the overload test. The numbers suit a proxy with 256 MiB.
import { setTimeout as delay } from 'node:timers/promises';
import { LARGE, readSlowly, STEP_MS, writeEndlessly } from './application.js';
import type { Call, Clients } from './clients.js';

type Workload = (clients: Clients) => unknown;

const times = (count: number, start: () => Promise<unknown>) => Promise.all(Array.from({ length: count }, start));

/** As a browser does, it replaces a connection that a reload has ended. */
function overHttp2(clients: Clients, ingress = 'web'): (call: Call) => Promise<void> {
  let session;
  return (call) => {
    if (!session || session.closed || session.destroyed) session = clients.http2(ingress);
    return clients.call({ ...call, ingress, session });
  };
}

function chatter(stream): void {
  const timer = setInterval(() => stream.writable && stream.write('\0\0\0\0\x01a'), 200).unref();
  stream.on('close', () => clearInterval(timer));
}

/** A transfer that is slower than its sender, and never stops. */
export const MOVING: Record<string, Workload> = {
  'moving downloads': (clients) => times(4, () => clients.call({ path: '/download', receive: readSlowly })),
  'moving uploads': (clients) => {
    const upload = { path: '/upload', method: 'PUT', send: writeEndlessly };
    return Promise.all([clients.call(upload), overHttp2(clients)(upload)]);
  },
};

/** Each holds a few percent of the proxy at most. */
export const ORDINARY: Record<string, Workload> = {
  ...MOVING,
  pages: (clients) => clients.repeat(2, () => clients.call({ path: '/' })),
  'queued requests': (clients) =>
    clients.repeat(1, () => times(100, () => clients.call({ path: '/slow', ingress: 'queue' })), 500),
  'slow authentication': (clients) => clients.repeat(20, () => clients.call({ path: '/', ingress: 'login' })),
  'long polls': (clients) => clients.repeat(100, () => clients.call({ path: '/poll' })),
  'event streams': (clients) => times(100, () => clients.call({ path: '/events' })),
  gRPC: (clients) => {
    const call = overHttp2(clients, 'grpc');
    const headers = { 'content-type': 'application/grpc', te: 'trailers' };
    return times(30, () => call({ path: '/chat', method: 'POST', headers, send: chatter }));
  },
  'idle connections': (clients) => times(150, () => clients.call({ path: '/', keepsAlive: true })),
  'file uploads': (clients) => {
    const send = (stream) => stream.end(LARGE.subarray(0, 1 << 20));
    clients.repeat(2, () => clients.call({ path: '/', method: 'PUT', session: clients.http2(), send }), 500);
  },
};

/** Starts a batch at every step. */
function flood(steps: number, startBatch: Workload, stepMs = STEP_MS): Workload {
  return async (clients) => {
    for (let step = 0; step < steps && clients.isRunning; step++) {
      void startBatch(clients);
      await delay(stepMs);
    }
  };
}

function hungStreams(clients: Clients, count: number, headers = {}): Promise<unknown> {
  const session = clients.http2();
  return times(count, () => clients.call({ path: '/hung', session, headers }));
}

/** Without protection, each would take more than all of the memory or all of the sockets. */
export const STALLS: Record<string, Workload> = {
  'uploads that nobody reads': flood(50, (clients) =>
    times(2, () => clients.call({ path: '/hung', method: 'PUT', session: clients.http2(), send: writeEndlessly })),
  ),
  'downloads that nobody reads': flood(80, (clients) =>
    times(15, () => clients.call({ path: '/download', receive: (body) => body.pause() })),
  ),
  'large requests without an answer': flood(100, (clients) =>
    hungStreams(clients, 60, { cookie: `login=${'x'.repeat(8_000)}` }),
  ),
  'many streams without an answer': flood(90, (clients) => hungStreams(clients, 100)),
};
