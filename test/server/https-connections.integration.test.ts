import { once } from 'node:events';
import { Agent } from 'node:https';
import { connect } from 'node:net';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { request } from 'undici';

import { startHealthServer, startServer } from '../../src/server/https-server.js';
import {
  freshCertificate,
  metricLines,
  openTls,
  readAll,
  recordingLog,
  REPLY,
  send,
  startTestServer,
  until,
} from './running-server.js';
import type { TestServer } from './running-server.js';

let running: TestServer;

beforeEach(async () => {
  running = await startTestServer();
});
afterEach(() => running.server.close());

/** Ends the server of beforeEach and takes its place. */
async function replaceServer(changes: Parameters<typeof startTestServer>[0]): Promise<void> {
  await running.server.close();
  running = await startTestServer(changes);
}

describe('TLS', () => {
  it('speaks HTTP/1.1 to a client that offers h2 as well (B12)', async () => {
    const socket = openTls(running, { ALPNProtocols: ['h2', 'http/1.1'] });
    await once(socket, 'secureConnect');
    expect(socket.alpnProtocol).toBe('http/1.1');
    socket.destroy();
  });

  it('refuses a client that offers h2 alone (B12)', async () => {
    const [error] = await once(openTls(running, { ALPNProtocols: ['h2'] }), 'error').catch((cause) => [cause]);
    expect(error).toMatchObject({ code: 'ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL' });
  });

  it('counts a plain HTTP request, and a client that goes away in the handshake, as TLS errors', async () => {
    const plain = connect(running.server.port, '127.0.0.1');
    plain.write('GET /livez HTTP/1.1\r\nHost: x\r\n\r\n');
    await readAll(plain);
    const silent = connect(running.server.port, '127.0.0.1');
    await once(silent, 'connect');
    silent.write(Buffer.from([0x16, 0x03, 0x01, 0x02]));
    silent.end();
    await readAll(silent);
    await until(async () => {
      const lines = await metricLines(running.metrics, 'rendergate_connection_errors_total{kind="tls"}');
      return lines[0]?.endsWith(' 2') === true;
    });
  });

  it('gives new handshakes the new certificate, keeps open connections, and fails none', async () => {
    const second = await freshCertificate();
    const both = { ...running, tls: { ...running.tls, ca: running.tls.ca + second.ca } };
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const first = await send(both, { body: '{}', agent });
    let sent = 0;
    let swapped = false;
    const sender = async (): Promise<void> => {
      for (let after = 0; after < 20; after += swapped ? 1 : 0) {
        expect((await send(both, { body: '{}' })).status).toBe(200);
        sent += 1;
      }
    };
    const senders = [sender(), sender(), sender()];
    await until(() => sent > 10);
    running.server.setTls(second);
    swapped = true;
    await Promise.all(senders);
    const again = await send(both, { body: '{}', agent });
    expect(again.localPort).toBe(first.localPort);
    agent.destroy();
    const onlyNew = { ...running, tls: second };
    expect((await send(onlyNew, { body: '{}' })).status).toBe(200);
    const stillHttp1 = openTls(onlyNew, { ALPNProtocols: ['h2', 'http/1.1'] });
    await once(stillHttp1, 'secureConnect');
    expect(stillHttp1.alpnProtocol).toBe('http/1.1');
    stillHttp1.destroy();
  });

  it('keeps the old certificate when the new pair does not fit', async () => {
    const other = await freshCertificate();
    expect(() => running.server.setTls({ cert: other.cert, key: running.tls.key })).toThrow();
    expect((await send(running, { body: '{}' })).status).toBe(200);
  });
});

describe('keep-alive', () => {
  it('reuses one connection, also after it was idle for longer than the headers may take', async () => {
    await replaceServer({ timeouts: { keepAliveMs: 60_000, headersMs: 100, requestMs: 150 } });
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const first = await send(running, { body: '{}', agent });
    const idle = performance.now();
    await until(() => performance.now() - idle > 600);
    const second = await send(running, { body: '{}', agent });
    agent.destroy();
    expect(first.headers['connection']).toBe('keep-alive');
    expect(second.localPort).toBe(first.localPort);
  });

  it('outlives the API server, which reuses a connection for 90 s', async () => {
    const agent = new Agent({ keepAlive: true });
    const { headers } = await send(running, { body: '{}', agent });
    agent.destroy();
    expect(headers['keep-alive']).toBe('timeout=125');
  });
});

describe('ports', () => {
  it('says which port is taken, and leaves nothing listening', async () => {
    await expect(startTestServer({ port: running.server.port })).rejects.toThrow(/port \d+: the port is in use/);
    await expect(startTestServer({ healthPort: running.server.healthPort })).rejects.toThrow(/the port is in use/);
  });

  it('the plain one takes over the checks of HTTPS only when that answers (B20)', async () => {
    const { log, metrics, tls } = running;
    const both = { host: '127.0.0.1', live: [], metrics, log: recordingLog([...log]) };
    const waiting = { name: 'certificate', check: () => ({ ok: false, reason: 'none yet' }) as const };
    const health = await startHealthServer({ ...both, healthPort: 0, ready: [waiting] });
    const ready = async (): Promise<number> =>
      (await request(`http://127.0.0.1:${health.healthPort}/readyz`, { reset: true })).statusCode;
    const options = {
      ...both,
      ready: [],
      health,
      tls,
      maxBodyBytes: 1,
      drainMs: 0,
      review: () => Promise.resolve(REPLY),
    };
    await expect(startServer({ ...options, port: running.server.port })).rejects.toThrow(/the port is in use/);
    expect(await ready()).toBe(500);
    const server = await startServer({ ...options, port: 0 });
    expect(await ready()).toBe(200);
    health.drain.start();
    expect(await ready()).toBe(500);
    await server.close();
  });
});
