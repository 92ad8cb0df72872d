import type { Socket } from 'node:net';
import { setLast } from '../util/set-last.js';

type Peer = Pick<Socket, 'remoteAddress' | 'remotePort'>;

/** A review keeps the rest of its budget, so that some pass however slow the connections are. */
const MAX_DELAY_MS = 6_000;
/** Limits both maps. Connections that never finish their handshake are forgotten this way. */
const MAX_ENTRIES = 8_192;

/**
 * Measures how long requests wait for a connection. The API server opens one for each concurrent review, and its timeout runs
 * meanwhile. In a burst that takes seconds, and an answer after the timeout becomes an error that clients do not retry.
 */
export class ConnectionDelays {
  readonly #acceptedAt = new Map<string, number>();
  /** By address, so that a slow client shortens only its own reviews. */
  readonly #slowest = new Map<string, { readonly delayMs: number; readonly until: number }>();

  constructor(private readonly now: () => number = () => performance.now()) {}

  accepted(peer: Peer): void {
    setLast(this.#acceptedAt, keyOf(peer), this.now(), MAX_ENTRIES);
  }

  /** A handshake counts for as long again as it took. A request that waited for it may arrive on any connection that gets free. */
  secured(peer: Peer): void {
    const now = this.now();
    const delayMs = Math.min(now - (this.#acceptedAt.get(keyOf(peer)) ?? now), MAX_DELAY_MS);
    this.#acceptedAt.delete(keyOf(peer));
    if (delayMs >= this.delayMs(peer))
      setLast(this.#slowest, peer.remoteAddress ?? '', { delayMs, until: now + delayMs }, MAX_ENTRIES);
  }

  /** How long ago a request that arrives now may have been sent. */
  delayMs({ remoteAddress = '' }: Peer): number {
    const slowest = this.#slowest.get(remoteAddress);
    return slowest !== undefined && this.now() <= slowest.until ? slowest.delayMs : 0;
  }
}

function keyOf({ remoteAddress, remotePort }: Peer): string {
  return `${remoteAddress} ${remotePort}`;
}
