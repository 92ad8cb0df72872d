import { buildConnector, type Dispatcher, EnvHttpProxyAgent, Pool } from 'undici';
import { withoutIpAsName } from '../util/proxy-pool.js';
import { FetchError } from './fetch-text.js';

export interface EgressOptions {
  readonly env: NodeJS.ProcessEnv;
  /** For each origin. */
  readonly connections: number;
  readonly connectMs: number;
  readonly onConnectFailure: (origin: string) => void;
}

/** A proxy would take these for itself. */
const LOOPBACK = 'localhost,127.0.0.1,[::1]';

/** Connects directly, or through the proxy that HTTPS_PROXY, HTTP_PROXY and NO_PROXY select. Throws FetchError. */
export function egressAgent({ env, connections, connectMs: timeout, onConnectFailure }: EgressOptions): Dispatcher {
  const excluded = variable(env, 'NO_PROXY');
  const isDirect = excluded.split(/[,\s]/).includes('*');
  const connect = { timeout, allowH2: false };
  const connector = buildConnector(connect);
  return new EnvHttpProxyAgent({
    httpProxy: isDirect ? '' : proxyUrl(env, 'HTTP_PROXY'),
    httpsProxy: isDirect ? '' : proxyUrl(env, 'HTTPS_PROXY'),
    noProxy: `${excluded},${LOOPBACK}`,
    // Proxies commonly refuse a tunnel to port 80.
    proxyTunnel: false,
    // With HTTP/2, `connections` would not limit the requests to an origin.
    allowH2: false,
    connections,
    // Given the socket, undici would end the attempt with its request, and report no failure of the origin.
    connect: (options, callback) => void connector(options, callback),
    proxyTls: connect,
    requestTls: connect,
    factory: (origin, options) =>
      new Pool(origin, { connections, ...withoutIpAsName(options) }).on('connectionError', (url) =>
        onConnectFailure(url.origin),
      ),
    clientFactory: (origin, options) =>
      new TunnelPool(origin, { ...withoutIpAsName(options), allowH2: false, headersTimeout: timeout }),
  });
}

function variable(env: NodeJS.ProcessEnv, name: string): string {
  return (env[name.toLowerCase()] ?? env[name] ?? '').trim();
}

/** The message leaves out the value, which can contain a password. */
function proxyUrl(env: NodeJS.ProcessEnv, name: string): string {
  const value = variable(env, name);
  if (value === '') return '';
  const url = value.includes('://') ? value : `http://${value}`;
  if (/^https?:/i.test(url) && URL.canParse(url) && isEncoded(url)) return url;
  throw new FetchError(
    `${name} is not a valid proxy URL; set it to one such as http://proxy.example.com:3128, and percent-encode a password`,
  );
}

function isEncoded(url: string): boolean {
  try {
    decodeURIComponent(url);
    return true;
  } catch {
    return false;
  }
}

/** Names the proxy in its failures. */
class TunnelPool extends Pool {
  override async connect(options: Dispatcher.ConnectOptions): Promise<Dispatcher.ConnectData> {
    const tunnel = await super.connect(options).catch(({ code = 'no answer' }: { readonly code?: string }) => {
      throw new FetchError(`the connection to the egress proxy failed (${code})`);
    });
    if (tunnel.statusCode === 200) return tunnel;
    tunnel.socket.on('error', () => undefined).destroy();
    throw new FetchError(`the egress proxy refused the connection with HTTP ${tunnel.statusCode}`);
  }
}
