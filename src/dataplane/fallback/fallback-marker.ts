import { existsSync, rmSync } from 'node:fs';
import type { Logger } from 'pino';
import { messageOf } from '../../util/system-error.js';

export interface FallbackMarker {
  exists(): boolean;
  remove(): void;
}

/** start-haproxy.sh creates this file when it turns to the fallback. A successful reload removes it. */
export function fallbackMarker(socket: string, log: Pick<Logger, 'warn'>): FallbackMarker {
  const path = `${socket}.fallback`;
  return {
    exists: () => existsSync(path),
    remove: () => {
      try {
        rmSync(path, { force: true });
      } catch (error) {
        const effect = 'rendergate_proxy_fallback stays 1';
        log.warn({ problem: messageOf(error), effect }, 'cannot remove the marker of the fallback configuration');
      }
    },
  };
}
