import { Agent, type Dispatcher, Pool, ProxyAgent } from 'undici';
import type { TlsSettings } from './credentials.js';
import { messageOf } from '../../util/system-error.js';

export interface PoolTimeouts {
  readonly connectMs: number;
  /** An unused connection is closed after this long, whatever the server offers. */
  readonly idleMs: number;
}

/** A connection pool to the API server, through the kubeconfig's proxy-url if it has one. */
export function apiDispatcher(
  tls: TlsSettings,
  proxyUrl: string | undefined,
  { connectMs: timeout, idleMs }: PoolTimeouts,
): Dispatcher {
  const idle = { keepAliveTimeout: idleMs, keepAliveMaxTimeout: idleMs };
  const connect = { ...tls, keepAlive: true, timeout };
  if (proxyUrl === undefined) return new Agent({ ...idle, connect });
  // Given proxyTls, undici would speak TLS to a SOCKS proxy.
  if (new URL(proxyUrl).protocol === 'socks5:') return new ProxyAgent({ ...idle, uri: proxyUrl, requestTls: tls });
  // As in kubectl, an HTTPS proxy is verified with the cluster's settings.
  return new ProxyAgent({
    ...idle,
    uri: proxyUrl,
    requestTls: connect,
    proxyTls: connect,
    clientFactory: (origin, options) => new TunnelPool(origin, { ...options, headersTimeout: timeout }),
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
