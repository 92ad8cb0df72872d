import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type ClientRequest, createServer, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { Agent, get } from 'node:https';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { connect } from 'node:tls';
import { placeOf } from '../data.js';

export const HTTP_PORT = 8000;
export const HTTPS_PORT = 8443;
export const POD_PORT = 8080;
/** RFC 6455, section 1.3. */
const WEBSOCKET_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
const agent = new Agent({ keepAlive: true });

/** Answers for every Pod in this network namespace, with the address that was dialed. */
export async function startPods(): Promise<void> {
  const server = createServer({ keepAliveTimeout: 600_000 }, (request, response) =>
    response.end(request.socket.localAddress),
  );
  server.on('upgrade', ({ headers }, socket) => {
    const accept = createHash('sha1').update(`${headers['sec-websocket-key']}${WEBSOCKET_GUID}`).digest('base64');
    socket.on('error', () => socket.destroy());
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
    );
  });
  await once(server.listen(POD_PORT, '0.0.0.0'), 'listening');
}

/** The address of the Pod that answered a request to this application, or undefined if the request failed. */
export async function answeringPod(number: number): Promise<string | undefined> {
  try {
    const [response] = (await once(send(number), 'response')) as [IncomingMessage];
    const body = await text(response);
    return response.statusCode === 200 ? body : undefined;
  } catch {
    return undefined;
  }
}

export async function openWebSocket(number: number): Promise<Socket> {
  const key = randomBytes(16).toString('base64');
  const request = send(number, {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-key': key,
    'sec-websocket-version': '13',
  });
  const [, socket] = (await once(request, 'upgrade', { signal: AbortSignal.timeout(10_000) })) as [unknown, Socket];
  return socket.on('error', () => socket.destroy()).resume();
}

export async function servedSerialNumber(number: number): Promise<string> {
  const socket = connect(tlsOptions(number));
  await once(socket, 'secureConnect');
  const { serialNumber } = socket.getPeerCertificate();
  socket.destroy();
  return serialNumber;
}

/** Sends requests to the applications, one client each, until the signal aborts. */
export async function sendTraffic(
  numbers: readonly number[],
  signal: AbortSignal,
  succeeds = async (number: number): Promise<boolean> => (await answeringPod(number)) !== undefined,
): Promise<{ sent: number; failed: number }> {
  const counts = { sent: 0, failed: 0 };
  const client = async (number: number): Promise<void> => {
    for (; !signal.aborted; await setTimeout(20)) {
      counts.sent++;
      if (!(await succeeds(number))) counts.failed++;
    }
  };
  await Promise.all(numbers.map(client));
  return counts;
}

function send(number: number, headers: OutgoingHttpHeaders = {}): ClientRequest {
  return get({ ...tlsOptions(number), agent, path: '/v0', headers: { host: placeOf(number).host, ...headers } });
}

function tlsOptions(number: number): { host: string; port: number; servername: string; rejectUnauthorized: boolean } {
  return { host: '127.0.0.1', port: HTTPS_PORT, servername: placeOf(number).host, rejectUnauthorized: false };
}
