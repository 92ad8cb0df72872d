// Chooses some of a Service's servers by consistent hashing.
import { sortBy } from 'rendergate';
import { largest } from '../common/search.js';
import type { Server } from './model.js';

/** The positions of servers in their list, in the order of their hashes. */
export type Ring = readonly { hash: number; index: number }[];

export function ringOf(servers: readonly Server[]): Ring {
  const hashed = servers.map(({ address }, index) => ({ hash: hashOf(address), index }));
  return sortBy(hashed, ({ hash }) => hash);
}

/**
 * Servers that follow each other on the ring, in their given order. One more or one fewer endpoint replaces at most one
 * of them, and unlike the lowest addresses, they are not all on the same nodes.
 * @param seed Callers with different seeds start at different places, so that all Pods have work.
 */
export function stableSubset(servers: Server[], count: number, seed?: string, known?: Ring): Server[] {
  if (servers.length <= count) return servers;
  const ring = known ?? ringOf(servers);
  const place = seed === undefined ? 0 : hashOf(seed);
  const start = largest(0, ring.length, (before) => (ring[before - 1]?.hash ?? -1) < place);
  const chosen = [...ring.slice(start, start + count), ...ring.slice(0, Math.max(0, start + count - ring.length))];
  return sortBy(chosen, ({ index }) => index).flatMap(({ index }) => servers[index] ?? []);
}

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
