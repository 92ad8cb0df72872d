// proxy-next-upstream and limit_except, in an Ingress and in a real NGINX.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { openGatewaySite } from '../controller/gateway-support.js';
import { send } from '../controller/site.js';
import { closeAtEnd } from '../support/cleanup.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { compatibleClassNamed, ingress, nginxAnnotations, rule, serviceWithPods } from '../support/objects.js';
import { findNginx, startNginx } from './nginx.js';

const RETRIES = {
  codes: { '': 'error http_502 http_503' },
  'two-tries': { '': 'error http_404', '-tries': '2' },
  'only-codes': { '': 'http_500', '-tries': '4' },
  'any-method': { '': 'error http_503 non_idempotent' },
  invalid: { '': 'error invalid_header' },
  off: { '': 'off' },
  slow: { '': 'timeout', '-tries': '2' },
  'short-time': { '': 'timeout http_503', '-timeout': '1' },
};
const LIMITS = {
  office: 'limit_except GET { allow 127.0.9.0/28; deny all; }',
  ordered: 'limit_except GET POST { deny 127.0.9.2; allow 127.0.9.0/24; deny all; }',
  banned: 'limit_except HEAD { deny 127.0.9.1; }',
  empty: 'limit_except GET { }',
};

/** The bodies that the Pods got, by path. A path starts with what they answer. */
const attempts = new Map();
async function pod(request, response) {
  attempts.getOrInsert(request.url, []).push(await text(request));
  const [, answer] = request.url.split('/');
  if (answer === 'close') request.socket.end();
  else if (answer === 'junk') request.socket.end('HTTP/1.1 200 OK\r\nno header\r\n\r\n');
  else if (answer !== 'silence') response.writeHead(Number(answer), { connection: 'close' }).end();
}

(findNginx() === undefined ? describe.skip : describe)('as in NGINX', () => {
  let ports;
  let sent = 0;
  beforeAll(async () => {
    const pods = await Promise.all(Array.from({ length: 4 }, () => listen(createServer(pod))));
    const hosted = (name, annotations) =>
      ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] }, nginxAnnotations(annotations));
    const annotationsOf = (values) => ({
      'proxy-read-timeout': '1',
      ...Object.fromEntries(Object.entries(values).map(([end, value]) => [`proxy-next-upstream${end}`, value])),
    });
    const site = await openGatewaySite([
      compatibleClassNamed('haproxy'),
      ...serviceWithPods('shop', 'web', pods),
      hosted('plain', {}),
      ...Object.entries(RETRIES).map(([name, values]) => hosted(name, annotationsOf(values))),
      ...Object.entries(LIMITS).map(([name, snippet]) => hosted(name, { 'configuration-snippet': snippet })),
    ]);

    const [nginx] = await freePorts(1);
    const server = (name, lines) =>
      `server { listen 127.0.0.1:${nginx}; server_name ${name}.test; location / { ${lines} proxy_pass http://web; } }`;
    // ingress-nginx always writes the three directives.
    const retries = (values) =>
      Object.entries({ '-tries': 3, '-timeout': 0, ...values })
        .map(([end, value]) => `proxy_next_upstream${end.replace('-', '_')} ${value};`)
        .join(' ');
    const blocks = [
      `upstream web { ${pods.map((port) => `server 127.0.0.1:${port} max_fails=0;`).join(' ')} }`,
      server('plain', retries({})),
      ...Object.entries(RETRIES).map(([name, values]) => server(name, `proxy_read_timeout 1; ${retries(values)}`)),
      ...Object.entries(LIMITS).map(([name, snippet]) => server(name, snippet)),
    ];
    closeAtEnd(await startNginx(blocks.join('\n'), nginx));
    ports = [site.ingressPort, nginx];
  });

  /** For each proxy: the status, and the bodies that the Pods got. */
  const outcomes = (name, method, answer, from) =>
    Promise.all(
      ports.map(async (port) => {
        const path = `/${answer}/${sent++}`;
        const body = /^P/.test(method) ? 'order' : undefined;
        const headers = body && { 'content-length': String(body.length) };
        const { status } = await send({ host: `${name}.test`, method, path, body, headers, from }, port);
        return { status, bodies: attempts.get(path) ?? [] };
      }),
    );

  it.each(['plain', ...Object.keys(RETRIES)])('the Ingress %s repeats a request as often', async (name) => {
    for (const method of ['GET', 'POST', 'PATCH']) {
      for (const answer of ['200', '404', '500', '502', '503', 'close', 'junk']) {
        // Without the annotation, the proxy's own number of retries applies.
        if (name === 'plain' && method === 'GET' && answer === 'close') continue;
        const [ours, theirs] = await outcomes(name, method, answer);
        expect({ method, answer, ...ours }).toEqual({ method, answer, ...theirs });
      }
    }
  });

  it.each([
    ['slow', 'GET', 2],
    ['slow', 'POST', 1],
    ['short-time', 'GET', 1],
    ['codes', 'GET', 1],
  ])('after a timeout, the Ingress %s sends a %s %i times', async (name, method, count) => {
    const counts = (await outcomes(name, method, 'silence')).map(({ status, bodies }) => [status, bodies.length]);
    expect(counts).toEqual([
      [504, count],
      [504, count],
    ]);
  });

  it('differs for a PUT, which only non_idempotent repeats', async () => {
    const counts = async (name) => (await outcomes(name, 'PUT', '503')).map(({ bodies }) => bodies.length);
    expect([await counts('codes'), await counts('any-method')]).toEqual([
      [1, 3],
      [3, 3],
    ]);
  });

  it.each(Object.keys(LIMITS))('the limit_except of %s refuses the same clients', async (name) => {
    const statuses = new Set();
    for (const method of ['GET', 'HEAD', 'POST', 'DELETE']) {
      for (const from of ['127.0.9.1', '127.0.9.2', '127.0.9.200', '127.0.10.1']) {
        const [ours, theirs] = await outcomes(name, method, '200', from);
        expect({ method, from, ...ours }).toEqual({ method, from, ...theirs });
        statuses.add(ours.status);
      }
    }
    expect([...statuses].sort()).toEqual(name === 'empty' ? [200] : [200, 403]);
  });
});
