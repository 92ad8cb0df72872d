import type { CertificateRecord } from './declaration.js';
import { patternsOf } from './hosts.js';
import { FEW_ROUTES, type Listener, type Requests, type Route, Router } from './router.js';
import { reversed, scan } from './traffic-index.js';

/** Looks up each host once, for a caller that resolves every route. */
export class MemoizedRouter extends Router {
  readonly #found = new Map<string, unknown>();

  override listener(entryPoint: string, host: string): Listener | undefined {
    return this.#once(['listener', entryPoint, host], () => super.listener(entryPoint, host));
  }

  override certificates(entryPoint: string, host: string): readonly CertificateRecord[] {
    return this.#once(['certificate', entryPoint, host], () => super.certificates(entryPoint, host));
  }

  override onPath(requests: Requests, table: string, host: string, mustCover = false): Route[] {
    const lists = [...patternsOf(host)].map((pattern) => {
      const parts = [requests.entryPoint, table, reversed(pattern)];
      return this.#once(['route', ...parts], () => scan(this.index, 'route', parts));
    });
    return lists.some(({ length }) => length > FEW_ROUTES)
      ? super.onPath(requests, table, host, mustCover)
      : lists.flat();
  }

  #once<T>(parts: readonly string[], find: () => T): T {
    const key = parts.join('\0');
    if (!this.#found.has(key)) this.#found.set(key, find());
    return this.#found.get(key) as T;
  }
}
