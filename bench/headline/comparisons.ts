import type { Figure } from './figures.js';

export type Peer = 'traefik' | 'release';

export interface Comparison {
  readonly peer: Peer;
  readonly figure: Figure;
  /** The number of Ingresses. */
  readonly size: number;
  /** Our figure, relative to the peer's. A row without it only reports. */
  readonly atMost?: number;
}

/** Against the last release, these leave room for what two installs of the same code differ by. */
const NO_SLOWER = 1.1;
const NO_LARGER = 1.05;
/** Against Traefik, where the manual says that rendergate is ahead. By how much depends on the processor. */
const AHEAD = 1;

export const COMPARISONS: readonly Comparison[] = [
  { peer: 'release', figure: 'anonymous-memory', size: 30, atMost: NO_LARGER },
  { peer: 'traefik', figure: 'anonymous-memory', size: 30 },
  { peer: 'release', figure: 'anonymous-memory', size: 300, atMost: NO_LARGER },
  { peer: 'release', figure: 'edit', size: 300, atMost: NO_SLOWER },
  { peer: 'release', figure: 'endpoint', size: 300, atMost: NO_SLOWER },
  { peer: 'traefik', figure: 'create', size: 300 },
  { peer: 'traefik', figure: 'edit', size: 300, atMost: 1.5 },
  { peer: 'traefik', figure: 'request', size: 300, atMost: AHEAD },
  { peer: 'traefik', figure: 'anonymous-memory', size: 300 },
  { peer: 'release', figure: 'create', size: 3_000, atMost: NO_SLOWER },
  { peer: 'release', figure: 'cpu', size: 3_000, atMost: NO_SLOWER },
  { peer: 'release', figure: 'idle-cpu', size: 3_000, atMost: NO_SLOWER },
  { peer: 'release', figure: 'lone-cpu', size: 3_000, atMost: 0.65 },
  { peer: 'release', figure: 'series-cpu', size: 3_000 },
  { peer: 'release', figure: 'anonymous-memory', size: 3_000, atMost: 0.85 },
  { peer: 'release', figure: 'memory', size: 3_000, atMost: NO_LARGER },
  { peer: 'traefik', figure: 'create', size: 3_000, atMost: AHEAD },
  { peer: 'traefik', figure: 'endpoint', size: 3_000, atMost: AHEAD },
  { peer: 'traefik', figure: 'delete', size: 3_000, atMost: AHEAD },
  { peer: 'traefik', figure: 'cpu', size: 3_000, atMost: AHEAD },
  { peer: 'traefik', figure: 'lone-cpu', size: 3_000, atMost: AHEAD },
  { peer: 'traefik', figure: 'proxy-start', size: 3_000, atMost: 1.5 },
  { peer: 'traefik', figure: 'server-start', size: 3_000, atMost: 2 },
  { peer: 'traefik', figure: 'idle-cpu', size: 3_000 },
  { peer: 'traefik', figure: 'anonymous-memory', size: 3_000 },
  { peer: 'traefik', figure: 'memory', size: 3_000 },
];

/** What a proxy receives for a change is measured at every size, without a peer. */
export const RECEIVED: readonly Figure[] = ['create-bytes', 'endpoint-bytes'];

export function nameOf({ peer, figure, size }: Comparison): string {
  return `${peer}-${figure}-${size}`;
}

export function comparisonsAt(size: number): readonly Comparison[] {
  return COMPARISONS.filter((comparison) => comparison.size === size);
}

export function rowNamesAt(size: number): readonly string[] {
  return [...comparisonsAt(size).map(nameOf), ...RECEIVED.map((figure) => `${figure}-${size}`), `reloads-${size}`];
}
