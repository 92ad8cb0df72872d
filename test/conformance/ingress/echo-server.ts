// The backend of every scenario. It sets no Server header, so that header must come from the proxy.
import { createServer, type IncomingHttpHeaders } from 'node:http';

export interface Echo extends Readonly<Record<'service' | 'ip' | 'method' | 'path' | 'host', string | undefined>> {
  readonly proto: string;
  readonly headers: IncomingHttpHeaders;
}

const [service, port] = process.argv.slice(2);

createServer(({ socket, method, url: path, httpVersion, headers }, response) => {
  const proto = `HTTP/${httpVersion}`;
  const echo: Echo = { service, ip: socket.localAddress, method, path, host: headers.host, proto, headers };
  response.setHeader('Content-Type', 'application/json').end(JSON.stringify(echo));
}).listen(Number(port), '0.0.0.0');
