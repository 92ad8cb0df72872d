import type { Figure } from './turn.js';

export type Peer = 'traefik' | 'release';

export interface Comparison {
  readonly peer: Peer;
  readonly figure: Figure;
  /** The number of Ingresses. */
  readonly size: number;
  /** Our figure, relative to the peer's. */
  readonly atMost: number;
}

export const COMPARISONS: readonly Comparison[] = [
  { peer: 'release', figure: 'edit', size: 300, atMost: 0.7 },
  { peer: 'release', figure: 'endpoint', size: 300, atMost: 1.1 },
  { peer: 'traefik', figure: 'create', size: 300, atMost: 1 },
  { peer: 'traefik', figure: 'edit', size: 300, atMost: 1.8 },
  { peer: 'traefik', figure: 'request', size: 300, atMost: 0.35 },
  { peer: 'traefik', figure: 'create', size: 3_000, atMost: 0.14 },
  { peer: 'traefik', figure: 'endpoint', size: 3_000, atMost: 0.1 },
  { peer: 'traefik', figure: 'delete', size: 3_000, atMost: 0.125 },
  { peer: 'traefik', figure: 'cpu', size: 3_000, atMost: 0.125 },
  { peer: 'traefik', figure: 'start', size: 3_000, atMost: 5 },
  { peer: 'traefik', figure: 'memory', size: 3_000, atMost: 1.15 },
];

export function nameOf({ peer, figure, size }: Comparison): string {
  return `${peer}-${figure}-${size}`;
}

export function comparisonsAt(size: number): readonly Comparison[] {
  return COMPARISONS.filter((comparison) => comparison.size === size);
}

export function rowNamesAt(size: number): readonly string[] {
  return [...comparisonsAt(size).map(nameOf), `reloads-${size}`];
}
