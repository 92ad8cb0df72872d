import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { Agent, type Dispatcher, Pool, ProxyAgent } from 'undici';
import type { TlsSettings } from './credentials.js';
import { withoutIpAsName } from '../../util/proxy-pool.js';
import { messageOf } from '../../util/system-error.js';

export interface PoolTimeouts {
  readonly connectMs: number;
  /** An unused connection is closed after this long, whatever the server offers. */
  readonly idleMs: number;
}

/**
 * A connection pool to the API server, through the kubeconfig's proxy-url if it has one. It speaks HTTP/1.1: with HTTP/2, the
 * watches and the renewals of the Lease would share one connection, and a silent one would stall them all.
 */
export function apiDispatcher(
  server: string,
  tls: TlsSettings,
  proxyUrl: string | undefined,
  { connectMs: timeout, idleMs }: PoolTimeouts,
): Dispatcher {
  const pool = { allowH2: false, keepAliveTimeout: idleMs, keepAliveMaxTimeout: idleMs };
  const connect = { ...verifying(tls.servername, tls), allowH2: false, keepAlive: true, timeout };
  if (proxyUrl === undefined) return new Agent({ ...pool, connect });
  // Given proxyTls, undici would speak TLS to a SOCKS proxy. Through one, it always sends a server name.
  if (new URL(proxyUrl).protocol === 'socks5:')
    return new ProxyAgent({
      ...pool,
      uri: proxyUrl,
      requestTls: verifying(tls.servername ?? new URL(server).hostname, tls),
    });
  // As in kubectl, an HTTPS proxy is verified with the cluster's settings.
  return new ProxyAgent({
    ...pool,
    uri: proxyUrl,
    requestTls: connect,
    proxyTls: connect,
    clientFactory: (origin, options) =>
      new TunnelPool(origin, { ...withoutIpAsName(options), allowH2: false, headersTimeout: timeout }),
  });
}

/** Node refuses an IP address as the TLS server name. So another name is sent, and the address is still verified. */
function verifying(
  name: string | undefined,
  tls: TlsSettings,
): TlsSettings & Pick<ConnectionOptions, 'checkServerIdentity'> {
  const address = name?.replace(/^\[|\]$/g, '') ?? '';
  if (isIP(address) === 0) return tls;
  return { ...tls, servername: 'kubernetes', checkServerIdentity: (_, cert) => checkServerIdentity(address, cert) };
}

/** Names the proxy in its failures. */
class TunnelPool extends Pool {
  override async connect(options: Dispatcher.ConnectOptions): Promise<Dispatcher.ConnectData> {
    try {
      return await super.connect(options);
    } catch (error) {
      throw new Error(`cannot connect through the kubeconfig's proxy-url: ${messageOf(error)}`);
    }
  }
}
