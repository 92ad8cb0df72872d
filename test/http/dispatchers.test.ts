import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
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
async function tunnelTo(port, scheme = 'http') {
  const answer = (request, response) => response.end(`forwarded ${request.url}`);
  const proxy = (scheme === 'http' ? createServer(answer) : createHttpsServer({ cert, key }, answer)).on(
    'connect',
    (_request, socket) => {
      const target = connect(port, '127.0.0.1', () => socket.write('HTTP/1.1 200 OK\r\n\r\n'));
      for (const end of [socket, target]) end.on('error', () => undefined);
      socket.pipe(target).pipe(socket);
    },
  );
  return `${scheme}://127.0.0.1:${await listen(proxy)}`;
}

beforeEach(() => {
  const trusted = getCACertificates();
  setDefaultCACertificates([ca]);
  closeAtEnd(() => setDefaultCACertificates(trusted));
});

it.each([
  ['https', 'tunnelled'],
  ['http', 'forwarded http://origin.test/'],
])('reaches an %s origin through an HTTPS proxy that has only an IP address', async (scheme, expected) => {
  const port = await listen(createHttpsServer({ cert, key }, (_request, response) => response.end('tunnelled')));
  const proxy = await tunnelTo(port, 'https');
  const dispatcher = egress({ HTTPS_PROXY: proxy, HTTP_PROXY: proxy });
  closeAtEnd(() => dispatcher.destroy());

  const { body } = await dispatcher.request({ origin: `${scheme}://origin.test`, path: '/', method: 'GET' });

  expect(await body.text()).toBe(expected);
});

it('verifies the API server by a tls-server-name that is an IP address', async () => {
  const port = await listen(createHttpsServer({ cert, key }, (_request, response) => response.end()));
  const origin = `https://127.0.0.1:${port}`;
  const ask = (servername) => {
    const dispatcher = apiDispatcher(origin, { ca, servername }, undefined, TIMEOUTS);
    closeAtEnd(() => dispatcher.destroy());
    return dispatcher.request({ origin, path: '/', method: 'GET' });
  };

  expect(await ask('::1')).toMatchObject({ statusCode: 200 });
  await expect(ask('192.0.2.1')).rejects.toMatchObject({ code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
});

it.each([
  ['the API server', () => apiDispatcher('https://127.0.0.1', { ca }, undefined, TIMEOUTS), '127.0.0.1'],
  [
    'the API server behind a proxy',
    (proxy) => apiDispatcher('https://127.0.0.1', { ca }, proxy, TIMEOUTS),
    '127.0.0.1',
  ],
  ['an origin', () => egress({}), '127.0.0.1'],
  ['an origin behind a proxy', (proxy) => egress({ HTTPS_PROXY: proxy }), 'origin.test'],
])('speaks HTTP/1.1 to %s that prefers HTTP/2', async (_title, open, address) => {
  const port = await listen(
    createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => response.end(request.httpVersion)),
  );
  const dispatcher = open(await tunnelTo(port));
  closeAtEnd(() => dispatcher.destroy());

  const origin = `https://${address}:${port}`;
  const { body } = await dispatcher.request({ origin, path: '/', method: 'GET' });

  expect(await body.text()).toBe('1.1');
});
