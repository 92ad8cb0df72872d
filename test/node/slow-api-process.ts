// Usage: slow-api-process.js PORT DELAY_MS
// Runs on the first node until standard input ends. It delays each request to the API server, but not the events of a watch.
import { readFileSync } from 'node:fs';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { request as send } from 'node:https';
import { pipeline } from 'node:stream';

const HOST = '198.18.0.1';
const HOP_BY_HOP = /^(:.*|host|connection|keep-alive|transfer-encoding)$/;
const [port, delayMs] = process.argv.slice(2).map(Number);
const cert = readFileSync('/var/lib/admin.crt');
const key = readFileSync('/var/lib/admin.key');
const longestMs = { handshake: 0, answer: 0 };

function endToEnd(headers: object): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.test(name)));
}

/** Each watch needs its own connection. That is opened during the delay, so that a burst of handshakes does not lengthen it. */
function forward(request: Http2ServerRequest, response: Http2ServerResponse): void {
  const receivedAt = performance.now();
  const record = (step: keyof typeof longestMs): void => {
    longestMs[step] = Math.max(longestMs[step], Math.round(performance.now() - receivedAt));
  };
  const { method, url: path, headers } = request;
  const upstream = send({ host: HOST, port: 6443, ca: cert, method, path, headers: endToEnd(headers) }, (answer) => {
    record('answer');
    response.writeHead(answer.statusCode ?? 502, endToEnd(answer.headers));
    // Sends the headers of a watch that has no event yet.
    response.write('');
    pipeline(answer, response, () => undefined);
  });
  upstream.on('socket', (socket) => {
    if (!upstream.reusedSocket) socket.once('secureConnect', () => record('handshake'));
  });
  upstream.on('error', () => response.destroy());

  // Node.js sends the headers with the start of the body.
  const timer = setTimeout(() => request.pipe(upstream), delayMs);
  response.on('close', () => {
    clearTimeout(timer);
    upstream.destroy();
  });
}

function stop(): void {
  console.error(`relay: the slowest handshake took ${longestMs.handshake} ms, and answer ${longestMs.answer} ms`);
  process.exit();
}

const server = createSecureServer({ cert, key, allowHTTP1: true }, forward);
server.listen(port, HOST, () => console.log('listening'));
process.stdin.on('end', stop).resume();
