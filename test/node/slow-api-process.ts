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

function endToEnd(headers: object): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_BY_HOP.test(name)));
}

function forward(request: Http2ServerRequest, response: Http2ServerResponse): void {
  const { method, url: path, headers } = request;
  const upstream = send({ host: HOST, port: 6443, ca: cert, method, path, headers: endToEnd(headers) }, (answer) => {
    response.writeHead(answer.statusCode ?? 502, endToEnd(answer.headers));
    // Sends the headers of a watch that has no event yet.
    response.write('');
    pipeline(answer, response, () => undefined);
  });
  upstream.on('error', () => response.destroy());
  response.on('close', () => upstream.destroy());
  request.pipe(upstream);
}

const server = createSecureServer({ cert, key, allowHTTP1: true }, (request, response) => {
  const timer = setTimeout(forward, delayMs, request, response);
  response.on('close', () => clearTimeout(timer));
});
server.listen(port, HOST, () => console.log('listening'));
process.stdin.on('end', () => process.exit()).resume();
