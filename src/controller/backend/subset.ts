import { sortBy } from 'rendergate';
import type { Server } from './model.js';

/**
 * The servers with the lowest hashes, in their given order. One more or one fewer endpoint replaces at most one of them,
 * and unlike the lowest addresses, they are not all on the same nodes.
 * @param seed Callers with different seeds get different servers, so that all Pods have work.
 */
export function stableSubset(servers: Server[], count: number, seed = ''): Server[] {
  if (servers.length <= count) return servers;
  const start = hashOf(seed, 0x811c9dc5);
  const hashed = servers.map((server) => ({ server, hash: hashOf(server.address, start) }));
  const chosen = new Set(sortBy(hashed, ({ hash }) => hash).slice(0, count));
  return hashed.filter((one) => chosen.has(one)).map(({ server }) => server);
}

/** FNV-1a. */
function hashOf(text: string, start: number): number {
  let hash = start;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
