import { Agent, type Dispatcher, Pool, ProxyAgent } from 'undici';
import type { TlsSettings } from './credentials.js';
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
  tls: TlsSettings,
  proxyUrl: string | undefined,
  { connectMs: timeout, idleMs }: PoolTimeouts,
): Dispatcher {
  const pool = { allowH2: false, keepAliveTimeout: idleMs, keepAliveMaxTimeout: idleMs };
  const connect = { ...tls, allowH2: false, keepAlive: true, timeout };
  if (proxyUrl === undefined) return new Agent({ ...pool, connect });
  // Given proxyTls, undici would speak TLS to a SOCKS proxy.
  if (new URL(proxyUrl).protocol === 'socks5:')
    return new ProxyAgent({ ...pool, uri: proxyUrl, requestTls: { ...tls, allowH2: false } });
  // As in kubectl, an HTTPS proxy is verified with the cluster's settings.
  return new ProxyAgent({
    ...pool,
    uri: proxyUrl,
    requestTls: connect,
    proxyTls: connect,
    clientFactory: (origin, options) => new TunnelPool(origin, { ...options, allowH2: false, headersTimeout: timeout }),
  });
}

/** Turns a socket error into a plain one: undici would reconnect without end to a proxy that hangs up. */
class TunnelPool extends Pool {
  override async connect(options: Dispatcher.ConnectOptions): Promise<Dispatcher.ConnectData> {
    try {
      return await super.connect(options);
    } catch (error) {
      throw new Error(`cannot connect through the kubeconfig's proxy-url: ${messageOf(error)}`);
    }
  }
}
