import { isIP } from 'node:net';
import type { Pool } from 'undici';

/** For a pool to a proxy. undici would send the proxy's IP address as the TLS server name, which Node refuses. */
export function withoutIpAsName(options: Pool.Options): Pool.Options {
  const { connect } = options;
  if (typeof connect !== 'function') return options;
  return {
    ...options,
    connect(target, callback) {
      const isAddress = isIP(target.servername?.replace(/^\[|\]$/g, '') ?? '') !== 0;
      connect(isAddress ? { ...target, servername: '' } : target, callback);
    },
  };
}
