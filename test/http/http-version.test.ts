// undici offers HTTP/2 by default, and would then send all requests to a server on one connection.
import { createServer } from 'node:http';
import { createSecureServer } from 'node:http2';
import { connect } from 'node:net';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { apiDispatcher } from '../../src/cluster/client/api-dispatcher.js';
import { egressAgent } from '../../src/http/egress-agent.js';
import { developmentCertificate } from '../../src/server/development-certificate.js';
import { closeAtEnd } from '../support/cleanup.js';
import { listen } from '../support/listen.js';
import { makeScratch } from '../support/scratch.js';

const TIMEOUTS = { connectMs: 30_000, idleMs: 1_000 };
const scratch = makeScratch();
const { cert, key, ca } = await developmentCertificate(scratch.path, ['origin.test']);
scratch.remove();

const egress = (env) => egressAgent({ env, connections: 2, connectMs: 30_000, onConnectFailure() {} });

/** Leads every tunnel to the port. */
async function tunnelTo(port) {
  const proxy = createServer().on('connect', (_request, socket) => {
    const target = connect(port, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
    for (const end of [socket, target]) end.on('error', () => undefined);
    socket.pipe(target).pipe(socket);
  });
  return `http://127.0.0.1:${await listen(proxy)}`;
}

it.each([
  ['the API server', () => apiDispatcher({ ca }, undefined, TIMEOUTS), '127.0.0.1'],
  ['the API server behind a proxy', (proxy) => apiDispatcher({ ca }, proxy, TIMEOUTS), '127.0.0.1'],
  ['an origin', () => egress({}), '127.0.0.1'],
  ['an origin behind a proxy', (proxy) => egress({ HTTPS_PROXY: proxy }), 'origin.test'],
])('speaks HTTP/1.1 to %s that prefers HTTP/2', async (_title, open, address) => {
  const trusted = getCACertificates();
  setDefaultCACertificates([ca]);
  closeAtEnd(() => setDefaultCACertificates(trusted));
  const port = await listen(
    createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => response.end(request.httpVersion)),
  );
  const dispatcher = open(await tunnelTo(port));
  closeAtEnd(() => dispatcher.destroy());

  const origin = `https://${address}:${port}`;
  const { body } = await dispatcher.request({ origin, path: '/', method: 'GET' });

  expect(await body.text()).toBe('1.1');
});
