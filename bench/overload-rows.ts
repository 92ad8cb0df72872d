import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, createServer } from 'node:http';
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { startHaproxy } from '../test/support/haproxy.js';
import { until } from '../test/support/until.js';
import { cpuMsOf } from './creation/process-usage.js';
import { cluster, type Manifest, placeOf, TEAM_SIZE } from './data.js';
import { failureOf, isServed, MEMORY_MIB, startSmallProxy } from './small-proxy.js';
import { atMost, reported, type Row } from './table.js';
import { rendered } from './throughput-rows.js';
import { HTTP_PORT, POD_PORT } from './tls/traffic.js';
import { uploadRows } from './upload-rows.js';

const STATUS_PORT = 8404;
/** What start-haproxy.sh derives from the small proxy's memory. */
const CLIENT_LIMIT = 6_144;
const BATCH = 100;
const HOLD_MS = 3_000;
const BODY = Buffer.alloc(4 << 20);
const CALLS = { concurrent: 50, each: 200, rounds: 3 };
const { host } = placeOf(0);
/** The first application of another namespace. */
const NEIGHBOR = TEAM_SIZE;

/** Why a request has failed, or undefined if it was served. */
type Outcome = string | undefined;

export async function overloadRows(): Promise<readonly Row[]> {
  return [...(await fullProxyRows()), ...(await uploadRows()), await ownConnectionRow()];
}

/**
 * Twice the limit of clients start a download and never read it. Then as many open an event stream, and as many
 * send nothing. Until those last ones come, a new client of another namespace asks for a page without a length.
 */
async function fullProxyRows(): Promise<Row[]> {
  const pods = createServer({ keepAliveTimeout: 600_000 }, ({ url }, response) => {
    if (url === '/v0/events') response.setHeader('content-type', 'text/event-stream').write(':\n');
    else if (url === '/v0/page') response.write('<html>', () => response.end('</html>'));
    else response.end(url === '/v0/large' ? BODY : '');
  });
  await once(pods.listen({ port: POD_PORT, host: '0.0.0.0', backlog: 4_096 }), 'listening');
  const proxy = startSmallProxy(rendered(cluster(NEIGHBOR + 1)));
  const connected = new Agent({ keepAlive: true, maxSockets: 1 });
  const clients: Socket[] = [];
  try {
    await until(() => isServed(HTTP_PORT, '/v0', connected), 60_000, 'HAProxy');
    const probes: Outcome[] = [];
    const requests: Outcome[] = [];
    const neighbors: Outcome[] = [];
    let open = 0;
    const sample = async (path: string | undefined): Promise<void> => {
      // Silent clients time out after 10 seconds, so the proxy need not be full at the end.
      if (path === undefined) open = Math.max(open, await openConnections());
      else neighbors.push(await failureOf(HTTP_PORT, '/v0/page', false, placeOf(NEIGHBOR).host));
      probes.push(await failureOf(STATUS_PORT, '/healthz', false));
      requests.push(await failureOf(HTTP_PORT, '/v0', connected));
    };
    for (const path of ['/v0/large', '/v0/events', undefined]) {
      for (let count = 1; count <= 2 * CLIENT_LIMIT; count++) {
        clients.push(slowClient(path));
        if (count % BATCH === 0) await sample(path);
      }
      for (const end = performance.now() + HOLD_MS; performance.now() < end; await setTimeout(500)) await sample(path);
    }
    if (!(open >= CLIENT_LIMIT)) throw new Error(`the proxy is not full: it had at most ${open} connections`);
    const share = proxy.peakShare();
    return [
      failureRow('overload-failed-probes', probes, 'probes', `at ${open} connections`),
      failureRow('overload-failed-requests', requests, 'requests', 'already connected'),
      failureRow('overload-failed-neighbor', neighbors, 'requests', 'on new connections'),
      atMost('overload-memory', share, 100, '% of limit', `processes and socket buffers, of ${MEMORY_MIB} MiB`),
    ];
  } finally {
    await proxy.stop();
    for (const client of clients) client.destroy();
    pods.close().closeAllConnections();
  }
}

async function openConnections(): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${STATUS_PORT}/metrics?scope=global`)).text();
  return Number(/^haproxy_process_current_connections (\d+)/m.exec(metrics)?.[1]);
}

function failureRow(name: string, outcomes: readonly Outcome[], unit: string, what: string): Row {
  const failures = outcomes.flatMap((failure, at) => (failure === undefined ? [] : `number ${at + 1}: ${failure}`));
  const note = [`of ${outcomes.length}, ${what}`, ...failures.slice(0, 3)].join('; ');
  return atMost(name, failures.length, 0, unit, note);
}

/** Reads the first bytes, so that it notices a refusal. */
function slowClient(path: string | undefined): Socket {
  const socket = connect(HTTP_PORT, '127.0.0.1').on('error', String);
  socket.once('data', (data) => (data.includes('HTTP/1.1 200') ? socket.pause() : socket.destroy()));
  if (path !== undefined) socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
  return socket;
}

/** HAProxy's CPU time for concurrent calls of one HTTP/2 client, with and without a server connection for each. */
async function ownConnectionRow(): Promise<Row> {
  const pods = createHttp2Server((_request, response) => void response.end('pong'));
  await once(pods.listen(POD_PORT, '0.0.0.0'), 'listening');
  const objects = cluster(1).map(withHttp2);
  const outputs = [{}, { 'tune.h2.be.max-concurrent-streams': 100 }].map((global) => rendered(objects, { global }));
  if (!readFileSync(join(outputs[0] ?? '', 'haproxy.cfg'), 'utf8').includes('proto h2')) throw new Error('no h2c');
  let own = 0;
  let shared = 0;
  for (let round = 0; round < CALLS.rounds; round++) {
    own += await cpuMsOfCalls(outputs[0] ?? '');
    shared += await cpuMsOfCalls(outputs[1] ?? '');
  }
  pods.close();
  const note = `${own} ms against ${shared} ms with shared connections, ${CALLS.concurrent} calls at once`;
  return reported('http2-own-connection-cpu', own / shared, 'x', note);
}

function withHttp2(object: Manifest): Manifest {
  if (object['kind'] !== 'Service') return object;
  const spec = object['spec'] as { ports: object[] };
  const ports = spec.ports.map((port) => ({ ...port, appProtocol: 'kubernetes.io/h2c' }));
  return { ...object, spec: { ...spec, ports } };
}

async function cpuMsOfCalls(output: string): Promise<number> {
  const haproxy = await startHaproxy(output);
  const client = connectHttp2(`http://127.0.0.1:${HTTP_PORT}`).on('error', String);
  try {
    const before = cpuMsOf([haproxy.pid]);
    const callInTurn = async (): Promise<void> => {
      for (let count = 0; count < CALLS.each; count++) {
        const call = client.request({ ':path': '/v0', ':authority': host }).resume();
        const [headers] = (await once(call, 'response')) as [Record<string, unknown>];
        if (headers[':status'] !== 200) throw new Error(`a call got ${String(headers[':status'])}`);
      }
    };
    await Promise.all(Array.from({ length: CALLS.concurrent }, callInTurn));
    return cpuMsOf([haproxy.pid]) - before;
  } finally {
    client.destroy();
    await haproxy.stop();
  }
}
